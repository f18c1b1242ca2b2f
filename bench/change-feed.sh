#!/usr/bin/env bash
# What a consumed replication slot costs pgbench's tpcb-like, and how soon a change reaches the consumer.
#
#   bench/change-feed.sh
#
# Each round runs pgbench once without a slot and once with a slot of all tables, in alternating order, after a warm-up of the
# same kind. The consumer is bench/change-feed.py on another node. It must get every transaction that pgbench counts. A change's
# delay runs from the start of its transaction to its arrival, so it includes the transaction's own time.
#
# The rounds run twice: with the regions as pgbench's load leaves them, and then with a region boundary between the change log
# and the tables, as in a large database.
#
# Needs Debian's postgresql-15 (for pgbench and psql), python3, and Maven for the build. Prints a Markdown table of medians.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

rounds=${ROUNDS:-6}
seconds=${SECONDS_PER_RUN:-4}
warm_up=${WARM_UP_SECONDS:-50}
. bench/servers.sh

pgbench() { "$pgbin/pgbench" -h 127.0.0.1 -p "$q_port" -U quorate "$@" quorate; }

run() { # prints the transactions, and their rate
  pgbench -n -M prepared -c 12 -T "$seconds" |
    sed -n 's/.*actually processed: \([0-9]*\).*/\1/p; s/^tps = \([0-9.]*\).*/\1/p' | xargs
}

run_with_slot() { # prints the rate; the delays go to a file
  local count rate consumer
  ask "$q_port" quorate "select pg_create_logical_replication_slot('bench', 'pgoutput')" >/dev/null
  rm -f "$work/count"
  python3 bench/change-feed.py "$((q_port + 1))" "$work/count" >>"$1" &
  consumer=$!
  read -r count rate < <(run)
  echo "$count" >"$work/count.new" && mv "$work/count.new" "$work/count"
  wait "$consumer" || exit 1
  ask "$q_port" quorate "select pg_drop_replication_slot('bench')" >/dev/null
  echo "$rate"
}

measure() { # title warm-up
  local round plain fed end=$((SECONDS + $2))
  while ((SECONDS < end)); do run_with_slot /dev/null >/dev/null; done
  run >/dev/null
  : >"$work/delays"
  for ((round = 0; round < rounds; round++)); do
    if ((round % 2)); then plain=$(run); fi
    fed=$(run_with_slot "$work/delays")
    if ((round % 2 == 0)); then plain=$(run); fi
    echo "${plain#* } $fed"
  done | python3 -c '
import statistics, sys
runs = [tuple(map(float, line.split())) for line in sys.stdin]
plain, fed = map(statistics.median, zip(*runs))
costs = [100 * (1 - b / a) for a, b in runs]
delays = sorted(map(float, open(sys.argv[2])))
print(f"| {sys.argv[1]} | {plain:,.0f} | {fed:,.0f} | {statistics.median(costs):.0f} % ({min(costs):.0f} to {max(costs):.0f})"
      f" | {delays[len(delays) // 2]:.0f} | {delays[len(delays) * 99 // 100]:.0f} |")' "$1" "$work/delays"
}

regions() { ask "$q_port" quorate "show regions" | wc -l; }

start_quorate
ask "$q_port" quorate "create table boundary (id int primary key)"
pgbench -i -q -s "${SCALE:-10}" 2>/dev/null
ask "$q_port" quorate "create publication bench for all tables"
echo "| Regions | Transactions a second | With a slot | Cost | Delay in ms: median | p99 |"
echo "|---|---|---|---|---|---|"
measure "As loaded: $(regions)" "$warm_up"
# The keys of the oldest table lie between those of the log and of pgbench's tables.
ask "$q_port" quorate "alter table boundary split at (0)" >/dev/null
measure "The log apart: $(regions)" "$((warm_up / 4))"
