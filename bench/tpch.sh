#!/usr/bin/env bash
# The 22 queries of TPC-H: Quorate with three nodes and PostgreSQL with two synchronous standbys, in turn, in
# one run. Compares the answers, and how far the planners' row counts are from the real ones.
#
#   bench/tpch.sh                    scale 0.1, 3 rounds
#   SCALE=1 ROUNDS=1 QUERIES="01 06" bench/tpch.sh
#
# Needs Debian's postgresql-15, python3, and Maven for the build. Prints a Markdown table.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

scale=${SCALE:-0.1}                   # 1 has 6 million lineitems
rounds=${ROUNDS:-3}
timeout=${TIMEOUT_SECONDS:-10}        # of a query
warm_up=${WARM_UP_SECONDS:-60}        # of all queries in turn, after their first runs
queries=${QUERIES:-$(seq -w 1 22)}
tables="region nation part supplier partsupp customer orders lineitem"
. bench/servers.sh

. server/src/dist/libexec/jvm.sh
jdk=$(find_java java) || fail "a JDK 25 or later is needed; set JAVA_HOME."
if [ "${BUILD:-yes}" = yes ]; then JAVA_HOME=$(find_java javac) mvn -B -ntp -q -Pbench -pl bench/tpch package >&2; fi
mkdir "$work/rows"
"${JAVA:-$jdk/bin/java}" -cp "bench/tpch/target/classes:bench/tpch/target/lib/*" io.quorate.bench.tpch.TpchFiles \
  "$work/rows" "$scale"

start_postgres
start_quorate
for side in Quorate PostgreSQL; do
  port=$q_port
  if [ "$side" = PostgreSQL ]; then port=$pg_port; fi
  start=$(date +%s%N)
  { # one transaction, which makes each COPY a bulk load
    cat bench/tpch/schema.sql
    for table in $tables; do echo "\\copy $table from '$work/rows/$table' delimiter '|'"; done
  } | psql -qX1 -v ON_ERROR_STOP=1 -f - -h 127.0.0.1 -p "$port" -U quorate quorate
  loaded=$(date +%s%N)
  ask "$port" quorate analyze
  echo "$side: loaded in $(((loaded - start) / 1000000)) ms, analysed in $((($(date +%s%N) - loaded) / 1000000)) ms"
done

restart_quorate # so that the first runs are those of new processes

echo
# shellcheck disable=SC2086 # a word for each query
PYTHONPATH=bench python3 -B bench/tpch/compare.py "$q_port" "$pg_port" "$rounds" "$timeout" "$warm_up" $queries
