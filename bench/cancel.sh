#!/usr/bin/env bash
# How long does a cancel take, of joins, sorts, changes of a million rows and of waits, at any moment of their run?
# And how long do it and a read by key take beside six large queries?
#
#   bench/cancel.sh                  18 statements, 20 cancels each
#   bench/cancel.sh sort waiting     those with one of these words in their names
#
# Needs psql, python3, and Maven for the build. Prints two Markdown tables.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. bench/servers.sh

start_quorate
psql -qX -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$q_port" -U quorate -d quorate <<'P'
create table customer (id int primary key, region int);
create table product (id int primary key, cat int);
create table fact (id int primary key, cust int, prod int, grp int, qty int, price int, ts int);
insert into customer select i, i % 50 from generate_series(0, 9999) i;
insert into product select i, i % 20 from generate_series(0, 999) i;
insert into fact
  select i, i * 7919 % 10000, i * 1047 % 1000, i % 100, i % 10 + 1, i * 31 % 1000, i * 48271 % 1000003
  from generate_series(1::bigint, 1000000) i;
analyze;
P
python3 bench/beside.py "$q_port" 6 20
python3 bench/cancel.py "$q_port" "${TIMES:-20}" "$@"
