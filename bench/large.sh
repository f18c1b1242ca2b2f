#!/usr/bin/env bash
# Does the time per row stay level, and memory within its budget, while a table grows tenfold? Three processes with 1 GiB heaps
# and 128 MB of storage memory load a table, run ANALYZE and transactions, build an index, take a backup and rebuild a
# wiped node. They do so for a fiftieth of the rows, which warms them up, then for a tenth, then for all.
#
#   bench/large.sh                   5 GB in rows of 500 bytes, but at most 50 million rows
#   ROWS=1000000 ROW_BYTES=100 bench/large.sh
#
# Needs Linux, psql, pgbench, python3, Maven for the build, and free disk for seven times the data. Fails if an answer is
# wrong, a step's time per row grows more than 1.5 times, or a node exceeds its memory budget.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

row_bytes=${ROW_BYTES:-500}
rows=${ROWS:-$((row_bytes < 100 ? 50000000 : 5000000000 / row_bytes))}
transactions=${TRANSACTIONS:-8000}
budget_mib=$((1024 + 128 + 512))
export QUORATE_HEAP=1g QUORATE_STORAGE_MEMORY=128MB
TOPOLOGY=three
. bench/servers.sh
. bench/large/steps.sh

peak_mib() { # of the largest node since the last call
  local pid
  for pid in "${started[@]}"; do
    grep VmHWM "/proc/$pid/status"
    echo 5 >"/proc/$pid/clear_refs"
  done | awk '$2 > most { most = $2 } END { print int(most / 1024) }'
}

step() { # name, units of work, command. CPU time and memory include the background work that follows
  local name=$1 units=$2 began busy millis
  shift 2
  began=$(now_millis) busy=$(busy_millis)
  "$@"
  millis=$(($(now_millis) - began))
  settle
  echo "$table|$name|$units|$millis|$(($(busy_millis) - busy))|$(peak_mib)" | tee -a "$work/steps" >&2
}

load() { python3 bench/large/rows.py "$table_rows" "$row_bytes" | load_table "$port" "$table"; }

run_transactions() { (transact "$port" -c 4 -t $((transactions / 4))); }

back_up() { "$quorate" backup "$work/backups" --keep-history 0 --url "postgresql://127.0.0.1:$port" >/dev/null; }

wipe() { # node
  kill -KILL "${started[$1 - 1]}"
  while kill -0 "${started[$1 - 1]}" 2>/dev/null; do sleep 0.1; done
  rm -rf "${q_folder:?}/q$1"
}

is_healthy() {
  psql -qX --csv -h 127.0.0.1 -p "$port" -U quorate -d quorate -c "show nodes" | awk -F, '
    NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next }
    NR == 2 { replicas = $at["replicas"] }
    $at["liveness"] != "live" || $at["under_replicated"] != 0 || $at["replicas"] != replicas { exit 1 }'
}

rebuild() { # node
  start_node "$1"
  started[$1 - 1]=${started[3]}
  unset 'started[3]'
  until is_healthy; do
    kill -0 "${started[$1 - 1]}" || { cat "$q_folder/q$1.log" >&2; exit 1; }
    sleep 0.5
  done
}

run_steps() { # table rows. Earlier tables stay, so a backup and a rebuild count their rows too
  local table=$1 table_rows=$2 port lost
  all_rows=$((all_rows + table_rows))
  port=$(leading_port)
  step Load "$table_rows" load
  step ANALYZE "$table_rows" ask "$port" quorate "analyze $table"
  write_transaction "$table" "$table_rows"
  step Transactions "$transactions" run_transactions
  step "CREATE INDEX" "$table_rows" ask "$port" quorate "create index on $table (account)"
  step Backup "$all_rows" back_up
  rm -rf "$work/backups"
  lost=$(node_by_leaders min)
  port=$((q_port + lost % 3))
  wipe "$lost"
  step "Rebuilding a node" "$all_rows" rebuild "$lost"
  # From the new replicas. Each transaction added 1 to a row and inserted a row with -1.
  PGOPTIONS="-c read_consistency=follower" expect $((q_port + lost - 1)) \
    "select count(*), sum(amount) - sum(id % 1000) filter (where id <= $table_rows) from $table" \
    "$((table_rows + transactions / 4 * 4))|0"
  expect "$port" "select min(id) from $table where account = $((table_rows * 2654435761 % 1000000007))" "$table_rows"
}

require_disk $((7 * rows * row_bytes))
start_quorate
all_rows=0
run_steps warm_up $((rows / 50))
run_steps tenth $((rows / 10))
run_steps whole "$rows"

echo "$rows rows of $row_bytes bytes, $(du -sm "$q_folder/q1" | cut -f1) MiB on a node's disk, $(nproc) cores, a budget of $budget_mib MiB"
echo
echo "| Step | Seconds | µs per row or transaction | At a tenth | Growth | CPU µs | Peak MiB |"
echo "|---|---|---|---|---|---|---|"
awk -F'|' -v budget="$budget_mib" '
  { micros = 1000 * $4 / $3; failed += $6 > budget }
  $1 == "tenth" { tenth[$2] = micros }
  $1 == "whole" {
    printf "| %s | %.0f | %.1f | %.1f | %.2f | %.1f | %d |\n", $2, $4 / 1000, micros, tenth[$2], micros / tenth[$2], 1000 * $5 / $3, $6
    failed += micros > 1.5 * tenth[$2]
  }
  END { exit failed > 0 }' "$work/steps"
