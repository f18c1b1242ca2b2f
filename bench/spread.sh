#!/usr/bin/env bash
# What spreading costs: the CPU time of a TPC-C-like transaction, without the JIT compilers, on one load in three layouts.
#
#   one leader    three processes, and nothing split by hand
#   three nodes   the co-location group split by warehouse, and scattered
#   six nodes     three more processes, scattered again, once the replicas are balanced
#
# Clients are on all nodes. In each layout one in N of them is on the node that leads its warehouse, as behind a load balancer.
# Prints Markdown, with progress on stderr, and fails if a layout is not reached or the data is inconsistent.
#
#   bench/spread.sh    about 8 minutes
#
#   WAREHOUSES=12 (a multiple of 6)    TPCC_SHRINK=10    CLIENTS=12
#   WARM_UP_SECONDS=75 (in each layout)    SECONDS_PER_RUN=30    SETTLE_SECONDS=180 (at most, for each layout)
#
# Needs Linux, psql, python3, and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export WAREHOUSES=${WAREHOUSES:-12}
if ! [[ $WAREHOUSES =~ ^[1-9][0-9]*$ ]] || ((WAREHOUSES % 6)); then
  echo "spread.sh: WAREHOUSES is a multiple of 6" >&2
  exit 2
fi
# Six processes share the machine. A compiler thread that ended would leave its time in the total.
export TOPOLOGY=three QUORATE_JAVA_OPTS="-Xmx1500m ${QUORATE_JAVA_OPTS:-} -XX:-UseDynamicNumberOfCompilerThreads"
node_options=(--storage-memory 512MB --region-size 8GB)
. bench/servers.sh

start_quorate
ports=("$q_port" $((q_port + 1)) $((q_port + 2))) # in the order of the nodes' ids, as `started` is
url=postgresql://quorate@127.0.0.1:$q_port/quorate

measure() { # layout
  QUORATE=$quorate python3 -B bench/spread.py measure "$1" "${ports[*]}" "${started[*]}" >>"$work/results.jsonl"
}

join_node() { # id
  local port
  port=$(free_ports 2)
  "$quorate" node --data "$q_folder/q$1" --listen "127.0.0.1:$((port + 1))" --join "127.0.0.1:$((q_port + 3))" \
    --pg-port "$port" "${node_options[@]}" >"$q_folder/q$1.log" 2>&1 &
  started+=($!)
  ports+=("$port")
  until ask "$port" quorate "select 1" >/dev/null 2>&1; do
    kill -0 "${started[-1]}" || { cat "$q_folder/q$1.log" >&2; exit 1; }
    sleep 0.5
  done
}

"$quorate" tpcc load --url "$url" --warehouses "$WAREHOUSES" --shrink "${TPCC_SHRINK:-10}" >&2
measure "one leader"

ask "$q_port" quorate "alter table tpcc_warehouse split at $(seq -s, -f '(%g)' 2 "$WAREHOUSES")"
measure "three nodes"

for n in 4 5 6; do join_node "$n"; done
measure "six nodes"

python3 -B bench/spread.py report <"$work/results.jsonl"
"$quorate" tpcc check --url "$url" >&2
