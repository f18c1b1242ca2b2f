#!/usr/bin/env bash
# Times CREATE and DROP DATABASE with 200 databases present, and psql's \d with 1,000 tables of 50
# columns. It needs a running server, Quorate or PostgreSQL, and removes what it creates.
#   bench/catalog.sh -h 127.0.0.1 -p 5433 -U quorate
set -euo pipefail
connection=("$@")

run() { psql -XqAt -v ON_ERROR_STOP=1 "${connection[@]}" -d "$1"; }

median() { sort -n | awk -v label="$1" '{ v[NR] = $1 } END { printf "%-40s %6.1f ms\n", label, v[int((NR + 1) / 2)] }'; }

# Runs each line of the input between two readings of the server's clock, and prints the milliseconds.
timed() {
  while read -r command; do
    printf '%s\n' 'SELECT clock_timestamp() AS began \gset' '\o /dev/null' "$command" '\o' \
      "SELECT 1000 * extract(epoch FROM clock_timestamp() - :'began');"
  done | run "$1"
}

seq -f 'CREATE DATABASE catalog_%g;' 200 | run postgres
seq -f 'CREATE DATABASE catalog_%g;' 201 221 | timed postgres | median 'CREATE DATABASE, 200 present'
seq -f 'DROP DATABASE catalog_%g;' 201 221 | timed postgres | median 'DROP DATABASE'

columns=$(seq -f 'c%g int' -s ', ' 47)
{
  echo 'BEGIN;'
  seq -f "CREATE TABLE t%g (id serial PRIMARY KEY, name text UNIQUE, n int CHECK (n > 0), $columns);" 1000
  echo 'COMMIT;'
} | run catalog_1
seq -f '\d t%g' 1 | timed catalog_1 | median '\\d table, first after a schema change'
seq -f '\d t%g' 100 | timed catalog_1 | tail -n 51 | median '\\d table, 1,000 tables'
seq 50 | sed 's/.*/\\d/' | timed catalog_1 | tail -n 21 | median '\\d, 1,000 tables'

seq -f 'DROP DATABASE catalog_%g;' 200 | run postgres
