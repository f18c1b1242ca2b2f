#!/usr/bin/env bash
# The longest pause, the errors and the rate that clients of the surviving nodes see when the leading node is killed, and when it
# is drained and stopped. Alternates with PostgreSQL under Patroni. docs/internals/benchmarks.md has the method.
#
#   bench/failover.sh                2 rounds
#   PATRONI=0 bench/failover.sh      Quorate alone
#   ROUNDS=5 FAULTS=drain WARMUP=30 QUORATE=COMMAND LOGS=DIR bench/failover.sh
#
# Needs Debian's python3-psycopg, and for the comparison postgresql-15, patroni, python3-etcd and etcd-server.
# Prints a Markdown table. Fails if an acknowledged commit is lost.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
exec "${PYTHON:-/usr/bin/python3}" -B bench/failover "$@"
