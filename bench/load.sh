#!/usr/bin/env bash
# Multi-row INSERT: `sysbench prepare` on Quorate with three nodes and on PostgreSQL with two synchronous standbys, in turn.
# It creates tables with a serial primary key, fills them with statements of about 2,700 literal rows, and builds an index on
# each. The first round meets freshly started servers. COPY is the measure `load` of bench/analytics.sh.
#
#   bench/load.sh                    4 tables of 100,000 rows, 3 rounds, a process for each node
#   TOPOLOGY=one TABLE_ROWS=20000 ROUNDS=5 bench/load.sh
#
# Needs Debian's postgresql-15 and sysbench, python3, and Maven for the build. Prints a Markdown table with a line for each round.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

rounds=${ROUNDS:-3}
tables=${TABLES:-4}
table_rows=${TABLE_ROWS:-100000}
TOPOLOGY=${TOPOLOGY:-three}
. bench/servers.sh

run_sysbench() { # port command
  sysbench oltp_read_write --db-driver=pgsql --pgsql-host=127.0.0.1 --pgsql-port="$1" --pgsql-user=quorate \
    --pgsql-db=quorate --tables="$tables" --table-size="$table_rows" "$2" >"$work/sysbench.log" 2>&1 ||
    { cat "$work/sysbench.log" >&2 && return 1; }
}

prepare() { # port; leaves the time in $milliseconds
  local began n found
  began=$(date +%s%3N)
  run_sysbench "$1" prepare
  milliseconds=$(($(date +%s%3N) - began))
  for ((n = 1; n <= tables; n++)); do
    found=$(ask "$1" quorate "select count(*) from sbtest$n")
    if [ "$found" != "$table_rows" ]; then
      echo "sbtest$n on port $1 has $found rows instead of $table_rows" >&2
      exit 1
    fi
  done
  run_sysbench "$1" cleanup
}

start_postgres
start_quorate
echo "$tables tables of $table_rows rows, $(nproc) cores, nodes in $topology process(es), load before: $(cut -d' ' -f1 /proc/loadavg)"
echo
echo "| Round | Quorate, ms | PostgreSQL, ms | Times as fast as PostgreSQL |"
echo "|---|---|---|---|"
for ((round = 1; round <= rounds; round++)); do
  prepare "$q_port"
  ours=$milliseconds
  prepare "$pg_port"
  awk -v round="$round" -v ours="$ours" -v theirs="$milliseconds" \
    'BEGIN { printf "| %d | %d | %d | %.2f |\n", round, ours, theirs, theirs / ours }'
done
