#!/usr/bin/env bash
# What an `updated_at` trigger adds to an UPDATE, on Quorate and on PostgreSQL with two synchronous standbys. Each round updates
# a table with the trigger and an equal table whose statements set the column themselves.
#
#   bench/triggers.sh                5 rounds of 3 s after a warm-up of 40 s: about 3 minutes
#
# Needs Debian's postgresql-15 (with pgbench), python3, and Maven for the build. Prints a Markdown table of medians.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

rounds=${ROUNDS:-5}
seconds=${SECONDS_PER_RUN:-3}
warm_up=${WARM_UP_SECONDS:-40}
. bench/servers.sh

create() { # port
  psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$1" -U quorate quorate <<'S'
create table plain (id int primary key, title text, visits int, updated_at timestamptz);
insert into plain select i, 'article ' || i, 0, now() from generate_series(1, 100000) i;
create table touched (like plain including all);
insert into touched select * from plain;
create function touch() returns trigger language plpgsql as 'begin new.updated_at := now(); return new; end';
create trigger touch before update on touched for each row execute function touch();
analyze;
S
}

rate() { # port table rows seconds; statements per second
  local also='' condition='id = :id'
  if [ "$2" = plain ]; then also=', updated_at = now()'; fi
  if [ "$3" -gt 1 ]; then condition="id between :id and :id + $(($3 - 1))"; fi
  printf '\\set id random(1, 99000)\nupdate %s set visits = visits + 1%s where %s;\n' "$2" "$also" "$condition" |
    "$pgbin/pgbench" -n -M prepared -c "$(($3 > 1 ? 1 : 8))" -T "$4" -f - -h 127.0.0.1 -p "$1" -U quorate quorate |
    sed -n 's/^tps = \([0-9.]*\).*/\1/p'
}

start_postgres
start_quorate
declare -A ports=([Quorate]=$q_port [PostgreSQL]=$pg_port)
create "$q_port"
create "$pg_port"
end=$((SECONDS + warm_up))
while ((SECONDS < end)); do
  for rows in 1 1000; do for table in plain touched; do rate "$q_port" "$table" "$rows" 2 >/dev/null; done; done
done

for ((round = 0; round < rounds; round++)); do
  for rows in 1 1000; do
    for side in Quorate PostgreSQL; do
      plain=$(rate "${ports[$side]}" plain "$rows" "$seconds")
      touched=$(rate "${ports[$side]}" touched "$rows" "$seconds")
      echo "$side $rows $plain $touched"
    done
  done
done | python3 -c '
import collections, statistics, sys
runs = collections.defaultdict(list)
for side, rows, plain, touched in map(str.split, sys.stdin):
    runs[rows, side].append((float(plain), float(touched), 100 * (float(plain) / float(touched) - 1)))
print("| Rows in an UPDATE | System | Statements a second | With the trigger | Added time |\n|---|---|---|---|---|")
for (rows, side), each in runs.items():
    plain, touched, added = map(statistics.median, zip(*each))
    print(f"| {rows} | {side} | {plain:,.0f} | {touched:,.0f} | {added:.0f} % |")'
