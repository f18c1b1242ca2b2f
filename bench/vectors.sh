#!/usr/bin/env bash
# Nearest-neighbour search by cosine distance: Quorate with three nodes, and pgvector's HNSW on PostgreSQL 18 with two
# synchronous standbys, in turn. It measures exact searches, the index build, searches at the least hnsw.ef_search that gives
# each side the wanted recall@10, and inserts. It also finds the recall at default settings: after the build and, for Quorate,
# in an index grown from empty, and after half of that one's rows were replaced.
#
#   bench/vectors.sh                           100,000 generated vectors of 384 dimensions, in overlapping clusters
#   EMBEDDINGS=passages.npy bench/vectors.sh   real ones: a NumPy matrix of at least 1.5 * ROWS + QUERIES rows
#   ROWS=2000 DIMENSIONS=64 QUERIES=20 RECALL=0.9 CLIENTS=2 ROUNDS=1 SECONDS_PER_RUN=1 WARM_UP_SECONDS=0 bench/vectors.sh
#   GROWTH=no bench/vectors.sh                 without the index grown from empty, which takes longest
#
# Needs Debian's python3-numpy and python3-psycopg (or PYTHON), and Maven for the build. PostgreSQL comes from PGBIN or
# tests/provide. Prints a Markdown table of medians. Each single figure goes to standard error at once.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "${BASH_SOURCE[0]}")/.."

export ROWS=${ROWS:-100000} DIMENSIONS=${DIMENSIONS:-384} QUERIES=${QUERIES:-200} RECALL=${RECALL:-0.95}
export CLIENTS=${CLIENTS:-8} ROUNDS=${ROUNDS:-3} SECONDS_PER_RUN=${SECONDS_PER_RUN:-5} WARM_UP_SECONDS=${WARM_UP_SECONDS:-20}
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
for name in load exact build tune; do on_both "$name"; done
for ((round = 1; round <= ROUNDS; round++)); do on_both search; done
on_both warm_inserts
for ((round = 1; round <= ROUNDS; round++)); do on_both insert; done
if [ "${GROWTH:-yes}" = yes ]; then
  for name in grow replace; do alone Quorate step "$name" Quorate "$q_port"; done
fi

echo "$ROWS vectors from ${EMBEDDINGS:-generated clusters}, $(nproc) cores, nodes in $topology process(es)"
echo
step report
