#!/usr/bin/env bash
# What many regions cost: point reads on 10 and on 10,000 regions, alternating. Nodes run in one process.
#
#   bench/regions.sh                with new clusters
#   DATA=folder bench/regions.sh    keeps the two clusters there, and reuses them
#
# Needs Debian's postgresql-15 (with pgbench), python3 and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

seconds=${SECONDS_PER_RUN:-5}
rounds=${ROUNDS:-5}
many=${REGIONS:-10000}
rows=100000
. bench/servers.sh

start() { # name; sets $port and $pid
  port=$(free_ports 4)
  $quorate start --data "${DATA:-$work}/$1" --pg-port "$port" >"$work/$1.log" 2>&1 &
  pid=$!
  started+=("$pid")
  until ask "$port" quorate "select 1" >/dev/null 2>&1; do
    kill -0 "$pid" || { cat "$work/$1.log" >&2; exit 1; }
    sleep 0.5
  done
}

cpu_seconds() { # pid
  awk -v ticks="$(getconf CLK_TCK)" '{print ($14 + $15) / ticks}' "/proc/$1/stat"
}

fill() { # port regions
  ask "$1" quorate "create table t (id int primary key, v int not null);
    insert into t select id, id from generate_series(1, $rows) id"
  local step=$((rows / $2))
  seq "$((rows - step))" "-$step" "$step" | sed 's/.*/alter table t split at (&);/' |
    psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$1" -U quorate -d quorate
}

await_leaders() { # port; until one node leads all regions
  until ask "$1" quorate "show nodes" | awk -F'|' '$6 > 1 && $7 >= $6 {found = 1} END {exit !found}'; do
    sleep 2
  done
}

read_for() { # port pid seconds; prints reads, CPU seconds and seconds
  local before reads
  before=$(cpu_seconds "$2")
  reads=$(pgbench -n -h 127.0.0.1 -p "$1" -U quorate -f "$work/read" -M prepared -c 8 -T "$3" quorate |
    sed -n 's/^number of transactions actually processed: \([0-9]*\).*/\1/p')
  echo "$reads $(awk "BEGIN {print $(cpu_seconds "$2") - $before}") $3"
}

idle_cores() { # pid
  local before
  before=$(cpu_seconds "$1")
  sleep 10
  awk "BEGIN {print ($(cpu_seconds "$1") - $before) / 10}"
}

reads() {
  printf '\\set id random(1, %d)\nSELECT v FROM t WHERE id = :id;\n' "$rows" >"$work/read"
  local sides=() side regions round
  for regions in 10 "$many"; do
    start "r$regions"
    [ -n "$(ask "$port" quorate "select to_regclass('t')")" ] || fill "$port" "$regions"
    await_leaders "$port"
    read_for "$port" "$pid" "${WARM_UP_SECONDS:-20}" >/dev/null
    sides+=("$regions $port $pid")
  done
  sleep "${SETTLE_SECONDS:-60}" # until the logs are compacted
  for ((round = 0; round < rounds; round++)); do
    for side in "${sides[@]}"; do
      read -r regions port pid <<<"$side"
      read_for "$port" "$pid" "$seconds" >>"$work/runs-$regions"
    done
  done
  echo "| Regions | Reads a second | CPU per read, µs | Idle, cores | CPU per read less idle, µs |"
  echo "|---|---|---|---|---|"
  for side in "${sides[@]}"; do
    read -r regions port pid <<<"$side"
    python3 - "$regions" "$(idle_cores "$pid")" "$work/runs-$regions" <<'P'
import statistics, sys
regions, idle = int(sys.argv[1]), float(sys.argv[2])
runs = [tuple(map(float, line.split())) for line in open(sys.argv[3])]
median = lambda of: statistics.median(of(*run) for run in runs)
print(f"| {regions:,} | {median(lambda n, cpu, s: n / s):,.0f} | {median(lambda n, cpu, s: 1e6 * cpu / n):.1f} "
      f"| {idle:.3f} | {median(lambda n, cpu, s: 1e6 * (cpu - idle * s) / n):.1f} |")
P
  done
}

$quorate --version >/dev/null # builds on first use
reads
