#!/usr/bin/env bash
# shellcheck disable=SC2034,SC2154 # it shares variables with the scripts that it sources
# Data beyond memory, on Quorate and on PostgreSQL in turn. The table has random keys and two indexes, and both sides have the same cache.
#
#   bench/size.sh                    the parts slow and three, with rows of 1.5 kB
#   ROW_BYTES=100 bench/size.sh      the same bytes in short rows, which take much longer to load
#   PARTS=slow bench/size.sh         one node, for which each read of a data file takes 1 ms
#   PARTS=three bench/size.sh        three processes beside two standbys, with their files evicted from the page cache
#   PARTS=three MEGABYTES=1200 ROUNDS=2 QUORATE=/opt/quorate/bin/quorate bench/size.sh    shorter, and another installation
#
#   Option            slow   three
#   MEGABYTES          400    1600   of rows
#   CACHE_MEGABYTES     64     512   --storage-memory and shared_buffers
#   DELAY_MICROS      1000       0   for each read of a data file, after the load and the warm-up
#   ROUNDS               3       3
#   SECONDS_PER_RUN      5       5   of each workload in a round
#   WARM_UP_SECONDS     30      30
#
# Needs Linux, Debian's postgresql-15, python3, a C compiler, Maven for the build, and free disk for 15 times the data. Fails if an
# answer is wrong.
#
# Two further parts operate three processes of Quorate alone, with their default memory, beside a steady load. They fail if a step
# misses a requirement, and need Debian's python3-psycopg and free disk for six times the data.
#
#   PARTS=operate KEPT=/data/10 bench/size.sh                  10 GB on each node; KEPT keeps the data and the results for the next run
#   PARTS=operate KEPT=/data/10 STEPS="kill check" bench/size.sh    only these steps; STEPS="" only prints the results
#   PARTS=operate KEPT=/data/1 GIGABYTES=1 bench/size.sh
#   PARTS=operate KEPT=/data/10 SMALLER=/data/1 STEPS="" bench/size.sh    also judges the growth from one size to the other
#   PARTS=regions bench/size.sh                                0.2 GB in 10,000 regions
#
#   STEPS="idle kill away rebuild join decommission index analyze backup incremental restore delete space check"
#   STATEMENTS_PER_SECOND=400    AWAY_MINUTES=20    WARM_UP_SECONDS=90    IDLE_SECONDS=60    REGIONS=10000
set -euo pipefail
if [ -n "${KEPT:-}" ]; then KEPT=$(realpath -m "$KEPT"); fi
if [ -n "${SMALLER:-}" ]; then SMALLER=$(realpath "$SMALLER"); fi
cd "$(dirname "${BASH_SOURCE[0]}")/.."

part=${PARTS:-slow three}
if [[ $part == *" "* ]]; then
  for each in $part; do PARTS=$each bench/size.sh; done
  exit
fi

operate() { # gigabytes regions
  GIGABYTES=${GIGABYTES:-$1} REGIONS=${REGIONS:-$2} PYTHONPATH=bench/failover exec "${PYTHON:-/usr/bin/python3}" -B bench/operate
}

case $part in
  operate) operate 10 0 ;;
  regions) operate 0.2 10000 ;;
  slow) read -r megabytes cache delay nodes turns <<<"400 64 1000 1 1" ;;
  three) read -r megabytes cache delay nodes turns <<<"1600 512 0 3 8" ;;
  *) echo "PARTS takes slow, three, operate and regions, not $part" >&2; exit 2 ;;
esac
megabytes=${MEGABYTES:-$megabytes}
cache=${CACHE_MEGABYTES:-$cache}
delay=${DELAY_MICROS:-$delay}
row_bytes=${ROW_BYTES:-1500}
rounds=${ROUNDS:-3}
seconds=${SECONDS_PER_RUN:-5}
warm_up_seconds=${WARM_UP_SECONDS:-30}
accounts=$((megabytes * 1000000 / row_bytes / 10))
rows=$((10 * accounts))
early_turns=$((turns * 5 / 8))

export QUORATE_HEAP=${QUORATE_HEAP:-1g} QUORATE_STORAGE_MEMORY=${cache}MB
shared_buffers=${cache}MB
TOPOLOGY=three
# shellcheck source=/dev/null
. bench/servers.sh
# shellcheck source=/dev/null
. bench/large/steps.sh

start_one_node() {
  q_port=$(free_ports 1)
  QUORATE_AOT=${QUORATE_AOT:-wait} "$quorate" --version >/dev/null
  "$quorate" start --nodes 1 --data "$work/q" --pg-port "$q_port" >"$work/q.log" 2>&1 &
  started+=($!)
  until ask "$q_port" quorate "select 1" >/dev/null 2>&1; do
    kill -0 "${started[0]}" || { cat "$work/q.log" >&2; exit 1; }
    sleep 0.2
  done
}

start_servers() {
  if ((delay > 0)); then
    cc -O2 -shared -fPIC -o "$work/slow-reads.so" bench/size/slow-reads.c -ldl
    local -x LD_PRELOAD=$work/slow-reads.so READ_DELAY_MICROS=$delay READ_DELAY_WHILE=$work/delayed
  fi
  start_postgres
  if ((nodes == 1)); then start_one_node; else start_quorate; fi
}

in_turn() { # command; runs it with $side and $port on each side, while the other is paused
  local side=Quorate port others
  port=$(leading_port)
  pause "$pg_port" $((pg_port + 1)) $((pg_port + 2))
  "$@"
  resume
  side=PostgreSQL port=$pg_port
  mapfile -t others < <(seq "$q_port" $((q_port + nodes - 1)))
  pause "${others[@]}"
  "$@"
  resume
}

on_both() { # statement
  ask "$q_port" quorate "$1"
  ask "$pg_port" quorate "$1"
}

record() { echo "$1|$side|$2|$3" | tee -a "$work/results" >&2; } # name, amount, what it is divided by

record_since() { record "$1" $(($2 * 1000)) $(($(now_millis) - $3)); } # name, amount, milliseconds at the start

written_bytes() { # by the processes of $side, those that have ended included
  local pid pids=("${started[@]}")
  if [ "$side" = PostgreSQL ]; then
    mapfile -t pids < <(head -qn 1 "$work"/{p,s1,s2}/postmaster.pid)
    mapfile -t -O 3 pids < <(IFS=,; pgrep -P "${pids[*]}")
  fi
  for pid in "${pids[@]}"; do cat "/proc/$pid/io" 2>/dev/null || true; done |
    awk '$1 == "write_bytes:" { sum += $2 } END { printf "%.0f", sum }'
}

copy_rows() { # name, rows
  local began
  began=$(now_millis)
  psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$port" -U quorate -d quorate -f "$work/rows"
  if ((nodes == 3)); then record_since "$1" "$2" "$began"; fi
}

load() {
  local turn first last side name boundary=$((megabytes * early_turns / turns))
  local -A before
  on_both "create table item (id uuid primary key, account bigint not null, reference bigint not null, amount int not null, note text not null);
    create index on item (account); create index on item (reference)"
  for side in Quorate PostgreSQL; do before[$side]=$(written_bytes); done
  for ((turn = 0; turn < turns; turn++)); do
    first=$((rows * turn / turns + 1)) last=$((rows * (turn + 1) / turns))
    name="COPY with random keys, after the first $boundary MB"
    if ((turn < early_turns)); then name="COPY with random keys, the first $boundary MB"; fi
    python3 -B bench/size/rows.py "$first" "$last" "$accounts" "$row_bytes" >"$work/rows"
    in_turn copy_rows "$name" $((last - first + 1))
  done
  rm "$work/rows"
  for turn in 0 1 2; do ask $((pg_port + turn)) quorate checkpoint; done
  settle
  side=Quorate record "Bytes written per byte loaded" $(($(side=Quorate written_bytes) - before[Quorate])) $((nodes * rows * row_bytes))
  side=PostgreSQL record "Bytes written per byte loaded" $(($(side=PostgreSQL written_bytes) - before[PostgreSQL])) $((3 * rows * row_bytes))
  ask "$pg_port" quorate "vacuum item"
  on_both "analyze item"
}

write_workloads() { # \gset fails unless there is exactly one row
  local key="select * from item where id = md5(:n::text)::uuid \\gset"
  printf '%s\n' "\\set n random(1, $rows)" "$key" >"$work/key.sql"
  printf '%s\n' "\\set n 1" "$key" >"$work/cached.sql"
  printf '%s\n' "\\set n random(0, $accounts - 1)" "select * from item where account = :n" >"$work/page.sql"
  printf '%s\n' "\\set n random(1, $rows)" "update item set amount = amount + 1 where id = md5(:n::text)::uuid" >"$work/update.sql"
}

run() { # workload clients seconds; leaves pgbench's report in $work/WORKLOAD.out
  "$pgbin/pgbench" -n -M prepared -h 127.0.0.1 -p "$port" -U quorate -f "$work/$1.sql" -c "$2" -T "$3" quorate >"$work/$1.out"
  grep -q "failed transactions: 0 " "$work/$1.out" || { cat "$work/$1.out" >&2; exit 1; }
  if [ "$1" = update ]; then
    updates[$side]=$((updates[$side] + $(awk '/actually processed/ { print $NF }' "$work/update.out")))
  fi
}

measure() { # name workload clients
  run "$2" "$3" "$seconds"
  record "$1" "$(awk '$1 == "tps" { print $3 }' "$work/$2.out")" 1
}

warm_up() { # workloads
  local workload each=$((warm_up_seconds / $# + 1))
  if [ "$side" = PostgreSQL ]; then each=1; fi
  for workload in "$@"; do run "$workload" 8 "$each"; done
}

slow_round() {
  local waiting
  measure "32 clients: a row by key" key 32
  measure "32 clients: ten rows by index" page 32
  measure "One client: ten rows by index" page 1
  run key 16 $((seconds + 1)) &
  waiting=$!
  sleep 0.5
  measure "A cached row beside 16 clients that wait for the disk" cached 1
  wait "$waiting"
}

three_round() {
  local began
  measure "8 clients: a row by key" key 8
  measure "8 clients: ten rows by index" page 8
  measure "8 clients: an update by key" update 8
  began=$(now_millis)
  check_totals
  record_since "A scan, in rows" "$rows" "$began"
}

check_totals() {
  expect "$port" "select count(*), sum(length(note)), sum(amount) from item" "$rows|$((rows * (row_bytes - 36)))|${updates[$side]}"
}

check_samples() { # of both kinds of read, against PostgreSQL
  local n statement
  for n in $(shuf -i 1-$((accounts - 1)) -n 10); do
    for statement in "id = md5('$n')::uuid" "account = $n"; do
      statement="select id, account, reference, md5(note) from item where $statement order by id"
      expect "$q_port" "$statement" "$(ask "$pg_port" quorate "$statement")"
    done
  done
}

report() {
  echo "$rows rows of $row_bytes bytes, $nodes node(s), $cache MB of cache, $delay µs for each read, $(nproc) cores"
  echo
  echo "| A second | Quorate | PostgreSQL | Ratio | Of single turns |"
  echo "|---|---|---|---|---|"
  awk -F'|' '
    !($1 in least) { names[++count] = $1; least[$1] = 1e9 }
    { amount[$1, $2] += $3; base[$1, $2] += $4 }
    $2 == "Quorate" { last[$1] = $3 / $4 }
    $2 == "PostgreSQL" {
      ratio = last[$1] / ($3 / $4)
      if (ratio < least[$1]) least[$1] = ratio
      if (ratio > most[$1]) most[$1] = ratio
    }
    END {
      for (i = 1; i <= count; i++) {
        name = names[i]
        ours = amount[name, "Quorate"] / base[name, "Quorate"]
        theirs = amount[name, "PostgreSQL"] / base[name, "PostgreSQL"]
        if (name ~ /^Bytes/) bytes = sprintf("%s, on each replica and with its log: Quorate %.1f, PostgreSQL %.1f", name, ours, theirs)
        else printf "| %s | %.0f | %.0f | %.2f | %.2f–%.2f |\n", name, ours, theirs, ours / theirs, least[name], most[name]
      }
      printf "\n%s\n\n", bytes
    }' "$work/results"
}

declare -A updates=([Quorate]=0 [PostgreSQL]=0)
require_disk $((15 * rows * row_bytes))
start_servers
if [ "$part" = three ]; then python3 -B bench/size/evict.py "$work" & fi
load
write_workloads
if [ "$part" = three ]; then in_turn warm_up key page update; else in_turn warm_up key page; fi
touch "$work/delayed"
for ((round = 0; round < rounds; round++)); do in_turn "${part}_round"; done
rm "$work/delayed"
if [ "$part" = slow ]; then in_turn check_totals; fi
check_samples
report
