#!/usr/bin/env bash
# The 99 queries derived from TPC-DS: Quorate with three nodes and PostgreSQL with two synchronous standbys, in turn and
# equally often. Prints a Markdown table, and fails if the answers differ.
#
#   bench/tpcds.sh                    scale 0.1, 2 unmeasured rounds and 3 measured ones
#   SCALE=1 WARM_UP_ROUNDS=0 ROUNDS=1 TIMEOUT_SECONDS=120 QUERIES="10 35" TOPOLOGY=three bench/tpcds.sh
#
# It fetches the queries from QUERY_REPOSITORY, which may be a local clone. They are the TPC's, under its Fair Use Policy.
#
# Needs Debian's postgresql-15, python3, git, and Maven for the build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

scale=${SCALE:-0.1} # 1 has 19 million rows
repository=${QUERY_REPOSITORY:-https://github.com/apache/datafusion-benchmarks.git}
commit=94413643df7e1746b03286d01ad59c0e00aff10b
queries=${QUERIES:-$(seq 1 99)}
. bench/servers.sh

if [ ! -d "$repository" ]; then
  git init -q --bare "$work/source"
  git -C "$work/source" remote add origin "$repository"
  git -C "$work/source" fetch -q --depth 1 --filter=blob:none origin "$commit"
  repository=$work/source
fi
mkdir "$work/queries" "$work/rows"
for number in $queries; do
  git -C "$repository" show "$commit:tpcds/queries/q$number.sql" >"$work/queries/$number.sql"
done

. server/src/dist/libexec/jvm.sh
jdk=$(find_java java) || fail "a JDK 25 or later is needed; set JAVA_HOME."
if [ "${BUILD:-yes}" = yes ]; then JAVA_HOME=$(find_java javac) mvn -B -ntp -q -Pbench -pl bench/tpcds package >&2; fi
"${JAVA:-$jdk/bin/java}" -cp "bench/tpcds/target/classes:bench/tpcds/target/lib/*" io.quorate.bench.tpcds.TpcdsFiles \
  "$work/rows" "$scale"

start_postgres
# Quorate's default of work_mem. PostgreSQL's JIT costs these short queries more than it saves.
ask "$pg_port" quorate "alter database quorate set work_mem = '64MB'; alter database quorate set jit = off"
start_quorate
for port in "$q_port" "$pg_port"; do
  (cd "$work/rows" && psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$port" -U quorate -f load.sql quorate)
  ask "$port" quorate analyze
done

# shellcheck disable=SC2086 # a word for each query
PYTHONPATH=bench:bench/tpch python3 -B bench/tpcds/race.py "$q_port" "$pg_port" "${WARM_UP_ROUNDS:-2}" "${ROUNDS:-3}" \
  "${TIMEOUT_SECONDS:-10}" "$work/queries" $queries
