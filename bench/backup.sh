#!/usr/bin/env bash
# Backs up a table of 10 million rows from three nodes, and restores it into three new ones. Prints the wall and CPU
# seconds of each command and the CPU seconds of the nodes, and compares the rows.
#
#   bench/backup.sh                  10 million rows in one process
#   ROWS=2000000 TOPOLOGY=three bench/backup.sh
#
# Needs Linux, psql, python3, and Maven for the build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

rows=${ROWS:-10000000}
. bench/servers.sh

node_ticks() {
  local pid
  for pid in "${started[@]}"; do cat "/proc/$pid/stat"; done | awk '{ ticks += $14 + $15 } END { print ticks }'
}

measure() { # backup or restore, and further arguments
  local before TIMEFORMAT="$*: %1R s; CPU of the command %1U + %1S s"
  before=$(node_ticks)
  time "$quorate" "$@" "$work/backups" --url "postgresql://127.0.0.1:$q_port,127.0.0.1:$((q_port + 1)),127.0.0.1:$((q_port + 2))" | tail -n 2
  echo "CPU of the nodes $((($(node_ticks) - before) / $(getconf CLK_TCK))) s"
}

digest() { ask "$q_port" quorate "select count(*), sum(id), sum(cust), sum(price), sum(length(note)) from fact"; }

start_quorate
python3 - "$rows" <<'P' | psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$q_port" -U quorate -d quorate -1 \
  -c "create table fact (id int primary key, cust int, price int, note text)" -c "copy fact from stdin"
import sys
for n in range(int(sys.argv[1])):
    sys.stdout.write(f"{n}\t{n * 7919 % 100003}\t{n * 31 % 1000}\tnote {n * 2654435761 % 2**64:020x}\n")
P
measure backup
ask "$q_port" quorate "update fact set price = price + 1 where id < 10000"
measure backup --incremental
expected=$(digest)

kill "${started[@]}"
for pid in "${started[@]}"; do
  while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
done
started=()
rm -rf "$work"/q*
start_quorate
measure restore
[ "$(digest)" = "$expected" ] || { echo "the restored rows differ" >&2; exit 1; }
echo "the restored rows are the same"
