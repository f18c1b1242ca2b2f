#!/usr/bin/env bash
# Queries over a million rows, and their load: Quorate with three nodes and PostgreSQL with two synchronous standbys,
# in turn, in one run. Their answers are compared.
#
#   bench/analytics.sh               the whole table, 3 rounds
#   MEASURES="group join" bench/analytics.sh
#
# Name the load last: the work that it leaves behind slows queries for several seconds.
#
# Needs Debian's postgresql-15, python3, and Maven for the build. Prints a Markdown table: the median of each side,
# and how many times as fast as PostgreSQL Quorate was (median and lowest of the rounds).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

rounds=${ROUNDS:-3}
warm_up=${WARM_UP_SECONDS:-30}        # of queries on Quorate
executions=${EXECUTIONS:-3}           # of a query in a round; their median counts
rows=${ROWS:-1000000}
measures=${MEASURES:-group filter top join range load}
. bench/servers.sh

# What is timed, what comes before and after it, and the query whose answer must be the same everywhere.
declare -A timed before after answer
columns="id int primary key, cust int, prod int, grp int, qty int, price int, ts int"
before[load]="create table loaded ($columns);"
timed[load]="\\copy loaded from '$work/fact'"
answer[load]="select count(*), sum(id), sum(cust), sum(price), sum(ts) from loaded;"
after[load]="drop table loaded;"
timed[group]="select grp, count(*), sum(price), avg(qty) from fact group by grp order by grp;"
timed[filter]="select count(*), sum(price) from fact where qty > 5 and price < 500;"
timed[top]="select id, price, ts from fact order by price desc, ts limit 10;"
timed[join]="select region, cat, count(*), sum(price) from fact \
join customer on customer.id = cust join product on product.id = prod group by region, cat \
order by region, cat;"
timed[range]="select count(*), sum(price) from fact where ts between 500000 and 509999;"

talk() { # side; gives it what it reads, as psql understands it
  case $1 in
    PostgreSQL) psql -qXAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$pg_port" -U quorate -d quorate ;;
    Quorate) psql -qXAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$q_port" -U quorate -d quorate ;;
  esac
}

milliseconds() { # side measure times; prints the median, leaves the answer in $work/answer
  local n
  for ((n = 0; n < $3; n++)); do
    printf '%s\n' "${before[$2]:-}" "\\o $work/answer" '\timing on' "${timed[$2]}" '\timing off' \
      "${answer[$2]:-}" '\o' "${after[$2]:-}"
  done | talk "$1" | sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p' | sort -n | sed -n "$((($3 + 1) / 2))p"
}

measure() { # side measure; notes the result
  local value times=$executions
  if [ "$2" = load ]; then times=1; fi
  value=$(milliseconds "$1" "$2" "$times")
  sed -i -E 's/(\.[0-9]*[1-9])0+$/\1/; s/\.0+$//' "$work/answer" # averages have more zeros here than there
  if [ -e "$work/answer.$2" ] && ! cmp -s "$work/answer" "$work/answer.$2"; then
    echo "$1 answers $2 differently:" >&2
    diff "$work/answer.$2" "$work/answer" >&2 || true
    exit 1
  fi
  mv "$work/answer" "$work/answer.$2"
  printf '%s\t%s\t%s\n' "$2" "$1" "$value" >>"$work/results"
}

fill() { # side
  talk "$1" <<P
create table customer (id int primary key, region int);
create table product (id int primary key, cat int);
create table fact ($columns);
\\copy customer from '$work/customer'
\\copy product from '$work/product'
\\copy fact from '$work/fact'
create index fact_ts on fact (ts);
P
}

start_postgres
start_quorate
talk PostgreSQL <<P
\\copy (select i, i % 10 from generate_series(0, 9999) i) to '$work/customer'
\\copy (select i, i % 20 from generate_series(0, 999) i) to '$work/product'
\\copy (select i, i * 7919 % 10000, i * 104729 % 1000, i % 100, i % 10 + 1, i * 31 % 1000, i * 48271 % 1000003 \
from generate_series(1::bigint, $rows) i) to '$work/fact'
P
for side in Quorate PostgreSQL; do fill "$side"; done
talk PostgreSQL <<<"vacuum analyze;"
talk Quorate <<<"analyze;"

echo "Loaded; warming up" >&2
end=$((SECONDS + warm_up))
while [ "$SECONDS" -lt "$end" ] && [ "$measures" != load ]; do
  for each in ${measures/load/}; do milliseconds Quorate "$each" 1 >/dev/null; done
done

load=$(cut -d' ' -f1 /proc/loadavg)
for each in $measures; do
  echo "Measuring $each" >&2
  for ((round = 1; round <= rounds; round++)); do
    for side in Quorate PostgreSQL; do alone "$side" measure "$side" "$each"; done
  done
done

echo "$rows rows, $rounds rounds, $(nproc) cores, nodes in $topology process(es), load before: $load"
echo
python3 - "$work/results" "$measures" <<'P'
import collections, statistics, sys
file, measures = sys.argv[1:]
names = {
    "load": "load of all rows into an empty table with its primary key, ms",
    "group": "group by 100 groups: count, sum, avg, ms",
    "filter": "filter and sum, ms",
    "top": "top 10 by an order, ms",
    "join": "join of three tables, group by 2 keys, ms",
    "range": "index range of 10,000 rows: count and sum, ms",
}
results = collections.defaultdict(list)
for line in open(file):
    measure, side, value = line.split("\t")
    results[measure, side].append(float(value))
print("| | Quorate | PostgreSQL | Ratio: median (lowest) |\n|---|---|---|---|")
def figure(value):
    return f"{value:,.0f}" if value >= 20 else f"{value:.1f}"
for measure in measures.split():
    ours, theirs = results[measure, "Quorate"], results[measure, "PostgreSQL"]
    ratios = [other / mine for mine, other in zip(ours, theirs)]
    print(f"| {names[measure]} | {figure(statistics.median(ours))} | {figure(statistics.median(theirs))} "
          f"| {statistics.median(ratios):.2f} ({min(ratios):.2f}) |")
P
