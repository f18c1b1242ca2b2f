# The part `large` of application.sh, which sources this file: scans of pgbench's accounts after updates all over them.

large_query="select bid, count(*), sum(abalance) from pgbench_accounts group by bid order by bid"

on_side() { # side program arguments
  local ports=$NODE_PORTS
  if [ "$1" = PostgreSQL ]; then ports=$PG_PORTS; elif [ -n "${leading_port:-}" ]; then ports=$leading_port; fi
  PGHOST=127.0.0.1 PGPORT=${ports%% *} PGUSER=quorate PGDATABASE=${DATABASE:-quorate} "$pgbin/$2" "${@:3}"
}

large_sql() { on_side "$1" psql -qXAt -v ON_ERROR_STOP=1 "${@:2}"; }

load_large() {
  local side
  for side in Quorate ${PG_PORTS:+PostgreSQL}; do on_side "$side" pgbench -i -q -s "$((rows / 100000))" >&2; done
}

follow_leader() {
  local ports node
  read -ra ports <<<"$NODE_PORTS"
  node=$(large_sql Quorate -c "show regions from table pgbench_accounts" |
    awk -F '|' '$4 && ++led[$4] > most { most++; node = $4 } END { print node }')
  leading_port=${ports[node - 1]:-${ports[0]}}
}

update_large() { # side round; one row in a thousand, a hundred to a statement
  seq "$((1 + $2 * 377 % 1000))" 1000 "$rows" | xargs -n 100 | tr ' ' , |
    sed 's/.*/update pgbench_accounts set abalance = abalance + aid % 97 + 1 where aid in (&);/' | large_sql "$1"
}

# These two print milliseconds, and leave the answer in $work/answer.SIDE.
time_group() {
  LC_ALL=C large_sql "$1" -o "$work/answer.$1" -c '\timing on' -c "$large_query" | awk '{ print $2 }'
}

time_dump() {
  local start=${EPOCHREALTIME/[.,]/}
  on_side "$1" pg_dump -t pgbench_accounts --no-sync -f "$work/dump"
  echo "$(((${EPOCHREALTIME/[.,]/} - start) / 1000))"
  # The two dump in different orders, so the rows' checksums are summed.
  python3 -c 'import sys, zlib; print(sum(zlib.crc32(line) for line in sys.stdin.buffer if line[:1].isdigit()))' \
    <"$work/dump" >"$work/answer.$1"
  rm "$work/dump"
}

# Round 0 is the very first GROUP BY, which finds the column cache empty if the table was just loaded.
measure_large() {
  local round measure side measures=cold
  for ((round = 0; round <= rounds; round++)); do
    for measure in $measures; do
      for side in Quorate ${PG_PORTS:+PostgreSQL}; do
        # shellcheck disable=SC2086 # a word for each port
        if [ "$side" = Quorate ]; then follow_leader; pause ${PG_PORTS:-}; else pause $NODE_PORTS; fi
        case $measure in
          cold | first) update_large "$side" "$round"; time_group "$side" ;;
          again) time_group "$side" ;;
          dump) time_dump "$side" ;;
        esac >>"$work/$measure.$side"
        resume
        echo "Round $round, $measure, $side: $(tail -n 1 "$work/$measure.$side") ms" >&2
      done
      if [ -n "${PG_PORTS:-}" ] && ! diff "$work/answer.PostgreSQL" "$work/answer.Quorate" >&2; then
        echo "application.sh: the answers differ in round $round, $measure" >&2
        exit 1
      fi
    done
    measures="first again dump"
  done
  python3 - "$work" "$rows" <<'P'
import sys
from pathlib import Path
from statistics import median
print(f"## {int(sys.argv[2]):,} rows\n\n| Median ms | PostgreSQL | Quorate | Ratio: median (lowest) |\n|---|---|---|---|")
titles = {
    "cold": "Very first GROUP BY, after updates (one run)",
    "first": "First GROUP BY after further updates",
    "again": "The same again",
    "dump": "`pg_dump`",
}
for measure, title in titles.items():
    files = (Path(sys.argv[1], f"{measure}.{side}") for side in ("PostgreSQL", "Quorate"))
    theirs, ours = ([float(time) for time in file.read_text().split()] if file.exists() else [] for file in files)
    ratios = [other / mine for other, mine in zip(theirs, ours)]
    other, ratio = (f"{median(theirs):,.0f}", f"{median(ratios):.2f} ({min(ratios):.2f})") if theirs else ("–", "–")
    print(f"| {title} | {other} | {median(ours):,.0f} | {ratio} |")
P
}
