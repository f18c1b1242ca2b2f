"""Times queries that are derived from TPC-H or TPC-DS, and compares their answers. These are no TPC results.

The tables have only their primary keys, and do not change. One client connects to the first of three nodes. In a round,
each system runs all queries once while the other is paused. Quorate's warm-up is whole rounds until its time is over,
and PostgreSQL's is one. A system does not repeat a query that has timed out there, and the mean leaves out those of
PostgreSQL, since it would grow with the timeout.

Fails if the answers differ, or if Quorate times out where PostgreSQL does not. Scale 1 has 9 million rows in TPC-H, and
19 million in TPC-DS. The generated rows are kept in target/bench. Needs Maven.
"""

import re
import statistics
import subprocess
import time
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from harness.options import (
    ROUNDS,
    SCALE,
    WARM_UP,
    Option,
    at_least,
    existing_path,
)
from harness.processes import CHECKOUT, Failure, execute, progress
from harness.report import print_paragraph, print_table
from harness.run import Benchmark, Run
from harness.systems import System, psql_command
from harness.tools import cached, java_command, libraries

TIMEOUT = Option("--timeout", at_least(1), "SECONDS", "the time after which a query is cancelled")
QUERIES = Option("--queries", existing_path, "DIR",
                 "a clone of github.com/apache/datafusion-benchmarks, which has the TPC's queries under its Fair Use Policy")
QUERIES_COMMIT = "94413643df7e1746b03286d01ad59c0e00aff10b"
TPCH = CHECKOUT / "bench/tpch"
TPCH_SCALE_MIN = 0.01
SLOW_MILLIS = 100  # below it, a ratio says little about the query


class Answer(NamedTuple):
    rows: list[str] | None  # None after a timeout
    millis: float


def measure_tpch(run: Run) -> None:
    if run[SCALE] < TPCH_SCALE_MIN:
        raise Failure(f"below scale {TPCH_SCALE_MIN}, the generator of TPC-H repeats keys")
    queries = {name: (TPCH / f"queries/{name:0>2}.sql").read_text() for name in run.workloads}
    rows = generated(TPCH / "TpchFiles.java", run[SCALE])
    copies = "".join(f"\\copy {file.name} from {file.name} delimiter '|'\n" for file in sorted(rows.iterdir()))
    # One transaction, which makes each COPY a bulk load.
    race(run, rows, f"begin;\n{(TPCH / 'schema.sql').read_text()}{copies}commit;", queries)


def measure_tpcds(run: Run) -> None:
    queries = {}
    for number in run.workloads:
        text = execute(["git", "-C", run[QUERIES], "show", f"{QUERIES_COMMIT}:tpcds/queries/q{number}.sql"])
        parts = [part for part in re.sub(r"--.*", "", text).split(";") if part.strip()]  # four queries have two
        for letter, part in zip("ab", parts):
            queries[number + (letter if len(parts) > 1 else "")] = in_dialect(part) + ";"
    rows = generated(CHECKOUT / "bench/tpcds/TpcdsFiles.java", run[SCALE])
    race(run, rows, (rows / "load.sql").read_text(), queries)


def in_dialect(query: str) -> str:
    """Rewrites a query of TPC-DS for PostgreSQL."""
    query = re.sub(r"([-+])\s*(\d+) days", r"\1 \2", query)
    # In query 77, a NULL id and the total of its channel would tie.
    query = re.sub(r"order by channel\s*,id\b", r"\g<0>, sales", query)
    # An expression in ORDER BY cannot name an output column.
    level = re.search(r"(grouping\(\w+\)\s*\+\s*grouping\(\w+\)) as lochierarchy", query)
    return query.replace("when lochierarchy", f"when {level[1]}") if level else query


def generated(source: Path, scale: float) -> Path:
    """Returns the folder with the files that a generator writes."""
    return cached(f"{source.parent.name}-{scale:g}", [source], lambda folder: execute(
        [*java_command([source], libraries(), jvm=[]), source.stem, folder, str(scale)]))


def race(run: Run, rows: Path, load_script: str, queries: dict[str, str]) -> None:
    postgres, quorate = run.start_postgres(), run.start_quorate()
    systems = (quorate, postgres)
    for system in systems:
        start = time.monotonic()
        execute(psql_command(system.ports[0]), f"{load_script}\nanalyze;", folder=rows)
        progress(f"{system.name} loaded and analysed the tables in {time.monotonic() - start:.0f} s")
    postgres.sql("vacuum; checkpoint")  # or both would run in the background of its rounds

    latest: dict[tuple[System, str], Answer] = {}

    def ask_all(system: System) -> None:
        for name, query in queries.items():
            if (system, name) not in latest or latest[system, name].rows is not None:
                latest[system, name] = ask(system, query, run[TIMEOUT])
                progress(f"{system.name}, query {name}: {latest[system, name].millis:,.0f} ms")

    if run[WARM_UP]:
        with run.alone(postgres):
            ask_all(postgres)
        with run.alone(quorate):
            warm_time = time.monotonic() + run[WARM_UP]
            while time.monotonic() < warm_time:
                ask_all(quorate)

    millis: dict[tuple[System, str], list[float]] = defaultdict(list)
    different: set[str] = set()
    for _ in range(run[ROUNDS]):
        for system in systems:
            with run.alone(system):
                ask_all(system)
        for key, answer in latest.items():
            millis[key].append(answer.millis)
        different.update(name for name in queries if differ(latest[quorate, name], latest[postgres, name]))

    late = {key for key, answer in latest.items() if answer.rows is None}
    times = {name: [statistics.median(millis[system, name]) for system in systems] for name in queries}
    print_table(["Query", "Quorate, ms", "PostgreSQL, ms", "× PostgreSQL", "Timed out on"],
                ([name, f"{ours:,.0f}", f"{theirs:,.0f}", f"{theirs / ours:.2f}",
                  ", ".join(system.name for system in systems if (system, name) in late)]
                 for name, (ours, theirs) in times.items()))
    answered = {name: pair for name, pair in times.items() if (postgres, name) not in late}
    print_summary(answered)
    if different:
        raise Failure(f"the answers differ for the queries {', '.join(sorted(different))}")
    if missed := [name for name in answered if (quorate, name) in late]:
        raise Failure(f"only Quorate timed out for the queries {', '.join(missed)}, so the mean is too high")


def print_summary(times: dict[str, list[float]]) -> None:
    ratios = {name: theirs / ours for name, (ours, theirs) in times.items()}
    if ratios:
        print_paragraph(f"Over the {len(ratios)} queries that PostgreSQL answered, the geometric mean is "
                        f"{statistics.geometric_mean(ratios.values()):.2f}.")
    if slow := [name for name in ratios if max(times[name]) > SLOW_MILLIS]:
        name = min(slow, key=ratios.__getitem__)
        print_paragraph(f"Of those that take either side over {SLOW_MILLIS} ms, query {name} has the lowest ratio, {ratios[name]:.2f}.")


def ask(system: System, query: str, timeout_seconds: int) -> Answer:
    """Runs a query. A division by zero counts as its answer, because small scales cause some."""
    done = subprocess.run(psql_command(system.ports[0], "-At"), text=True, capture_output=True, check=False,
                          input=f"set statement_timeout = '{timeout_seconds}s';\n\\timing on\n{query}")
    if "statement timeout" in done.stderr:
        return Answer(None, timeout_seconds * 1000.0)
    if done.returncode != 0 and "division by zero" not in done.stderr:
        raise Failure(f"{system.name}: {done.stderr}{query}")
    lines = done.stdout.splitlines()
    return Answer([line for line in lines if not line.startswith("Time: ")] if done.returncode == 0 else ["division by zero"],
                  sum(float(line.split()[1].replace(",", ".")) for line in lines if line.startswith("Time: ")))


def differ(ours: Answer, theirs: Answer) -> bool:
    """Compares the rows and their order, but not the zeros at the end of a fraction."""

    def plain(rows: list[str]) -> list[str]:
        return [re.sub(r"(\.\d*?)0+(?=\||$)", r"\1", row) for row in rows]

    return ours.rows is not None and theirs.rows is not None and plain(ours.rows) != plain(theirs.rows)


DEFAULTS = {WARM_UP: "60", ROUNDS: "3", SCALE: "0.1", TIMEOUT: "10"}
TPCH_BENCHMARK = Benchmark("the 22 queries derived from TPC-H", __doc__, [str(n + 1) for n in range(22)], {**DEFAULTS}, measure_tpch)
TPCDS_BENCHMARK = Benchmark("the 99 queries derived from TPC-DS", __doc__, [str(n + 1) for n in range(99)],
                            {**DEFAULTS, QUERIES: None}, measure_tpcds)
