#!/usr/bin/env bash
# Standard OLTP workloads on Quorate, in one process and in three, each alternating with PostgreSQL with two
# synchronous standbys. Prints Markdown, with progress on stderr, and fails if a statement or a check of the data does.
#
#   bench/oltp.sh          measures all topologies, which takes long
#   bench/oltp.sh serve    starts the servers of the first topology, prints their ports, and waits for Ctrl-C
#
# TOPOLOGIES, by default all:
#   one          three nodes in one process, clients on all nodes
#   three        three processes, clients on all nodes
#   leading      three processes, clients on the node that leads most of the workload's regions
#   scattered    three processes, clients on all nodes, tables and indexes split and scattered by hand
#
# The resting system is paused with SIGSTOP, also one at NODE_PORTS or PG_PORTS.
# Quorate is restarted before each workload that has a rate. Its first minute, seconds 10 to 40, is reported beside
# the warm rate. `three` and `leading` share their processes and warm-up.
#
# WORKLOADS, by default the first seven:
#   point_select read_only read_write write_only insert    sysbench's oltp_* scripts
#   tpcb-like    pgbench's, with prepared statements
#   tpcc-like    `quorate tpcc`, with its consistency conditions; not a TPC result
#   bank         `quorate demo bank` on 16 accounts
#   first-row    the first row of a table after all but its last ten rows were deleted
#   churn        a job queue and a hot counter, half of the clients each: the last minute against the second
#   load         `pgbench -i`, and Quorate's resident memory, which includes what earlier workloads left
#
#   POSTGRES=yes    ROUNDS=5    SECONDS_PER_RUN=5    FIRST_MINUTE_FROM=10    FIRST_MINUTE_TO=40
#   WARM_UP_SECONDS=120 (at most, after each first minute)
#   CLIENTS=12    TABLES=4    TABLE_ROWS=100000    SCALE=10    TPCC_CLIENTS=8    WAREHOUSES=2    TPCC_SHRINK=1
#   BANK_MODE=both (on Quorate)    CHURN_MINUTES=15    MINUTE_SECONDS=60    LOAD_SCALE=100
#
# To measure again cheaply:
#   KEEP_DATA=DIR         keeps all servers' data in DIR/quorate-bench for the next run, also of another build
#   NODE_PORTS="1 2 3"    uses these running Quorate nodes, in the order of their ids, without a first minute, and
#   PG_PORTS="1 2 3"      this running PostgreSQL, primary first: on 127.0.0.1, with user and database `quorate`
#   RESTART_FOR="W ..."   restarts only before these workloads; the others warm up sooner, and have no first minute
#   LOAD=missing          loads the tables that no earlier run has loaded at this size; or `always`, or `never`
#   QUORATE=COMMAND       the build to measure; CLIENT=COMMAND is the build that runs tpcc-like and bank
#
# Needs Linux, Debian's postgresql-15, sysbench and iproute2, python3, and Maven for the first build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

refuse() { echo "oltp.sh: $*" >&2; exit 2; }
oltp() { PYTHONPATH=bench python3 -B bench/oltp "$@"; }

action=${1:-measure}
postgres=${POSTGRES:-yes}
read -ra topologies <<<"${TOPOLOGIES:-${TOPOLOGY:-one three leading scattered}}"
[[ $# -le 1 && $action =~ ^(measure|serve)$ ]] || refuse "the only argument is serve; the head of this file lists the variables"
[[ $postgres =~ ^(yes|no)$ ]] || refuse "POSTGRES is yes or no"
if [ -n "${NODE_PORTS:-}" ]; then
  [ -z "${TOPOLOGIES:-}" ] || refuse "the nodes at NODE_PORTS have their topology; leave out TOPOLOGIES"
  clusters=(running)
else
  # Each entry is a cluster, as the list of the topologies that are measured on it.
  lines=$(oltp clusters "${topologies[@]}")
  mapfile -t clusters <<<"$lines"
fi
oltp validate

kept=
if [ -n "${KEEP_DATA:-}" ]; then
  mkdir -p "$KEEP_DATA/quorate-bench"
  kept=$(realpath "$KEEP_DATA/quorate-bench")
  exec 7<"$kept" # a second run would stop the servers of the first when it ends
  flock -n 7 || refuse "$kept is in use; name its servers with NODE_PORTS and PG_PORTS, without KEEP_DATA"
fi
. bench/servers.sh
export CLIENT=${CLIENT:-$quorate} PATH=$pgbin:$PATH
results=$work/results.jsonl
: >"$results"

pg_ports=
restore_postgres=no
if [ "$postgres" = yes ]; then
  pg_ports=${PG_PORTS:-}
  if [ -z "$pg_ports" ]; then
    start_postgres
    pg_ports="$pg_port $((pg_port + 1)) $((pg_port + 2))"
    if [ -z "$kept" ] && [ "$action" = measure ] && [ "${#clusters[@]}" -gt 1 ]; then restore_postgres=yes; fi
  fi
fi
if [ "$action" = measure ]; then oltp load "$pg_ports"; fi
if [ "$restore_postgres" = yes ]; then ask "$pg_port" postgres "create database loaded template quorate"; fi

measure_cluster() {
  local workload processes
  oltp load "$node_ports" || return
  for workload in $(oltp workloads); do
    processes=running
    if [ "$cluster" != running ] && oltp restarts-for "$workload"; then
      restart_quorate
      processes=fresh
    fi
    oltp measure "$workload" "$cluster" "$processes" "$node_ports" "$pg_ports" "$results" || return
  done
}

status=0
for cluster in "${clusters[@]}"; do
  # Each cluster begins with freshly loaded tables, so PostgreSQL does too.
  if [ "$restore_postgres" = yes ] && [ "$cluster" != "${clusters[0]}" ]; then
    ask "$pg_port" postgres "drop database quorate"
    ask "$pg_port" postgres "create database quorate template loaded"
  fi
  node_ports=${NODE_PORTS:-}
  if [ -z "$node_ports" ]; then
    topology=${cluster%% *} q_folder=$work
    if [ "$cluster" = scattered ]; then q_folder=$work/scattered; fi # its splits are permanent
    start_quorate
    node_ports="$q_port $((q_port + 1)) $((q_port + 2))"
  fi
  if [ "$action" = serve ]; then
    echo "NODE_PORTS='$node_ports' PG_PORTS='$pg_ports' POSTGRES=$postgres"
    echo "Serving; Ctrl-C or \`kill $$\` stops the servers." >&2
    while sleep 1; do :; done
  fi
  if ! measure_cluster; then
    if [ -z "${NODE_PORTS:-}" ]; then tail -n 20 "$q_folder"/q*.log >&2; fi
    status=1
    break
  fi
  stop_quorate
done
oltp report "$results"
exit "$status"
