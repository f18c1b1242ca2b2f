#!/usr/bin/env bash
# How long after the SIGKILL of one of three processes is a schema change done? The node that is killed leads the
# oracle or does not, and has a session that is idle or has written to another table in an open transaction.
#
#   bench/ddl-after-death.sh         2 rounds of the four cases: about two minutes
#   ROUNDS=1 bench/ddl-after-death.sh
#
# Needs psql, python3, and Maven for the build. Prints a Markdown table. Fails if a change fails or takes over 5 s.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

TOPOLOGY=three
. bench/servers.sh

on() { # node statement
  ask "$((q_port + $1 - 1))" quorate "$2"
}

# One of each kind: on a table that exists, which takes two schema versions, and a new object.
change() { # node name
  on "$1" "alter table changed add $2 int"
  on "$1" "create table $2 (id int primary key)"
}

timestamps() {
  on "$1" "select coalesce(max(value), 0) from quorate_internal.metrics where name = 'quorate_tso_timestamps_total'"
}

# The node that hands out timestamps.
oracle_leader() {
  local node before=()
  for node in 1 2 3; do before[node]=$(timestamps "$node"); done
  for node in 1 2 3; do
    if (($(timestamps "$node") > before[node])); then
      echo "$node"
      return
    fi
  done
  return 1
}

since() { # nanoseconds; prints milliseconds
  echo $((($(date +%s%N) - $1) / 1000000))
}

await_node() {
  until on "$1" "select count(*) from other" >/dev/null 2>&1; do sleep 0.2; done
}

start_quorate
pids=("" "${started[@]: -3}")
on 1 "create table changed (id int primary key); create table other (id int primary key, v int)"
on 1 "insert into changed select generate_series(1, 1000); insert into other values (1, 0)"
for node in 1 2 3; do
  await_node "$node"
  change "$node" "warm_$node"
done

number=0
slow=0
echo "| Killed | Its session | A query is answered after, ms | The changes are done after, ms |"
echo "|---|---|---|---|"
for ((round = 0; round < ${ROUNDS:-2}; round++)); do
  for killed in "oracle's leader" "another node"; do
    for session in idle writing; do
      number=$((number + 1))
      victim=$(oracle_leader)
      if [ "$killed" = "another node" ]; then victim=$((victim % 3 + 1)); fi
      statement="select 1"
      if [ "$session" = writing ]; then statement="begin; insert into other values ($number + 1, 0)"; fi
      coproc client { psql -qXAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$((q_port + victim - 1))" -U quorate -d quorate; }
      client_pid=$!
      echo "$statement; select 'ready';" >&"${client[1]}"
      line=
      until [ "$line" = ready ]; do read -r -u "${client[0]}" line; done
      sleep "0.$((RANDOM % 10))" # leases are renewed once a second

      began=$(date +%s%N)
      kill -KILL "${pids[victim]}"
      {
        on "$(((victim + 1) % 3 + 1))" "select count(*) from changed" >/dev/null
        since "$began" >"$work/read"
      } &
      reader=$!
      change "$((victim % 3 + 1))" "after_$number"
      millis=$(since "$began")
      wait "$reader"
      echo "| $killed | $session | $(<"$work/read") | $millis |"
      if ((millis > 5000)); then slow=1; fi

      kill "$client_pid"
      wait "$client_pid" || true
      start_node "$victim"
      pids[victim]=${started[-1]}
      await_node "$victim"
      change "$victim" "warm_again_$number"
    done
  done
done
exit "$slow"
