# shellcheck shell=bash
# Sourced by the benchmarks that talk to servers: PostgreSQL with two synchronous standbys on $pg_port and
# Quorate with three nodes on $q_port, both empty, in folders that are gone when the script ends. Both have
# two durable copies of three before they answer a commit. Pausing a side needs Linux and iproute2.
#
# A script that sets `kept` to a folder before it sources this file gets the servers of its last run there, with
# their data and ports.

topology=${TOPOLOGY:-one} # one: three nodes in one process; three: a process each
pgbin=${PGBIN:-/usr/lib/postgresql/15/bin}
quorate=${QUORATE:-./quorate} # or the command of another build

work=${kept:-$(mktemp -d "${TMPDIR:-/tmp}/quorate-bench.XXXXXX")}
chmod 755 "$work"
q_folder=$work # of Quorate's data and logs
started=()

as_postgres() { # PostgreSQL refuses to run as root
  if [ "$(id -u)" = 0 ]; then runuser -u postgres -- "$@"; else "$@"; fi
}

stop_quorate() {
  local pid
  for pid in "${started[@]:-}"; do
    if [ -n "$pid" ]; then kill "$pid" 2>/dev/null || true; fi
  done
  for pid in "${started[@]:-}"; do
    while [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
  done
  started=()
}

finish() {
  local folder mode=immediate
  resume || true
  if [ -n "${kept:-}" ]; then mode=fast; fi
  for folder in s1 s2 p; do
    if [ -e "$work/$folder/postmaster.pid" ]; then
      as_postgres "$pgbin/pg_ctl" -D "$work/$folder" -m "$mode" -s stop || true
    fi
  done
  stop_quorate
  if [ -z "${kept:-}" ]; then rm -rf "$work"; fi
}
trap finish EXIT

free_ports() { # the first of as many as asked for, next to each other
  python3 - "$1" <<'P'
import random, socket, sys
wanted = int(sys.argv[1])
while True:
    first = random.randrange(20000, 30000)
    try:
        for port in range(first, first + wanted):
            with socket.socket() as s:
                s.bind(("127.0.0.1", port))
        print(first)
        break
    except OSError:
        pass
P
}

ask() { # port database statement
  psql -qXAt -h 127.0.0.1 -p "$1" -U quorate -d "$2" -c "$3"
}

pause() { # ports; until `resume`, or the end of the script
  coproc pauser { exec python3 -B bench/processes.py "$@"; }
  read -r _ <&"${pauser[0]}"
}

resume() {
  local pid=${pauser_PID:-} input=${pauser[1]:-}
  if [ -z "$pid" ]; then return; fi
  exec {input}>&-
  wait "$pid"
}

alone() { # side command; runs it while the other side is paused
  local first=$q_port
  if [ "$1" = Quorate ]; then first=$pg_port; fi
  pause "$first" $((first + 1)) $((first + 2))
  "${@:2}"
  resume
}

create_postgres() {
  local n
  pg_port=$(free_ports 3)
  if [ "$(id -u)" = 0 ]; then chown postgres "$work"; fi
  as_postgres "$pgbin/initdb" -D "$work/p" -U quorate -A trust -N >/dev/null
  as_postgres tee -a "$work/p/postgresql.conf" >/dev/null <<S
listen_addresses = '127.0.0.1'
unix_socket_directories = '$work'
shared_buffers = ${shared_buffers:-512MB}
max_wal_size = 4GB
checkpoint_timeout = 30min
max_connections = 200
wal_level = ${wal_level:-replica}
fsync = on
synchronous_commit = on
S
  as_postgres "$pgbin/pg_ctl" -D "$work/p" -o "-p $pg_port" -l "$work/p.log" -s -w start
  for n in 1 2; do
    as_postgres "$pgbin/pg_basebackup" -D "$work/s$n" -X stream -R -C -S "slot$n" -c fast \
      -d "host=127.0.0.1 port=$pg_port user=quorate application_name=s$n"
    as_postgres "$pgbin/pg_ctl" -D "$work/s$n" -o "-p $((pg_port + n))" -l "$work/s$n.log" -s -w start
  done
  ask "$pg_port" postgres "create database quorate"
  ask "$pg_port" postgres "alter system set synchronous_standby_names = 'ANY 1 (s1, s2)'"
  ask "$pg_port" postgres "select pg_reload_conf()" >/dev/null
  echo "$pg_port" >"$work/p.port"
}

start_postgres() {
  local n=0 folder
  if [ -e "$work/p.port" ]; then
    pg_port=$(<"$work/p.port")
    for folder in p s1 s2; do
      as_postgres "$pgbin/pg_ctl" -D "$work/$folder" -o "-p $((pg_port + n++))" -l "$work/$folder.log" -s -w start
    done
  else
    create_postgres
  fi
  until [ "$(ask "$pg_port" postgres \
      "select count(*) from pg_stat_replication where sync_state = 'quorum'")" = 2 ]; do
    sleep 0.2
  done
}

start_node() { # number; of three processes
  local first=${peer_port:-$((q_port + 3))} # a script sets peer_port to put a proxy between the nodes
  local peers=1=127.0.0.1:$first,2=127.0.0.1:$((first + 1)),3=127.0.0.1:$((first + 2))
  # A script sets metrics_port to find the metrics, and the array node_options for further options.
  "$quorate" node --id "$1" --data "$q_folder/q$1" --listen "127.0.0.1:$((q_port + 2 + $1))" \
    ${metrics_port:+--http-port "$((metrics_port + $1 - 1))"} ${node_options:+"${node_options[@]}"} \
    --peers "$peers" --pg-port "$((q_port + $1 - 1))" >"$q_folder/q$1.log" 2>&1 &
  disown # one that is killed is no news
  started+=($!)
}

start_quorate() {
  mkdir -p "$q_folder"
  if [ -z "${kept:-}" ] || [ ! -e "$q_folder/q.port" ]; then free_ports 6 >"$q_folder/q.port"; fi
  q_port=$(<"$q_folder/q.port")
  # Builds and trains on first use, so that neither happens during a measurement.
  QUORATE_AOT=${QUORATE_AOT:-wait} "$quorate" --version >/dev/null
  launch_quorate
}

restart_quorate() {
  stop_quorate
  launch_quorate
}

launch_quorate() {
  local n
  if [ "$topology" = one ]; then
    "$quorate" start --data "$q_folder/q" --pg-port "$q_port" >"$q_folder/q.log" 2>&1 &
    started+=($!)
  else
    for n in 1 2 3; do start_node "$n"; done
  fi
  await_quorate
}

await_quorate() { # until the three nodes at q_port answer
  local n pid
  for n in 0 1 2; do
    until ask "$((q_port + n))" quorate "select 1" >/dev/null 2>&1; do
      for pid in "${started[@]}"; do
        kill -0 "$pid" || { cat "$q_folder"/q*.log >&2; exit 1; }
      done
      sleep 0.2
    done
  done
}
