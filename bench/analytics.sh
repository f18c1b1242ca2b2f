#!/usr/bin/env bash
# Queries over a million rows, their load, schema changes and reads by key: Quorate with three nodes,
# PostgreSQL with two synchronous standbys and Apache Ignite with three nodes, in turn, in one run. The answers
# of all sides are compared.
#
#   bench/analytics.sh               the whole table, 3 rounds: about 10 minutes
#   OTHERS=PostgreSQL MEASURES="group join" bench/analytics.sh
#
# Needs Debian's postgresql-15 (with pgbench), python3, and Maven for the build. Prints a Markdown
# table: the median of each side, and how many times as fast as the others Quorate was (median and lowest of the
# rounds).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

others=${OTHERS:-PostgreSQL Ignite}
rounds=${ROUNDS:-3}
warm_up=${WARM_UP_SECONDS:-30}        # of queries, on each side that has a JVM
executions=${EXECUTIONS:-3}           # of a query in a round; their median counts
seconds=${SECONDS_PER_RUN:-5}         # of reads by key
rows=${ROWS:-1000000}
measures=${MEASURES:-load group filter top join range table index point}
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
timed[table]="create table unused ($columns);"
after[table]="drop table unused;"
before[index]="create table unused ($columns);"
timed[index]="create index unused_ts on unused (ts);"
after[index]="drop table unused;"

talk() { # side; gives it what it reads, as psql understands it
  case $1 in
    PostgreSQL) psql -qXAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$pg_port" -U quorate -d quorate ;;
    Quorate) psql -qXAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$q_port" -U quorate -d quorate ;;
    Ignite) talk_to_ignite ;;
  esac
}

milliseconds() { # side measure times; prints the median, leaves the answer in $work/answer
  local n
  for ((n = 0; n < $3; n++)); do
    printf '%s\n' "${before[$2]:-}" "\\o $work/answer" '\timing on' "${timed[$2]}" '\timing off' \
      "${answer[$2]:-}" '\o' "${after[$2]:-}"
  done | talk "$1" | sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p' | sort -n | sed -n "$((($3 + 1) / 2))p"
}

reads_per_second() { # side seconds
  local port=$q_port
  case $1 in
    Ignite)
      talk Ignite <<<"\\reads $2 $rows select price from fact where id = ?"
      return
      ;;
    PostgreSQL) port=$pg_port ;;
  esac
  pgbench -n -h 127.0.0.1 -p "$port" -U quorate -f "$work/point" -M prepared -c 8 -j 2 -T "$2" quorate |
    sed -n 's/^tps = \([0-9.]*\).*/\1/p'
}

measure() { # side measure; notes the result
  local value times=$executions
  if [ "$2" = point ]; then
    value=$(reads_per_second "$1" "$seconds")
  else
    if [ "$2" = load ]; then times=1; fi
    value=$(milliseconds "$1" "$2" "$times")
    sed -i -E 's/(\.[0-9]*[1-9])0+$/\1/; s/\.0+$//' "$work/answer" # averages have more zeros here than there
    if [ -e "$work/answer.$2" ] && ! cmp -s "$work/answer" "$work/answer.$2"; then
      echo "$1 answers $2 differently:" >&2
      diff "$work/answer.$2" "$work/answer" >&2 || true
      exit 1
    fi
    mv "$work/answer" "$work/answer.$2"
  fi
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

start_ignite() { # with fsync, as the others; its client stays, and reads from 7 and writes to 8
  local n first peers package java class_path options
  if [ "${BUILD:-yes}" = yes ]; then mvn -B -ntp -q -Pbench -pl bench/ignite package >&2; fi
  java=${JAVA:-$(ls -d /usr/lib/jvm/*25*/bin/java 2>/dev/null | head -n1 || true)}
  java=${java:-java}
  class_path="bench/ignite/target/classes:bench/ignite/target/lib/*"
  options=(-Xms1g -Xmx1g --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    -Dio.netty.tryReflectionSetAccessible=true)
  for package in java.{io,lang,lang.invoke,lang.reflect,math,nio,time,util} jdk.internal.{access,misc} sun.nio.ch; do
    options+=("--add-opens=java.base/$package=ALL-UNNAMED")
  done
  first=$(free_ports 9)
  peers="\"127.0.0.1:$first\", \"127.0.0.1:$((first + 1))\", \"127.0.0.1:$((first + 2))\""
  for n in 0 1 2; do
    cat >"$work/ignite$n.conf" <<C
ignite {
  network { port: $((first + n)), listenAddresses: ["127.0.0.1"], nodeFinder.netClusterNodes: [$peers] }
  clientConnector { port: $((first + 3 + n)), listenAddresses: ["127.0.0.1"] }
  rest.port: $((first + 6 + n))
  raft.fsync: true
  storage.profiles.default { engine: aipersist, sizeBytes: $((1 << 30)) }
}
C
    "$java" "${options[@]}" -cp "$class_path" org.apache.ignite.internal.app.IgniteRunner --node-name "node$n" \
      --config-path "$work/ignite$n.conf" --work-dir "$work/ignite$n" >"$work/ignite$n.log" 2>&1 &
    started+=($!)
  done
  python3 - "$first" <<'P'
import json, socket, sys, time, urllib.request
first, names = int(sys.argv[1]), ["node0", "node1", "node2"]
body = json.dumps({"metaStorageNodes": names, "cmgNodes": names, "clusterName": "bench"}).encode()
end = time.monotonic() + 180
def until_it_works(attempt):
    while True:
        try:
            return attempt()
        except OSError as error: # what urllib throws, too
            if time.monotonic() > end:
                sys.exit(f"Ignite did not start: {error}")
            time.sleep(0.5)
until_it_works(lambda: urllib.request.urlopen(urllib.request.Request(
    f"http://127.0.0.1:{first + 6}/management/v1/cluster/init", body, {"Content-Type": "application/json"})))
for node in range(3):
    until_it_works(lambda: socket.create_connection(("127.0.0.1", first + 3 + node)).close())
P
  mkfifo "$work/commands" "$work/replies"
  "$java" "${options[@]}" -cp "$class_path" io.quorate.bench.ignite.IgniteShell "127.0.0.1:$((first + 3))" \
    "127.0.0.1:$((first + 4))" "127.0.0.1:$((first + 5))" <"$work/commands" >"$work/replies" 2>"$work/shell.log" &
  started+=($!)
  exec 7>"$work/commands" 8<"$work/replies"
  talk Ignite <<P
create zone bench (replicas 3, partitions 3) storage profiles ['default'];
alter zone bench set default;
P
}

talk_to_ignite() {
  local line
  { cat && echo '\echo end'; } >&7
  while IFS= read -r line <&8; do
    if [ "$line" = end ]; then return; fi
    echo "$line"
  done
  tail -n 20 "$work/shell.log" >&2
  return 1
}

start_postgres
start_quorate
case $others in *Ignite*) start_ignite ;; esac
talk PostgreSQL <<P
\\copy (select i, i % 10 from generate_series(0, 9999) i) to '$work/customer'
\\copy (select i, i % 20 from generate_series(0, 999) i) to '$work/product'
\\copy (select i, i * 7919 % 10000, i * 104729 % 1000, i % 100, i % 10 + 1, i * 31 % 1000, i * 48271 % 1000003 \
from generate_series(1::bigint, $rows) i) to '$work/fact'
P
printf '\\set id random(1, %s)\nselect price from fact where id = :id;\n' "$rows" >"$work/point"
for side in Quorate $others; do fill "$side"; done
talk PostgreSQL <<<"vacuum analyze;"
talk Quorate <<<"analyze;"

echo "Loaded; warming up" >&2
for side in Quorate $others; do
  if [ "$side" = PostgreSQL ]; then continue; fi
  end=$((SECONDS + warm_up))
  while [ "$SECONDS" -lt "$end" ]; do # what a JVM has to learn first
    for each in $measures; do
      case $each in
        load) ;;
        point) reads_per_second "$side" 2 >/dev/null ;;
        *) milliseconds "$side" "$each" 1 >/dev/null ;;
      esac
    done
  done
done

load=$(cut -d' ' -f1 /proc/loadavg)
for ((round = 1; round <= rounds; round++)); do
  echo "Round $round" >&2
  for each in $measures; do
    for side in Quorate $others; do measure "$side" "$each"; done
  done
done

echo "$rows rows, $rounds rounds, $(nproc) cores, nodes in $topology process(es), load before: $load"
echo
python3 - "$work/results" "$measures" "$others" <<'P'
import collections, statistics, sys
file, measures, others = sys.argv[1:]
others = others.split()
names = {
    "load": "load of all rows into an empty table with its primary key, ms",
    "group": "group by 100 groups: count, sum, avg, ms",
    "filter": "filter and sum, ms",
    "top": "top 10 by an order, ms",
    "join": "join of three tables, group by 2 keys, ms",
    "range": "index range of 10,000 rows: count and sum, ms",
    "table": "CREATE TABLE, ms",
    "index": "CREATE INDEX on an empty table, ms",
    "point": "select by key, prepared, 8 clients, a second",
}
results = collections.defaultdict(list)
for line in open(file):
    measure, side, value = line.split("\t")
    results[measure, side].append(float(value))
print("| | Quorate | " + " | ".join(others) + " | "
      + " | ".join(f"Times as fast as {side}: median (lowest)" for side in others) + " |")
print("|" + "---|" * (2 + 2 * len(others)))
def figure(value):
    return f"{value:,.0f}" if value >= 20 else f"{value:.1f}"
for measure in measures.split():
    ours = results[measure, "Quorate"]
    middle = statistics.median(ours)
    row = [names[measure], figure(middle)]
    row += [figure(statistics.median(results[measure, side])) for side in others]
    for side in others:
        pairs = zip(ours, results[measure, side])
        ratios = [mine / theirs if measure == "point" else theirs / mine for mine, theirs in pairs]
        row.append(f"{statistics.median(ratios):.2f} ({min(ratios):.2f})")
    print("| " + " | ".join(row) + " |")
P
