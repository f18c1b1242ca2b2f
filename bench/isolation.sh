#!/usr/bin/env bash
# Throughput at SERIALIZABLE relative to REPEATABLE READ at low conflict, on Quorate with three nodes. The levels
# alternate. About a minute.
#
# `transfer` reads and changes two rows of two regions, so its commit has nothing to validate. `checked` also reads a
# row that it does not change. `read` only reads.
#
#   SECONDS_PER_RUN=10 ROUNDS=5 CLIENTS=32 bench/isolation.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

seconds=${SECONDS_PER_RUN:-2}
rounds=${ROUNDS:-3}
clients=${CLIENTS:-8}
warm_up=${WARM_UP_SECONDS:-5}
. bench/servers.sh

script() { # statements between BEGIN and END
  cat <<S
\set giver random(1, 50000)
\set taker random(50001, 100000)
\set other random(1, 100000)
BEGIN;
SELECT balance FROM accounts WHERE id = :giver;
$1
END;
S
}
move='UPDATE accounts SET balance = balance - 1 WHERE id = :giver;
UPDATE accounts SET balance = balance + 1 WHERE id = :taker;'
look='SELECT balance FROM accounts WHERE id = :other;'
script "$move" >"$work/transfer"
script "$look"$'\n'"$move" >"$work/checked"
script "$look" >"$work/read"

run() { # script level seconds; prints tps
  local out
  if ! out=$(PGOPTIONS="-c default_transaction_isolation=$2" pgbench -n -h 127.0.0.1 -p "$q_port" -U quorate \
      -f "$work/$1" --max-tries=100 -M prepared -c "$clients" -j "$((clients < 2 ? 1 : 2))" -T "$3" quorate 2>&1) ||
      ! grep -q 'failed transactions: 0 ' <<<"$out"; then
    echo "$1 at $2: $out" >&2
    exit 1
  fi
  sed -n 's/^tps = \([0-9.]*\).*/\1/p' <<<"$out"
}

start_quorate
ask "$q_port" quorate "create table accounts (id int primary key, balance int not null);
  insert into accounts select id, 0 from generate_series(1, 100000) as s (id)"
ask "$q_port" quorate "alter table accounts split at (50001)" >/dev/null
for name in transfer checked read; do run "$name" serializable "$warm_up" >/dev/null; done

echo "$clients clients, $rounds rounds of $seconds s, $(nproc) cores, nodes in $topology process(es)"
echo
echo "| Script | REPEATABLE READ tps | SERIALIZABLE tps | Ratio, median | Ratio, lowest |"
echo "|---|---|---|---|---|"
for name in transfer checked read; do
  figures=()
  for ((round = 0; round < rounds; round++)); do
    repeatable=$(run "$name" 'repeatable\ read' "$seconds")
    serializable=$(run "$name" serializable "$seconds")
    figures+=("$repeatable" "$serializable")
  done
  python3 - "$name" "${figures[@]}" <<'P'
import statistics, sys
name, *figures = sys.argv[1:]
repeatable, serializable = (list(map(float, figures[first::2])) for first in (0, 1))
ratios = [ours / base for base, ours in zip(repeatable, serializable)]
print(f"| {name} | {statistics.median(repeatable):,.0f} | {statistics.median(serializable):,.0f} "
      f"| {statistics.median(ratios):.3f} | {min(ratios):.3f} |")
P
done
total=$(ask "$q_port" quorate "select sum(balance) from accounts")
[ "$total" = 0 ] || { echo "balances add up to $total" >&2; exit 1; }
