#!/usr/bin/env bash
# Whether adding nodes adds throughput: the TPC-C-like workload and point reads on warm processes, each with the same CPU quota,
# and the same number of clients and warehouses. docs/internals/benchmarks.md describes the method.
#
#   six        one cluster of six nodes
#   three      one of three; after `six`, what remains when three are decommissioned
#   control    two independent clusters of three at once, which is the most that six nodes can reach on this machine
#   oracle     the timestamps a second that one oracle serves, and their CPU time
#
# Prints Markdown, with progress on stderr, and fails if a layout is not reached or the data is inconsistent.
#
#   bench/spread.sh    about 20 minutes on two cores
#
#   PARTS="six three control oracle"    WORKLOADS="tpcc point_reads"    QUOTA=0.25 (cores for each node)
#   CLIENTS_PER_NODE=8    WAREHOUSES_PER_NODE=4    TPCC_SHRINK=20    SECONDS_PER_RUN=30
#   WARM_UP_SECONDS=60 (at most, for each new node)    SETTLE_SECONDS=180 (at most, for each layout)
#
# Needs Linux, psql, pgbench, python3, and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

require_among() { # variable choices
  local word
  for word in ${!1}; do
    [[ " $2 " == *" $word "* ]] || { echo "spread.sh: $1 takes $2, not $word" >&2; exit 2; }
  done
}

export PARTS=${PARTS:-six three control oracle} WORKLOADS=${WORKLOADS:-tpcc point_reads}
require_among PARTS "six three control oracle"
require_among WORKLOADS "tpcc point_reads"

# Six processes share the machine. A compiler thread that ended would leave its time in the total.
export TOPOLOGY=three QUORATE_JAVA_OPTS="-Xmx1500m ${QUORATE_JAVA_OPTS:-} -XX:-UseDynamicNumberOfCompilerThreads"
node_options=(--storage-memory 512MB --region-size 8GB)
. bench/servers.sh

wants() { [[ " $PARTS " == *" $1 "* ]]; }

step() { QUORATE=$quorate python3 -B bench/spread.py "$@" >>"$work/results.jsonl"; }

start_cluster() { # folder; sets `nodes`
  local n
  q_folder=$work/$1
  metrics_port=$(free_ports 3)
  start_quorate
  nodes=()
  for n in 0 1 2; do nodes+=("${started[n - 3]}:$((q_port + n)):$((metrics_port + n))"); done
}

join_node() { # id
  local port
  port=$(free_ports 3)
  "$quorate" node --data "$q_folder/q$1" --listen "127.0.0.1:$((port + 2))" --join "127.0.0.1:$((q_port + 3))" \
    --pg-port "$port" --http-port "$((port + 1))" "${node_options[@]}" >"$q_folder/q$1.log" 2>&1 &
  started+=($!)
  nodes+=("$!:$port:$((port + 1))")
  until ask "$port" quorate "select 1" >/dev/null 2>&1; do
    kill -0 "${started[-1]}" || { cat "$q_folder/q$1.log" >&2; exit 1; }
    sleep 0.5
  done
}

remove_last_node() {
  "$quorate" decommission "${#nodes[@]}" --url "postgresql://quorate@127.0.0.1:$q_port/quorate" >&2
  kill "${started[-1]}" 2>/dev/null || true # It may have ended by itself.
  wait "${started[-1]}" || true
  unset 'started[-1]' 'nodes[-1]'
}

start_cluster first
new_nodes=3

if wants six; then
  for n in 4 5 6; do join_node "$n"; done
  step prepare 6 "${nodes[*]}"
  step measure six "${nodes[*]}"
  new_nodes=0
fi

if wants three || wants control; then
  while ((${#nodes[@]} > 3)); do remove_last_node; done
  step prepare "$new_nodes" "${nodes[*]}"
  new_nodes=0
fi

if wants three; then step measure three "${nodes[*]}"; fi

if wants oracle; then step oracle "$new_nodes" "${nodes[*]}"; fi

if wants control; then
  first=${nodes[*]}
  start_cluster second
  step prepare 3 "${nodes[*]}"
  step measure control "$first" "${nodes[*]}"
fi

python3 -B bench/spread.py report <"$work/results.jsonl"
