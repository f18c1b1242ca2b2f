#!/usr/bin/env bash
# Whether throughput holds under overload: three processes with 512 MB heaps run vector searches, sorts, hash aggregates and wide
# writes for more and more clients, which are spread over the nodes. The numbers of clients alternate in each round. Prints a
# Markdown table, and fails if a statement fails or the last number of clients keeps less than 0.8 of the best median.
#
#   bench/overload.sh    about five minutes
#
#   CLIENTS="6 48 501"    ROUNDS=3    SECONDS_PER_RUN=20    WARM_UP_SECONDS=40    WORKLOADS="search sort aggregate write"
#
# The workload `point` reads by key, and never waits. Needs Debian's postgresql-15 (with pgbench), python3 and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

read -ra counts <<<"${CLIENTS:-6 48 501}"
read -ra workloads <<<"${WORKLOADS:-search sort aggregate write}"
export TOPOLOGY=three QUORATE_HEAP=512m
. bench/servers.sh

cat >"$work/search.sql" <<'S'
\set id random(1, 600)
select count(e) from (select e from item order by e <-> (select e from item where id = :id) limit 200) nearest;
S
echo "select body from doc order by body offset 1499;" >"$work/sort.sql"
echo "select count(*) from (select body from doc group by body) groups;" >"$work/aggregate.sql"
cat >"$work/write.sql" <<'S'
\set batch random(1, 1000000000000000)
insert into wide select cast(:batch as bigint), id, body from doc where id <= 100;
S
cat >"$work/point.sql" <<'S'
\set id random(1, 1500)
select body from doc where id = :id;
S
scripts=()
for workload in "${workloads[@]}"; do
  [ -e "$work/$workload.sql" ] || { echo "overload.sh: there is no workload $workload" >&2; exit 2; }
  scripts+=(-f "$work/$workload.sql")
done

start_quorate
psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$q_port" -U quorate -d quorate <<'P'
create extension vector;
create table item (id int primary key, e vector(1536));
insert into item
  select i, (select array_agg(sin(i * d)::real) from generate_series(1, 1536) d)::vector from generate_series(1, 600) i;
create index on item using hnsw (e vector_l2_ops);
create table doc (id int primary key, body text);
insert into doc select i, repeat(md5(i::text), 62) from generate_series(1, 1500) i;
create table wide (batch bigint, id int, body text, primary key (batch, id));
analyze;
P

# Prints the transactions a second. The time lasts until the last client has its answer, so waiting statements count in full.
run() { # clients seconds
  local n pid began loads=()
  began=$(date +%s.%N)
  for n in 0 1 2; do
    "$pgbin/pgbench" -n -M prepared "${scripts[@]}" -c $((($1 + 2) / 3)) -T "$2" \
      -h 127.0.0.1 -p $((q_port + n)) -U quorate quorate >"$work/load$n.log" 2>&1 &
    loads+=($!)
  done
  for pid in "${loads[@]}"; do
    wait "$pid" || { tail -n 5 "$work"/load?.log "$q_folder"/q?.log >&2; return 1; }
  done
  # pgbench only counts serialization failures and deadlocks, and exits with 0.
  if grep '^number of failed transactions: [1-9]' "$work"/load?.log >&2; then return 1; fi
  awk -v began="$began" -v ended="$(date +%s.%N)" \
    '/^number of transactions actually processed/ { sum += $NF } END { printf "%.1f\n", sum / (ended - began) }' "$work"/load?.log
}

run 24 "${WARM_UP_SECONDS:-40}" >/dev/null
for ((round = 1; round <= ${ROUNDS:-3}; round++)); do
  for count in "${counts[@]}"; do
    run "$count" "${SECONDS_PER_RUN:-20}" >>"$work/rates-$count"
    echo "overload.sh: round $round, $count clients: $(tail -n 1 "$work/rates-$count")" >&2
  done
done

python3 - "$work" "${counts[@]}" <<'P'
import sys
from pathlib import Path
from statistics import median

work, *counts = sys.argv[1:]
rates = {count: [float(rate) for rate in Path(work, f"rates-{count}").read_text().split()] for count in counts}
best = max(map(median, rates.values()))
print("| Clients | Transactions a second | Range | Share of the best |\n|---|---|---|---|")
for count, each in rates.items():
    print(f"| {count} | {median(each):.1f} | {min(each):.1f} to {max(each):.1f} | {median(each) / best:.2f} |")
sys.exit(median(rates[counts[-1]]) < 0.8 * best)
P
