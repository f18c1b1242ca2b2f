#!/usr/bin/env bash
# Times a migration of 500 tables, DDL with 50 and 5,000 tables present, CREATE and DROP DATABASE with 200
# databases present, and psql's \d with 1,000 tables of 50 columns. It removes what it creates. The migration comes
# first, so on a new server it meets a cold JVM.
#   bench/catalog.sh                                   each part on Quorate, then on PostgreSQL with two standbys
#   bench/catalog.sh -h 127.0.0.1 -p 5433 -U quorate   on one running server
#   PARTS=migration bench/catalog.sh ...               some of: migration growth databases describe
set -euo pipefail
connection=("$@")
declare -A ports=()
if (($# == 0)); then
  cd "$(dirname "${BASH_SOURCE[0]}")/.."
  . bench/servers.sh
  start_postgres
  start_quorate
  ports=([Quorate]=$q_port [PostgreSQL]=$pg_port)
fi

run() { psql -XqAt -v ON_ERROR_STOP=1 "${connection[@]}" -d "$1"; }

median() { sort -n | awk -v label="$1" '{ v[NR] = $1 } END { printf "%-40s %6.1f ms\n", label, v[int((NR + 1) / 2)] }'; }

# Runs each line of the input between two readings of the server's clock, and prints the milliseconds.
timed() {
  while read -r command; do
    printf '%s\n' 'SELECT clock_timestamp() AS began \gset' '\o /dev/null' "$command" '\o' \
      "SELECT 1000 * extract(epoch FROM clock_timestamp() - :'began');"
  done | run "$1"
}

# Runs the input, and prints the seconds that it took.
stopwatch() { # label database
  local TIMEFORMAT
  TIMEFORMAT="$(printf '%-40s' "$1") %1R s"
  { time run "$2" 2>&3; } 3>&2 2>&1
}

# Four statements for each table, as an ORM writes them.
migration_sql() {
  local i
  for ((i = 1; i <= 500; i++)); do
    echo "CREATE TABLE t$i (id bigserial PRIMARY KEY, code varchar(40) NOT NULL UNIQUE, name text NOT NULL,
      amount numeric(12, 2) DEFAULT 0 CHECK (amount >= 0), created timestamptz NOT NULL DEFAULT now(), parent bigint);"
    echo "CREATE INDEX t${i}_parent ON t$i (parent);"
    echo "CREATE INDEX t${i}_name ON t$i (name, created);"
    echo "ALTER TABLE t$i ADD CONSTRAINT t${i}_parent_fk FOREIGN KEY (parent) REFERENCES t$(((i + 1) / 2));"
  done
}

migration() {
  seq -f 'CREATE DATABASE catalog_%g;' 2 | run postgres
  migration_sql | stopwatch 'Migration, a commit for each statement' catalog_1
  { echo 'BEGIN;'; migration_sql; echo 'COMMIT;'; } | stopwatch 'Migration, one transaction' catalog_2
  seq -f 'DROP DATABASE catalog_%g;' 2 | run postgres
}

growth() {
  local table='(id serial PRIMARY KEY, name text UNIQUE, n int CHECK (n > 0))' have=0 want
  echo 'CREATE DATABASE catalog_1;' | run postgres
  for want in 50 5000; do
    seq -f "CREATE TABLE t%g $table;" $((have + 1)) "$want" | run catalog_1
    have=$want
    seq -f "CREATE TABLE x%g $table;" 41 | timed catalog_1 | median "CREATE TABLE, $want tables"
    seq -f 'CREATE INDEX ON x%g (n);' 41 | timed catalog_1 | median "CREATE INDEX, $want tables"
    seq -f 'ALTER TABLE x%g ADD m int;' 41 | timed catalog_1 | median "ALTER TABLE, $want tables"
    seq -f 'DROP TABLE x%g;' 41 | timed catalog_1 | median "DROP TABLE, $want tables"
  done
  echo 'DROP DATABASE catalog_1;' | run postgres
}

databases() {
  seq -f 'CREATE DATABASE catalog_%g;' 200 | run postgres
  seq -f 'CREATE DATABASE catalog_%g;' 201 221 | timed postgres | median 'CREATE DATABASE, 200 present'
  seq -f 'DROP DATABASE catalog_%g;' 201 221 | timed postgres | median 'DROP DATABASE'
  seq -f 'DROP DATABASE catalog_%g;' 200 | run postgres
}

describe() {
  local columns i
  columns=$(seq -f 'c%g int' -s ', ' 47)
  echo 'CREATE DATABASE catalog_1;' | run postgres
  {
    echo 'BEGIN;'
    seq -f "CREATE TABLE t%g (id serial PRIMARY KEY, name text UNIQUE, n int CHECK (n > 0), $columns);" 1000
    echo 'COMMIT;'
  } | run catalog_1
  seq -f '\d t%g' 1 | timed catalog_1 | median '\\d table, first in the database'
  seq -f '\d t%g' 100 | timed catalog_1 | tail -n 51 | median '\\d table, 1,000 tables'
  for ((i = 1; i <= 21; i++)); do
    echo "ALTER TABLE t$i ADD m int;" | run catalog_1
    echo "\\d t$i" | timed catalog_1
  done | median '\\d table, first after a schema change'
  seq 50 | sed 's/.*/\\d/' | timed catalog_1 | tail -n 21 | median '\\d, 1,000 tables'
  echo 'DROP DATABASE catalog_1;' | run postgres
}

measure() { # part
  local side
  if ((${#ports[@]} == 0)); then
    "$1"
    return
  fi
  for side in Quorate PostgreSQL; do
    echo "$side:"
    connection=(-h 127.0.0.1 -p "${ports[$side]}" -U quorate)
    alone "$side" "$1"
  done
}

for part in ${PARTS:-migration growth databases describe}; do
  case $part in
    migration | growth | databases | describe) measure "$part" ;;
    *) echo "unknown part: $part" >&2 && exit 2 ;;
  esac
done
