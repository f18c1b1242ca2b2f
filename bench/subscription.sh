#!/usr/bin/env bash
# A subscription to PostgreSQL: its initial copy against Quorate's own bulk load, and its rate against what PostgreSQL commits
# under pgbench's tpcb-like.
#
#   bench/subscription.sh
#
# Both loads fill pgbench_accounts, in turns, and the first round is a warm-up. The copy's time runs from CREATE SUBSCRIPTION, and
# includes PostgreSQL's work; the bulk load reads a file. Then pgbench runs beside the subscription, and once more while that is
# disabled, which gives PostgreSQL's rate alone and a backlog to apply.
#
# Needs Debian's postgresql-15, python3, and Maven for the build. Prints a Markdown table.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

scale=${SCALE:-20}
rounds=${ROUNDS:-3}
seconds=${SECONDS_PER_RUN:-15}
wal_level=logical
. bench/servers.sh
export PGOPTIONS='-c client_min_messages=warning'

publisher() { ask "$pg_port" quorate "$1"; }
subscriber() { ask "$q_port" quorate "$1"; }
pgbench() { "$pgbin/pgbench" -h 127.0.0.1 -U quorate "$@" quorate; }
millis() { date +%s%3N; }
settle() { sleep 2; } # a load starts slowly for 1.5 s after a burst of commits
median() { tail -n +2 "$1" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }

await() { # a condition on the subscription
  subscriber "do \$\$ declare failure text; done bool; begin loop
    select error_message, $1 into failure, done from quorate_internal.subscriptions;
    if failure is not null then raise '%', failure; end if;
    exit when done; perform pg_sleep(0.02); commit; end loop; end \$\$"
}

# Asks the publisher, because a load yields to queries on the subscriber. The slot becomes active after the last table's commit.
await_copy() {
  publisher "set statement_timeout = '5min'; do \$\$ begin
    while not (select active from pg_replication_slots where slot_name = 'bench') loop perform pg_sleep(0.01); end loop; end \$\$"
}

catch_up() { await "applied_lsn >= '$(publisher "select pg_current_wal_flush_lsn()")'"; }

run() { # prints the transactions, and their rate
  pgbench -p "$pg_port" -n -M prepared -c 12 -T "$seconds" |
    sed -n 's/.*actually processed: \([0-9]*\).*/\1/p; s/^tps = \([0-9]*\).*/\1/p' | xargs
}

start_postgres
start_quorate
pgbench -p "$pg_port" -i -q -s "$scale" 2>/dev/null
pgbench -p "$q_port" -i -I tp 2>/dev/null
publisher "create publication bench for all tables"
publisher "copy pgbench_accounts to stdout" >"$work/accounts"
publisher checkpoint

for ((round = 0; round <= rounds; round++)); do
  subscriber "drop subscription if exists bench"
  settle
  start=$(millis)
  subscriber "begin; truncate pgbench_accounts; copy pgbench_accounts from stdin; commit" <"$work/accounts"
  echo $((scale * 100000000 / ($(millis) - start))) >>"$work/loads"
  subscriber "truncate pgbench_accounts, pgbench_branches, pgbench_tellers"
  settle
  start=$(millis)
  subscriber "create subscription bench connection 'host=127.0.0.1 port=$pg_port user=quorate' publication bench"
  await_copy
  echo $((scale * 100000000 / ($(millis) - start))) >>"$work/copies"
  [ "$(subscriber "select state from quorate_internal.subscriptions")" = streaming ] || { echo "the copy has not ended" >&2; exit 1; }
done

run >/dev/null
catch_up
read -r _ beside < <(run)
lag=$(subscriber "select round(lag_seconds * 1000) from quorate_internal.subscriptions")
catch_up
subscriber "alter subscription bench disable"
read -r count alone < <(run)
start=$(millis)
subscriber "alter subscription bench enable"
catch_up
applied=$((count * 1000 / ($(millis) - start)))

totals="select count(*), sum(delta), (select sum(abalance) from pgbench_accounts), (select sum(bbalance) from pgbench_branches)
  from pgbench_history"
[ "$(publisher "$totals")" = "$(subscriber "$totals")" ] || { echo "the tables differ" >&2; exit 1; }

cat <<T
| Measure | Subscription | Reference |
|---|---|---|
| Initial copy, rows a second | $(median "$work/copies") | $(median "$work/loads") by bulk load |
| Backlog, transactions a second | $applied | $alone by PostgreSQL alone |
| Lag after $seconds s of pgbench | $lag ms | at $beside transactions a second |
T
