#!/usr/bin/env bash
# Bulk statements on three processes and on PostgreSQL with two synchronous standbys, in turn: COPY into a new table, ANALYZE,
# CREATE INDEX, a CREATE TABLE AS of three tenths beside 100 transactions a second on another table, and an UPDATE of a
# tenth. A round on a tenth of the rows warms up.
#
#   bench/bulk.sh                    10 million rows of 100 bytes
#   ROWS=1000000 ROW_BYTES=500 bench/bulk.sh
#   STEPS="index table" bench/bulk.sh    after COPY and ANALYZE, only these of: index table update
#   ROWS=3000000 TABLE_PERCENT=100 STEPS=table bench/bulk.sh    the same CREATE TABLE AS from a smaller source
#
# Needs Linux, Debian's postgresql-15, python3, Maven for the build, and free disk for 25 times the data.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

rows=${ROWS:-10000000}
row_bytes=${ROW_BYTES:-100}
steps=${STEPS:-index table update}
table_percent=${TABLE_PERCENT:-30}
TOPOLOGY=three
. bench/servers.sh
. bench/large/steps.sh

timed() { # command; leaves its time in $millis
  local began
  began=$(now_millis)
  "$@"
  millis=$(($(now_millis) - began))
}

load() { timed load_table "$1" "$table" <"$work/rows"; }

run() { timed ask "$1" quorate "$2"; }

beside() { # port statement; adds the transactions' 99th percentile, from their scheduled start, to $percentiles
  local writers began
  rm -f "$work"/latency.*
  transact "$1" -c 8 -R 100 -T 3600 -l --log-prefix "$work/latency" &
  writers=$!
  sleep 10 # until they run steadily
  began=$(date +%s)
  run "$1" "$2"
  kill -ALRM "$writers" # as if its time were up
  wait "$writers"
  grep -q "failed transactions: 0 " "$work/pgbench.out" || { cat "$work/pgbench.out" >&2; exit 1; }
  percentiles+=("$(awk -v began="$began" '$5 >= began { print $3 }' "$work"/latency.* | sort -n |
    awk '{ at[NR] = $1 } END { print at[int(NR * 0.99)] / 1000 }')")
}

print_row() { awk -v name="$1" -v ours="$2" -v theirs="$3" 'BEGIN { printf "| %s | %d | %d | %.2f |\n", name, ours, theirs, theirs / ours }'; }

compare() { # name, function, its arguments after the port
  local ours
  settle
  port=$(leading_port)
  alone Quorate "$2" "$port" "${@:3}"
  ours=$millis
  settle
  alone PostgreSQL "$2" "$pg_port" "${@:3}"
  print_row "$1" "$ours" "$millis"
}

check() { expect "$port" "$1" "$(ask "$pg_port" quorate "$1")"; }

round() { # table rows
  local table=$1 percentiles=()
  python3 bench/large/rows.py "$2" "$row_bytes" >"$work/rows"
  compare COPY load
  compare ANALYZE run "analyze $table"
  if [[ $steps == *index* ]]; then
    compare "CREATE INDEX" run "create index on $table (account)"
  fi
  if [[ $steps == *table* ]]; then
    compare "CREATE TABLE AS" beside "create table ${table}_copy as select * from $table where id <= $(($2 * table_percent / 100))"
    print_row "p99 of the transactions beside it" "${percentiles[@]}"
    check "select count(*), sum(account), sum(amount), sum(length(note)) from ${table}_copy"
  fi
  # Last, since it leaves the most background work. With the index PostgreSQL would also write an entry for each row.
  if [[ $steps == *update* ]]; then
    for each in "$port" "$pg_port"; do ask "$each" quorate "drop index if exists ${table}_account_idx"; done
    compare UPDATE run "update $table set amount = amount + 1 where id <= $(($2 / 10))"
    check "select count(*), sum(amount) from $table where id <= $(($2 / 10))"
  fi
}

require_disk $((25 * rows * row_bytes))
start_postgres
start_quorate
port=$(leading_port)
write_transaction busy 100000
for each in "$port" "$pg_port"; do
  python3 bench/large/rows.py 100000 "$row_bytes" | load_table "$each" busy
  (transact "$each" -c 8 -t 500)
done
SETTLE_SECONDS=0 round warm_up $((rows / 10)) >/dev/null

echo "$rows rows of $row_bytes bytes, $(nproc) cores"
echo
echo "| Milliseconds | Quorate | PostgreSQL | Ratio |"
echo "|---|---|---|---|"
round whole "$rows"
