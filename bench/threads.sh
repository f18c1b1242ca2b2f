#!/usr/bin/env bash
# Whether one thread limits a large node: three processes that each see 16 processors, and 64 regions that are read and
# written through all of them. Prints each node's busiest threads, and fails if one has over 15 % of its node's CPU time.
#
#   bench/threads.sh             scatters the leaders
#   SCATTER=no bench/threads.sh  leaves the leaders on one node
#
# Needs Linux, Debian's postgresql-15 (with pgbench), python3 and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

seconds=${SECONDS_PER_RUN:-30}
warm_up=${WARM_UP_SECONDS:-60}
clients=${CLIENTS:-24} # of each node
regions=64
rows=$((regions * 1000))
export TOPOLOGY=three QUORATE_JAVA_OPTS="${QUORATE_JAVA_OPTS:-} -XX:ActiveProcessorCount=${PROCESSORS:-16}"
# A compiler thread that ended would leave its time in the total.
QUORATE_JAVA_OPTS+=" -XX:-UseDynamicNumberOfCompilerThreads"
. bench/servers.sh

metrics_port=$(free_ports 3)
start_quorate
ask "$q_port" quorate "create table account (id int primary key, balance int not null, note text)"
ask "$q_port" quorate "insert into account select i, 0, md5(i::text) from generate_series(0, $rows - 1) i"
ask "$q_port" quorate "alter table account split at $(seq -s, -f '(%g)' 1000 1000 $((rows - 1)))"
if [ "${SCATTER:-yes}" = yes ]; then ask "$q_port" quorate "alter table account scatter"; fi

cat >"$work/load.sql" <<S
\set written random(0, $rows - 1)
\set read random(0, $rows - 1)
update account set balance = balance + 1 where id = :written;
select balance from account where id = :read;
S

# A node's first scrape loads many classes, which takes seconds under load.
for n in 0 1 2; do
  python3 -c "from urllib.request import urlopen; urlopen('http://127.0.0.1:$((metrics_port + n))/metrics').read()"
done

loads=()
nodes=()
for n in 0 1 2; do
  "$pgbin/pgbench" -n -M prepared -f "$work/load.sql" -c "$clients" -T 3600 \
    -h 127.0.0.1 -p $((q_port + n)) -U quorate quorate >"$work/load$n.log" &
  loads+=($!)
  nodes+=("${started[n]}:$((metrics_port + n))")
done
sleep "$warm_up"
status=0
python3 bench/threads.py "$seconds" "${nodes[@]}" || status=$?
kill -ALRM "${loads[@]}" # as if their time were up
for pid in "${loads[@]}"; do wait "$pid"; done
awk '/^tps/ { sum += $3 } END { printf "%d transactions a second\n", sum }' "$work"/load?.log
exit "$status"
