#!/usr/bin/env bash
# Nearest-neighbour search by cosine distance: Quorate with three nodes, and pgvector's HNSW on PostgreSQL 18 with two
# synchronous standbys, in turn. It measures exact searches, the index build, searches, and inserts. The searches run at the
# least hnsw.ef_search that gives each side the wanted recall@10: alone, with a threshold on the distance that few rows pass,
# and beside steady inserts. It also finds the recall at default settings: after the build and, for Quorate, in an index grown
# from empty, and after half of that one's rows were replaced.
#
#   bench/vectors.sh                           100,000 generated vectors of 384 dimensions, in overlapping clusters
#   EMBEDDINGS=passages.npy bench/vectors.sh   real ones, as a NumPy matrix; the script says if it needs more rows
#   ROWS=2000 DIMENSIONS=64 QUERIES=20 RECALL=0.9 CLIENTS=2 ROUNDS=1 SECONDS_PER_RUN=1 WARM_UP_SECONDS=0 bench/vectors.sh
#   GROWTH=no bench/vectors.sh                 without the index grown from empty, which takes longest
#   MEASURE=searches bench/vectors.sh          only the build and the searches that use the index
#   INSERTS_PER_SECOND=200 bench/vectors.sh    the rate of the steady inserts, which both sides must sustain
#
# Needs Debian's python3-numpy and python3-psycopg (or PYTHON), and Maven for the build. PostgreSQL comes from PGBIN or
# tests/provide. Prints a Markdown table of medians. Each single figure goes to standard error at once.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export ROWS=${ROWS:-100000} DIMENSIONS=${DIMENSIONS:-384} QUERIES=${QUERIES:-200} RECALL=${RECALL:-0.95}
export CLIENTS=${CLIENTS:-8} ROUNDS=${ROUNDS:-3} SECONDS_PER_RUN=${SECONDS_PER_RUN:-5} WARM_UP_SECONDS=${WARM_UP_SECONDS:-20}
export MEASURE=${MEASURE:-all} INSERTS_PER_SECOND=${INSERTS_PER_SECOND:-100}
PGBIN=${PGBIN:-$(tests/provide postgres18)}
. bench/servers.sh

step() { # name [side port]
  "${PYTHON:-/usr/bin/python3}" -B bench/vectors.py "$work" "$@"
}

on_both() { # step
  alone Quorate step "$1" Quorate "$q_port"
  alone PostgreSQL step "$1" PostgreSQL "$pg_port"
}

step generate
start_postgres
start_quorate
on_both load
if [ "$MEASURE" != searches ]; then on_both exact; fi
for name in build tune; do on_both "$name"; done
for ((round = 1; round <= ROUNDS; round++)); do on_both search; done
on_both warm_beside_inserts
for ((round = 1; round <= ROUNDS; round++)); do on_both search_beside_inserts; done
if [ "$MEASURE" != searches ]; then
  on_both warm_inserts
  for ((round = 1; round <= ROUNDS; round++)); do on_both insert; done
  if [ "${GROWTH:-yes}" = yes ]; then
    for name in grow replace; do alone Quorate step "$name" Quorate "$q_port"; done
  fi
fi

echo "$ROWS vectors from ${EMBEDDINGS:-generated clusters}, $(nproc) cores, nodes in $topology process(es)"
echo
step report
