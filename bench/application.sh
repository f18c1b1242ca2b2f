#!/usr/bin/env bash
# An application's rows and statements on three processes, against PostgreSQL with two
# synchronous standbys. Prints Markdown, with progress on stderr, and fails if the two answer differently.
# The resting system is paused with SIGSTOP, also one at NODE_PORTS or PG_PORTS.
#
#   bench/application.sh          measures
#   bench/application.sh load     only loads the tables, into the servers at NODE_PORTS and PG_PORTS
#   bench/application.sh print    prints statements of each kind, with literals
#
# PARTS lists what to measure, by default `statements`: one client's ORM statements on the leading node. It takes:
#   KINDS                 names from bench/application/*.sql, by default all
#   MODES                 literals (the simple protocol), jdbc (pgjdbc's prepared statements), by default both
#   EARLY_SECONDS=45      the load that Quorate has had since its restart when the first measurement begins,
#   WARM_SECONDS=200      and when the second begins
#   MEASURE_SECONDS=30    the length of the second; the first takes a third of it
#   PASSES=N              runs each kind N times in each mode instead, without a warm-up
#   SHRINK=1              divides the tables' sizes
#   SEED=1                with LOAD=no, by default a new one
#   LOCALE=en_US.UTF-8    compares with a second database of the cluster instead of PostgreSQL, statement by statement.
#                         It has this locale (en-US for the provider ICU), and loading replaces DATABASE_locale
#
# The part `work` times queues, migrations, procedures and more, through nodes that do not lead; about twelve minutes:
#   KINDS                 names of files in bench/application/work, without .sql, by default all
#   TURN_SECONDS=3        how long Quorate runs a kind in a round; with 0, once
#   WARM_UP_ROUNDS=4      unmeasured, after the round of the first minute
#   ROUNDS=4              give the warm figures
#   SEED=1                as above
#
# The part `large` times the first GROUP BY after updates all over a table, and pg_dump of it:
#   ROWS=10000000         a multiple of 100,000
#   ROUNDS=3
#
# All take:
#   POSTGRES=yes          or no, for Quorate alone
#   QUORATE=COMMAND       the build to measure
#   NODE_PORTS="1 2 3"    uses these running Quorate nodes, in the order of their ids, without a restart, and
#   PG_PORTS="1 2 3"      this running PostgreSQL, primary first: on 127.0.0.1, with user `quorate` and DATABASE=quorate. Loading
#                         replaces the workload's tables there, and measuring resets pg_stat_statements
#   LOAD=yes              or no, if the running servers have the same rows from an earlier run
#   PGJDBC=JAR            by default the one in the local Maven repository
#
# Needs Debian's postgresql-15, python3, a JDK 25, and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. server/src/dist/libexec/jvm.sh

refuse() { echo "application.sh: $*" >&2; exit 2; }

action=${1:-measure}
postgres=${POSTGRES:-yes}
if [ "${LOCALE:-}" ]; then postgres=no; fi
load=${LOAD:-yes}
running=${NODE_PORTS:-}
parts=${PARTS:-statements}
rows=${ROWS:-10000000}
rounds=${ROUNDS:-3}
for part in $parts; do [[ $part =~ ^(statements|work|large)$ ]] || refuse "PARTS takes statements, work and large"; done
[[ $rows =~ ^[1-9][0-9]*00000$ && $rounds =~ ^[1-9][0-9]*$ ]] || refuse "ROWS is a multiple of 100000, and ROUNDS at least 1"
[[ $# -le 1 && $action =~ ^(measure|load|print)$ ]] || refuse "the argument is load or print; the head of this file lists the variables"
[[ $postgres =~ ^(yes|no)$ && $load =~ ^(yes|no)$ ]] || refuse "POSTGRES and LOAD are yes or no"
if [[ $action = load || $action = measure && $load = no ]]; then
  [[ $running && ($postgres = no || ${PG_PORTS:-}) ]] || refuse "load and LOAD=no need NODE_PORTS, and PG_PORTS or POSTGRES=no"
fi
jdk=$(find_java javac) || refuse "a JDK 25 or later is needed; set JAVA_HOME"

TOPOLOGY=three
. bench/servers.sh
. bench/application/large.sh
. bench/application/client.sh
compile_client bench/application/*.java
statements_client() { client Application "$1" bench/application; }
work_client() { client Work "$1" bench/application/work; }

print_parts() {
  local part
  for part in $parts; do
    if [ "$part" = large ]; then echo "$large_query;"; else "${part}_client" print; fi
  done
}

if [ "$action" = print ]; then print_parts; exit; fi
if [ -z "$running" ]; then
  print_parts >/dev/null # checks the variables before any server starts
  start_quorate
  export NODE_PORTS="$q_port $((q_port + 1)) $((q_port + 2))"
fi
if [ "$postgres" = no ]; then
  unset PG_PORTS
elif [ -z "${PG_PORTS:-}" ]; then
  start_postgres
  export PG_PORTS="$pg_port $((pg_port + 1)) $((pg_port + 2))"
fi

load_statements() { statements_client load; }
measure_statements() {
  if [ -z "$running" ]; then restart_quorate; fi
  statements_client statements
}
load_work() { work_client load; }
measure_work() {
  if [ -z "$running" ]; then restart_quorate; fi
  work_client measure
}

for part in $parts; do
  if [ "$load" = yes ]; then
    SECONDS=0
    "load_$part"
    echo "Loaded in $SECONDS s" >&2
  fi
  if [ "$action" = measure ]; then "measure_$part"; fi
done
