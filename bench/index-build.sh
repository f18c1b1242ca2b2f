#!/usr/bin/env bash
# How long does a writer wait during CREATE INDEX CONCURRENTLY on a million rows?
#
#   bench/index-build.sh
#   ROWS=100000 RATE=50 bench/index-build.sh
#
# Four pgbench clients update the indexed column and insert rows, RATE transactions a second in all.
# Needs psql, pgbench, python3, and Maven for the build. Fails if a write fails or takes a second.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. bench/servers.sh

rows=${ROWS:-1000000}
start_quorate
ask "$q_port" quorate "create table item (id bigint primary key, v bigint)"
awk -v rows="$rows" 'BEGIN { for (i = 1; i <= rows; i++) printf "%d\t%d\n", i, i * 7919 % 1000003 }' |
  ask "$q_port" quorate "begin; truncate item; copy item from stdin; commit"

cat >"$work/write.sql" <<S
\set id random(1, $rows)
\set v random(1, 1000000)
begin;
update item set v = :v where id = :id;
insert into item values (:id + $rows, :v) on conflict (id) do update set v = :v;
commit;
S
write() { # more options of pgbench
  exec "$pgbin/pgbench" -n -h 127.0.0.1 -p "$q_port" -U quorate -c 4 -R "${RATE:-100}" \
    -f "$work/write.sql" "$@" quorate
}
(write -T 3) >/dev/null # warms up
write -T 3600 -l --log-prefix "$work/latency" >"$work/pgbench.out" 2>&1 &
writers=$!
started+=("$writers")

began=$SECONDS
ask "$q_port" quorate "create index concurrently on item (v)"
echo "build: $((SECONDS - began)) s"
kill -ALRM "$writers" # as if its time were up
wait "$writers" || { cat "$work/pgbench.out" >&2; exit 1; }
ask "$q_port" quorate "admin check table item"

python3 - "$work"/latency.* <<'P'
import sys
lines = [line.split() for name in sys.argv[1:] for line in open(name)]
failed = sum(not fields[2].isdigit() for fields in lines)
# The last field is how late the transaction began, which the latency includes.
millis = sorted((int(fields[2]) - int(fields[-1])) / 1000 for fields in lines if fields[2].isdigit())
print(f"writes: {len(millis)}, failed: {failed}, median: {millis[len(millis) // 2]:.0f} ms, "
      f"p99: {millis[len(millis) * 99 // 100]:.0f} ms, longest: {millis[-1]:.0f} ms")
sys.exit(failed > 0 or millis[-1] >= 1000)
P
