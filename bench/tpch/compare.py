"""Asks two servers the queries of TPC-H: are the answers the same, how long does each take, and how far are
the planner's row counts from the real ones?

    compare.py QUORATE_PORT POSTGRESQL_PORT ROUNDS TIMEOUT_SECONDS WARM_UP_SECONDS QUERY...

Each port is the first of three. The resting side is paused. Quorate's first run of each query is reported beside the warm ones.

The q-error of a node of a plan is max(estimated / actual, actual / estimated), both at least 1, as in Leis et
al., "How Good Are Query Optimizers, Really?" (VLDB 2015).
"""

import collections
import json
import pathlib
import re
import statistics
import subprocess
import sys
import time

from processes import resting

HERE = pathlib.Path(__file__).parent
NO_TIMEOUT = 0


class QueryFailed(SystemExit):
    """Ends the script, unless the caller compares errors."""

    def __init__(self, port, printed, text):
        super().__init__(f"port {port}: {printed}\n{text}")
        self.first_line = printed.partition("\n")[0]


def ask(port, text, timeout):
    """What psql prints, or None if the query took longer than it may; fails if the query does."""
    done = subprocess.run(
        ["psql", "-qXAt", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", port, "-U", "quorate", "quorate"],
        input=f"set statement_timeout = '{timeout}s';\n{text}", capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return done.stdout
    if "statement timeout" in done.stderr:
        return None
    raise QueryFailed(port, done.stderr, text)


def run(port, query, timeout):
    """The answer and its milliseconds."""
    printed = ask(port, f"\\timing on\n{query}", timeout)
    if printed is None:
        return None, timeout * 1000.0
    lines = printed.splitlines()
    times = [line for line in lines if line.startswith("Time: ")]
    rows = [line for line in lines if not line.startswith("Time: ")]
    return rows, sum(float(line.split()[1]) for line in times)


def same(mine, theirs):
    """Whether rows are equal, but for zeros at the end of fractions: averages have more of them there."""
    def plain(rows):
        return [re.sub(r"(\.\d*?)0+(?=\||$)", r"\1", row) for row in rows]
    return plain(mine) == plain(theirs)


def errors(port, query, timeout):
    """The q-errors of all nodes that ran, with what they are."""
    statements = [part for part in query.split(";") if part.strip()]
    found = []
    for statement in statements:
        if not re.match(r"\s*(select|with)\b", statement):
            ask(port, statement + ";", timeout)
            continue
        printed = ask(port, f"explain (analyze, format json) {statement};", timeout)
        if printed is None:
            continue
        for entry in json.loads(printed):
            judge(entry["Plan"], found)
    return found


def judge(node, found):
    """Adds the q-errors of a node and those below. Not where rows are missing that a join further up has no use
    for: no planner was asked how many. Gives the columns by which they are, one for each such join."""
    missing = collections.Counter(node.get("Runtime Filter", []))
    for part in [] if missing else node.get("Plans", []):
        missing += judge(part, found)
    for column in list(missing):
        if re.search(rf"\b{column}\b", node.get("Hash Cond", "")):
            missing[column] -= 1
    missing = +missing
    if not missing and node.get("Actual Loops", 1) > 0:
        planned, actual = max(node["Plan Rows"], 1), max(node["Actual Rows"], 1)
        found.append((max(planned / actual, actual / planned), node["Node Type"], planned, actual))
    return missing


def warm_up(port, queries, seconds):
    """Runs all queries once, and then in turn for that long. Returns the milliseconds of the first runs."""
    first = {name: run(port, query, NO_TIMEOUT)[1] for name, query in queries.items()}
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        ask(port, "".join(queries.values()), NO_TIMEOUT)
    return first


def main():
    ports = sys.argv[1:3]
    rounds, timeout, warm_up_seconds = map(int, sys.argv[3:6])
    queries = {name: (HERE / "queries" / f"{name}.sql").read_text() for name in sys.argv[6:]}
    sides = dict(zip(("Quorate", "PostgreSQL"), ports))
    every = {side: [] for side in sides}
    with resting(int(sides["PostgreSQL"]) + n for n in range(3)):
        first = warm_up(sides["Quorate"], queries, warm_up_seconds)
    print("| Query | Quorate's first run, ms | Quorate, ms | PostgreSQL, ms | Times as fast | Largest q-error | PostgreSQL's | Answers |")
    print("|---" * 8 + "|")
    ratios, first_ratios = [], []
    for name, query in queries.items():
        times = {side: [] for side in sides}
        answers = {}
        for _ in range(rounds):
            for side, port in sides.items():
                if times[side] and answers[side] is None:
                    continue
                with resting(int(other) + n for other in ports if other != port for n in range(3)):
                    answers[side], took = run(port, query, timeout)
                times[side].append(took)
        worst = {}
        for side, port in sides.items():
            found = errors(port, query, timeout) if answers[side] is not None else []
            every[side] += found
            worst[side] = max(found, default=(float("nan"),))[0]
        middle = {side: statistics.median(taken) for side, taken in times.items()}
        ratio = middle["PostgreSQL"] / middle["Quorate"]
        if answers["PostgreSQL"] is not None:  # else the mean would grow with the timeout
            ratios.append(ratio)
            first_ratios.append(middle["PostgreSQL"] / first[name])
        if None in answers.values():
            verdict = "too late: " + ", ".join(side for side in sides if answers[side] is None)
        else:
            verdict = "equal" if same(*answers.values()) else "DIFFERENT"
        print(f"| {name} | {first[name]:,.0f} | {middle['Quorate']:,.0f} | {middle['PostgreSQL']:,.0f} | {ratio:.2f} "
              f"| {worst['Quorate']:,.1f} | {worst['PostgreSQL']:,.1f} | {verdict} |", flush=True)
    print()
    if ratios:
        print(f"Times as fast, over the {len(ratios)} queries that PostgreSQL answered: "
              f"geometric mean {statistics.geometric_mean(ratios):.2f}, lowest {min(ratios):.2f}")
        print(f"The first runs took {sum(first.values()) / 1000:.0f} s: "
              f"geometric mean {statistics.geometric_mean(first_ratios):.2f}, lowest {min(first_ratios):.2f}")
    for side, found in every.items():
        found.sort(key=lambda each: -each[0])
        sizes = sorted(each[0] for each in found)
        if sizes:
            print(f"{side}: q-error of {len(sizes)} nodes: median {statistics.median(sizes):.2f}, "
                  f"95th percentile {sizes[int(0.95 * (len(sizes) - 1))]:.1f}; largest: "
                  + ", ".join(f"{kind} {planned:,.0f} for {actual:,.0f}" for _, kind, planned, actual in found[:5]))


if __name__ == "__main__":
    main()
