#!/usr/bin/env bash
# Whether adding nodes adds throughput: the TPC-C-like workload and point reads on warm processes, each with the same CPU quota,
# and the same number of clients and warehouses. docs/internals/benchmarks.md describes the method.
#
#   six        one cluster that has grown from three nodes to six
#   three      one of three
#   control    two independent clusters of three at once, which is the most that six nodes can reach on this machine
#   oracle     the timestamps a second that one oracle serves, and their CPU time
#
# Prints Markdown, with progress on stderr, and marks doubtful runs. If a step fails, the other parts still run, and the script fails at its end.
#
#   bench/spread.sh    about 30 minutes on two cores
#
#   PARTS="six three control oracle"    WORKLOADS="tpcc point_reads"    QUOTA=0.2 (cores for each node)
#   CLIENTS_PER_NODE=8    WAREHOUSES_PER_NODE=4    TPCC_SHRINK=20    ROUNDS=3    SECONDS_PER_RUN=30
#   WARM_UP_SECONDS=60 (at most, for each node)    SETTLE_SECONDS=180 (at most, for each cluster)
#
# Needs root on Linux, for control groups. Also needs psql, pgbench, python3, and Maven for the first build.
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

export CGROUP=/sys/fs/cgroup
if [ -e $CGROUP/cpu/cpu.cfs_quota_us ]; then CGROUP+=/cpu; fi # version 1
[ "$PARTS" = oracle ] || [ -w $CGROUP/cgroup.procs ] || { echo "spread.sh: CPU quotas need the right to write to $CGROUP" >&2; exit 2; }

# Twelve processes share the machine. A compiler thread that ended would leave its time in the total.
export TOPOLOGY=three QUORATE_JAVA_OPTS="-Xmx1g ${QUORATE_JAVA_OPTS:-} -XX:-UseDynamicNumberOfCompilerThreads"
node_options=(--storage-memory 512MB --region-size 8GB)
. bench/servers.sh

wants() { [[ " $PARTS " == *" $1 "* ]]; }

status=0
step() {
  echo "spread.sh: after $SECONDS s: $*" >&2
  QUORATE=$quorate python3 -B bench/spread.py "$@" >>"$work/results.jsonl" && return
  status=1
  tail -n 20 "$q_folder"/q*.log >&2
  return 1
}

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
  disown
  started+=($!)
  nodes+=("$!:$port:$((port + 1))")
  until ask "$port" quorate "select 1" >/dev/null 2>&1; do
    kill -0 "${started[-1]}" || { cat "$q_folder/q$1.log" >&2; exit 1; }
    sleep 0.5
  done
}

parts=() # each as its name and its clusters, separated by commas

if wants six; then
  start_cluster six
  for n in 4 5 6; do join_node "$n"; done
  if step prepare "${nodes[*]}"; then parts+=("six,${nodes[*]}"); fi
fi

if wants three || wants control || wants oracle; then
  start_cluster three
  three=${nodes[*]}
  if { wants three || wants control; } && step prepare "$three"; then
    if wants three; then parts+=("three,$three"); fi
    if wants control; then
      start_cluster control
      if step prepare "${nodes[*]}"; then parts+=("control,$three,${nodes[*]}"); fi
    fi
  fi
fi

if ((${#parts[@]} > 0)); then step measure "${parts[@]}" || true; fi
if wants oracle; then step oracle "$three" || true; fi

python3 -B bench/spread.py report <"$work/results.jsonl"
exit "$status"
