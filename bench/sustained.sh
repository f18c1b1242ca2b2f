#!/usr/bin/env bash
# Updates, deletes with inserts, and a job queue on a constant amount of live data for 45 minutes: three processes at their
# default settings, alternating with PostgreSQL with two synchronous standbys. Prints Markdown, with progress on stderr.
# Fails unless Quorate reaches a steady state. docs/internals/benchmarks.md has the method and the conditions.
#
#   bench/sustained.sh
#   bench/sustained.sh judge FILE    prints the report of a run again, from the file that it wrote as RESULTS
#   bench/sustained.sh test          only tests the verdict, on made-up series
#
#   MINUTES=45 (9 or more; all phases scale with it)    MINUTE_SECONDS=60    CLIENTS=12    TABLE_ROWS=50000
#   RESULTS=FILE keeps each minute's figures    QUORATE=COMMAND is the build to measure
#
# The history window does not scale, so a shorter run only tries the script, and its verdict means nothing.
#
# Needs Linux, Debian's postgresql-15 and iproute2, python3, a JDK for jcmd, and Maven for the first build.
set -euo pipefail
results=${RESULTS:+$(realpath "$RESULTS")}
judged=${2:+$(realpath "$2")}
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export PYTHONPATH=bench:bench/oltp TABLE_ROWS=${TABLE_ROWS:-50000}
sustained() { python3 -B bench/sustained "$@"; }

case $#:${1:-} in
  0:) ;;
  1:test) exec python3 -B -m unittest discover -s bench/sustained ;;
  2:judge) sustained judge "$judged"; exit ;;
  *) echo "sustained.sh: the arguments are \`judge FILE\` or \`test\`; the head of this file lists the variables" >&2; exit 2 ;;
esac
sustained validate

TOPOLOGY=three
. bench/servers.sh
export PATH=$pgbin:$PATH
results=${results:-$work/results.jsonl}
: >"$results"

start_quorate
node_ports="$q_port $((q_port + 1)) $((q_port + 2))"
sustained probe "$node_ports" "$q_folder"
start_postgres
pg_ports="$pg_port $((pg_port + 1)) $((pg_port + 2))"
sustained load "$pg_ports"
sustained load "$node_ports"
restart_quorate # so that the first minute is that of new processes

if ! sustained measure "$node_ports" "$pg_ports" "$q_folder" "$results"; then
  tail -n 20 "$q_folder"/q*.log >&2
  exit 1
fi
sustained judge "$results"
