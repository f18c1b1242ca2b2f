#!/usr/bin/env bash
# Do the round-trip budgets that tests/sim counts hold on real processes, with real drivers? Three nodes reach each other
# through a proxy that delays every byte; clients connect directly. The time that the delay adds to an operation, divided
# by the delay, is its number of sequential round trips. Prints Markdown tables, and fails if a budget is missed.
#
#   bench/round-trips.sh                                                    everything
#   DRIVERS=jdbc MODES=pessimistic PLACEMENTS=far bench/round-trips.sh      a short run
#
# These list what to measure, by default all:
#   DRIVERS       jdbc jdbc-short jdbc-long    pgjdbc's prepared statements and executeBatch, with setInt, setShort or setLong
#                 jdbc-simple                  the same with preferQueryMode=simple
#                 psycopg psycopg-int psycopg-long    psycopg 3's parameters and executemany, as int2, int4 or int8
#                 psycopg-pipeline             unnamed statements, and a batch as single statements in pipeline mode
#   MODES         pessimistic optimistic       both at READ COMMITTED
#   PLACEMENTS    near far scattered           the client's node leads the data and the oracle; another node does; or the
#                                              tables are split and spread, and the worse of the two far nodes counts
#   OPERATIONS    the names in tests/sim/src/test/resources/round-trips.txt, which also has the budgets
#
#   ROUND_TRIP_MILLIS=30    RUNS=3 (the fastest counts; up to three times as many for a close miss or a noisy figure)
#   QUORATE=COMMAND         the build to measure
#   PGJDBC=JAR              by default the one in the local Maven repository
#   PYTHON=/usr/bin/python3
#
# Needs Debian's python3-psycopg, a JDK 25, and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. server/src/dist/libexec/jvm.sh

round_trips() { "${PYTHON:-/usr/bin/python3}" -B bench/round-trips "$@"; }

(($# == 0)) || fail "round-trips.sh takes no arguments; the head of the file lists its variables."
round_trips validate
jdk=$(find_java javac) || fail "round-trips.sh needs a JDK 25 or later; set JAVA_HOME."
. bench/servers.sh
"$quorate" --version >/dev/null # builds on first use
version=$(sed -n 's|.*<pgjdbc.version>\(.*\)</pgjdbc.version>|\1|p' pom.xml)
export JAVA=$jdk/bin/java PGJDBC=${PGJDBC:-$HOME/.m2/repository/org/postgresql/postgresql/$version/postgresql-$version.jar}
[ -r "$PGJDBC" ] || fail "there is no $PGJDBC; set PGJDBC to pgjdbc's jar."

q_port=$(free_ports 9)
peer_port=$((q_port + 6))
for n in 1 2 3; do start_node "$n"; done
status=0
round_trips measure "$q_port" "$((q_port + 3))" "$peer_port" || status=$?
if ((status > 1)); then tail -n 20 "$work"/q*.log >&2; fi
exit "$status"
