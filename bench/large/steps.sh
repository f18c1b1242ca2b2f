# shellcheck shell=bash disable=SC2154 # bench/servers.sh sets the variables
# Sourced by bench/size.sh and bench/bulk.sh, after bench/servers.sh: the table of the latter, its transactions, and their clocks.

require_disk() { # bytes
  local free
  free=$(df --output=avail -B1 "$work" | tail -n 1)
  if ((free < $1)); then
    echo "this run needs $(($1 >> 20)) MiB of free disk in ${TMPDIR:-/tmp}, which has $((free >> 20)); set TMPDIR or lower ROWS" >&2
    exit 1
  fi
}

load_table() { # port table; reads the rows from standard input
  psql -qX -1 -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$1" -U quorate -d quorate \
    -c "create table $2 (id bigint primary key, account bigint not null, amount int not null, note text not null)" \
    -c "copy $2 from stdin"
}

write_transaction() { # table rows; a read, an update and an insert at random keys, into $work/transaction.sql
  cat >"$work/transaction.sql" <<S
\set read random(1, $2)
\set changed random(1, $2)
\set new random(1000000000000, 1000000000000000000)
begin;
select note from $1 where id = :read;
update $1 set amount = amount + 1 where id = :changed;
insert into $1 values (:new, :read, -1, md5(:new::text));
commit;
S
}

transact() { # port, and options of pgbench; replaces the shell
  exec "$pgbin/pgbench" -n -h 127.0.0.1 -U quorate -f "$work/transaction.sql" -p "$@" quorate >"$work/pgbench.out"
}

expect() { # port statement answer
  local found
  found=$(ask "$1" quorate "$2")
  if [ "$found" != "$3" ]; then
    echo "$2: port $1 answers $found instead of $3" >&2
    exit 1
  fi
}

node_by_leaders() { # max for the node that leads the most regions, min for the fewest
  psql -qX --csv -h 127.0.0.1 -p "$q_port" -U quorate -d quorate -c "show nodes" | python3 -c "
import csv, sys
print($1(csv.DictReader(sys.stdin), key=lambda node: int(node['leaders'] or 0))['node'])"
}

leading_port() { echo $((q_port + $(node_by_leaders max) - 1)); }

now_millis() { date +%s%3N; }

busy_millis() { # the CPU time of the whole machine
  awk -v tick="$(getconf CLK_TCK)" '$1 == "cpu" { printf "%.0f", ($2 + $3 + $4 + $7 + $8) * 1000 / tick }' /proc/stat
}

settle() { # waits until background work takes less than half a core, for at most SETTLE_SECONDS
  local before end=$((SECONDS + ${SETTLE_SECONDS:-30}))
  sync -f "$work"
  while ((SECONDS < end)); do
    before=$(busy_millis)
    sleep 1
    if (($(busy_millis) - before < 500)); then return; fi
  done
}
