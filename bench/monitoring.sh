#!/usr/bin/env bash
# What an open console and a Prometheus scraper cost: point reads by pgbench, in rounds with and without them.
#
#   bench/monitoring.sh                    about 55 seconds
#   ROUNDS=20 bench/monitoring.sh          for a figure that is good to a percent
#   BASELINE=../other bench/monitoring.sh  also against another checkout, such as one without statement statistics
#
# The watcher is stricter than real use: each second it scrapes /metrics and loads the next console page.
# Needs pgbench, psql and python3. Prints a Markdown table.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
source bench/servers.sh

load_rows() { # port
  ask "$1" quorate "create table kv (id int primary key, v text);
    insert into kv select i, 'value' from generate_series(1, 10000) i"
}

start_quorate
load_rows "$q_port"
until console=$(grep -ho 'http://[0-9.:]*' "$work"/q*.log | sed -n 1p) && [ -n "$console" ]; do sleep 0.2; done

baseline_port=
if [ -n "${BASELINE:-}" ]; then
  baseline_port=$(free_ports 3)
  "$BASELINE/quorate" start --data "$work/baseline" --pg-port "$baseline_port" >"$work/baseline.log" 2>&1 &
  started+=($!)
  until ask "$baseline_port" quorate "select 1" >/dev/null 2>&1; do
    kill -0 "${started[-1]}" || { cat "$work/baseline.log" >&2; exit 1; }
    sleep 0.2
  done
  load_rows "$baseline_port"
fi

printf '%s\n' '\set id random(1, 10000)' 'select v from kv where id = :id' >"$work/read.sql"
python3 - "$pgbin/pgbench" "$work/read.sql" "$console" "${ROUNDS:-8}" "$q_port" "$baseline_port" <<'P'
import itertools, re, statistics, subprocess, sys, threading, urllib.request
pgbench, script, console, rounds, port, baseline = sys.argv[1:]
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
pages = itertools.cycle([["overview?seconds=3"], ["overview", "regions"], ["statements"], ["transactions"]])
failures = []

def watch(done, pause):
    try:
        while True:
            for path in ["metrics", *("api/" + call for call in next(pages))]:
                direct.open(urllib.request.Request(f"{console}/{path}", headers={"Accept-Encoding": "gzip"})).read()
            if done.wait(pause):
                return
    except OSError as failure:
        failures.append(failure)

def throughput(port, seconds, pause=None):
    done = threading.Event()
    if pause:
        threading.Thread(target=watch, args=(done, pause)).start()
    try:
        out = subprocess.check_output([pgbench, "-n", "-h", "127.0.0.1", "-p", port, "-U", "quorate", "-c", "8",
                                       "-T", str(seconds), "-f", script, "quorate"], text=True)
    finally:
        done.set()
    if failures:
        raise failures[0]
    return float(re.search(r"tps = ([\d.]+)", out)[1])

kinds = {"Unwatched": (port, 2), "Console and scraper": (port, 2, 1)}
throughput(port, 15, 0.02)  # The JIT compiles both paths.
if baseline:
    throughput(baseline, 15)
    kinds = {"Baseline": (baseline, 2), **kinds}
results = {name: [] for name in kinds}
for number in range(int(rounds)):
    for name in list(kinds)[::1 if number % 2 else -1]:
        results[name].append(throughput(*kinds[name]))

first = next(iter(results.values()))
print("| | Reads/s, median | Ratio to the first row, median (range) |\n|---|---|---|")
for name, rates in results.items():
    ratios = [rate / base for rate, base in zip(rates, first)]
    print(f"| {name} | {statistics.median(rates):,.0f} "
          f"| {statistics.median(ratios):.3f} ({min(ratios):.2f} to {max(ratios):.2f}) |")
P
