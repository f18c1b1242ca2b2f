#!/usr/bin/env bash
# What metrics, statement statistics, an open console and a Prometheus scraper cost: their share of the server's CPU
# samples under pgbench. Comparing throughput cannot resolve a few percent, nor switch the metrics off.
#
#   bench/monitoring.sh                about 100 seconds
#   bench/monitoring.sh select-only    one of pgbench's built-in scripts
#
# The watcher is stricter than real use: each second it scrapes /metrics and loads the next console page.
# Needs Linux, pgbench, psql, python3 and a JDK. Prints a Markdown table.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
TOPOLOGY=one
source bench/servers.sh
source server/src/dist/libexec/jvm.sh
jdk=$(find_java jfr) || fail "no JDK 25 found"

export QUORATE_JAVA_OPTS="${QUORATE_JAVA_OPTS:-} -XX:FlightRecorderOptions:stackdepth=512"
start_quorate
"$pgbin/pgbench" -i -q -s "${SCALE:-1}" -h 127.0.0.1 -p "$q_port" -U quorate quorate >/dev/null 2>&1
until console=$(grep -ho 'http://[0-9.:]*' "$work"/q*.log | sed -n 1p) && [ -n "$console" ]; do sleep 0.2; done

python3 bench/monitoring.py "$pgbin/pgbench" "$jdk/bin" "${started[0]}" "$q_port" "$console" "${RECORDINGS:-$work}" \
  "${WARM_UP_SECONDS:-20}" "${SECONDS_PER_RUN:-16}" "$@"
