#!/usr/bin/env bash
# How long the application stops when `quorate migrate` moves pgbench's database, at two sizes.
#
#   bench/migration.sh             about 3 minutes
#
# pgbench runs tpcb-like at a fixed rate during `start` and `verify`, and for some seconds afterwards. The stop lasts from the end of
# pgbench until `finish` has exited and a transaction has committed in Quorate. A first move warms the nodes up.
#
# Needs Debian's postgresql-15, python3, and Maven for the build. Prints a Markdown table, and the steps' reports if VERBOSE is set.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

scales=${SCALES:-1 10}
rate=${RATE:-500}
seconds=${SECONDS_PER_RUN:-10}
wal_level=logical
. bench/servers.sh

pgbench=("$pgbin/pgbench" -h 127.0.0.1 -U quorate)
totals="select count(*), sum(aid::int8 * abalance) from pgbench_accounts"
millis() { date +%s%3N; }

migrate() { # step database; prints its milliseconds
  local start line
  start=$(millis)
  "$quorate" migrate "$1" --source "postgresql://quorate@127.0.0.1:$pg_port/$2" --url "postgresql://127.0.0.1:$q_port" \
    --pg-bin "$pgbin" 2>&1 | while IFS= read -r line; do echo "$1 $(($(millis) - start)) ms: $line"; done >"$work/report" ||
    { cat "$work/report" >&2; exit 1; }
  echo $(($(millis) - start))
  if [ -n "${VERBOSE:-}" ]; then cat "$work/report" >&2; fi
}

move() { # database scale; prints a row of the table
  local load copy verify stopped stop
  ask "$pg_port" postgres "create database $1"
  "${pgbench[@]}" -p "$pg_port" -i -q -s "$2" "$1" 2>/dev/null
  "${pgbench[@]}" -p "$pg_port" -n -M prepared -c 4 -R "$rate" -T 3600 "$1" >/dev/null &
  load=$!
  copy=$(migrate start "$1")
  verify=$(migrate verify "$1")
  sleep "$seconds"
  stopped=$(millis)
  kill "$load"
  migrate finish "$1" >/dev/null
  ask "$q_port" "$1" "update pgbench_branches set bbalance = bbalance + 1 where bid = 1"
  stop=$(($(millis) - stopped))
  [ "$(ask "$pg_port" "$1" "$totals")" = "$(ask "$q_port" "$1" "$totals")" ] || { echo "the tables differ" >&2; exit 1; }
  echo "| $2 | $(ask "$q_port" "$1" "select count(*) from pgbench_history") | $copy | $verify | $stop |"
}

start_postgres
start_quorate
move warm_up 1 >/dev/null
echo "| Scale | Transactions during the move | start, ms | verify, ms | The application's stop, ms |"
echo "|---|---|---|---|---|"
n=0
for scale in $scales; do move "bank_$((++n))" "$scale"; done
