"""Runs workloads of BenchBase (github.com/cmu-db/benchbase) through all nodes, in turns with PostgreSQL.

Build BenchBase with its profile `postgres`, and unpack the archive. Each workload keeps the mix of its sample
configuration, and runs at READ COMMITTED without a rate limit. The rate is BenchBase's throughput, which includes
failed transactions. At --scale 1 the workloads have the scale factors that the report lists. These are no TPC results.

Fails if Quorate raises a SQLSTATE that PostgreSQL does not raise in that workload. Answers and data are not checked.
"""

import json
import re
import statistics
import tempfile
from argparse import ArgumentTypeError
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

from harness.options import CLIENTS, ROUNDS, SCALE, SECONDS, WARM_UP, Option
from harness.processes import Failure, execute, progress
from harness.report import median_with_range, print_paragraph, print_table
from harness.run import Benchmark, Run
from harness.systems import System
from harness.tools import CLIENT_JVM, jdk

SCALE_FACTORS = {"tatp": 0.1, "smallbank": 0.05, "ycsb": 20, "epinions": 1, "voter": 1, "twitter": 20, "wikipedia": 1,
                 "seats": 0.04, "tpcc": 4}
CLIENT_WARM_UP_SECONDS = 2  # of each run, since each has a new JVM


def built_copy(text: str) -> Path:
    if not all(Path(text, name).exists() for name in ("benchbase.jar", "config/postgres")):
        raise ArgumentTypeError(f"'{text}' is no folder with benchbase.jar and config/postgres")
    return Path(text).absolute()


BENCHBASE = Option("--benchbase", built_copy, "DIR", "the folder with benchbase.jar")


def measure(run: Run) -> None:
    systems = (run.start_quorate(), run.start_postgres())
    rows: list[list[str]] = []
    ratios: list[float] = []
    own_errors: list[str] = []
    for name in run.workloads:
        progress(f"Loading {name}")
        for system in systems:
            system.sql(f"create database {name}")
            benchbase(run, system, name, "--create=true", "--load=true")
            system.sql(f"\\connect {name}\nvacuum analyze")
        rates: dict[System, list[float]] = {system: [] for system in systems}
        errors: dict[System, Counter[str]] = {system: Counter() for system in systems}
        for number in range(run[ROUNDS]):
            for system in systems:
                warm_up = run[WARM_UP] if number == 0 and system is systems[0] else 0
                with run.alone(system), tempfile.TemporaryDirectory(dir=run.folder) as results:
                    log = benchbase(run, system, name, "--execute=true", "--directory", results, warm_up_seconds=warm_up)
                    summary = json.loads(next(Path(results).glob("*.summary.json")).read_text())
                rates[system].append(summary["Throughput (requests/second)"])
                errors[system].update(re.findall(r"will not be retried\.\.\. sql state \[(\w+)]", log))
                progress(f"Round {number + 1}, {name}, {system.name}: {rates[system][-1]:.0f}")
        ours, theirs = (statistics.median(rates[system]) for system in systems)
        ratios.append(ours / theirs)
        rows.append([f"`{name}`", f"{scale_factor(run, name):g}", *(median_with_range(rates[system]) for system in systems),
                     f"{ratios[-1]:.2f}", *(failures(errors[system]) for system in systems)])
        own_errors += (f"{sqlstate} in {name}" for sqlstate in errors[systems[0]] if sqlstate not in errors[systems[1]])
    print_table([f"Transactions a second, {run[CLIENTS]} terminals", "Scale factor", "Quorate", "PostgreSQL", "× PostgreSQL",
                 "Failed in Quorate", "Failed in PostgreSQL"], rows)
    print_paragraph(f"The geometric mean is {statistics.geometric_mean(ratios):.2f}, and the lowest ratio {min(ratios):.2f}.")
    if own_errors:
        raise Failure(f"only Quorate raised {', '.join(own_errors)}, and its rates include those transactions")


def benchbase(run: Run, system: System, name: str, *arguments: str, warm_up_seconds: int = 0) -> str:
    """Runs BenchBase with the workload's sample configuration, pointed at the system, and returns its log."""
    sample = run[BENCHBASE] / f"config/postgres/sample_{name}_config.xml"
    configuration = ElementTree.parse(sample)
    for path, value in {
        "./url": f"jdbc:postgresql://{system.hosts()}/{name}?sslmode=disable&reWriteBatchedInserts=true&loadBalanceHosts=true",
        "./username": "quorate",
        "./isolation": "TRANSACTION_READ_COMMITTED",
        "./scalefactor": scale_factor(run, name),
        "./terminals": run[CLIENTS],
        "works/work/rate": "unlimited",
        "works/work/time": run[SECONDS],
        "works/work/warmup": CLIENT_WARM_UP_SECONDS + warm_up_seconds,
    }.items():
        parent_path, _, tag = path.rpartition("/")
        parent = configuration.find(parent_path)
        if parent is None:
            raise Failure(f"{sample} has no element {parent_path}")
        element = parent.find(tag)
        (ElementTree.SubElement(parent, tag) if element is None else element).text = str(value)
    file = run.folder / "benchbase.xml"
    configuration.write(file)
    return execute([jdk() / "bin/java", *CLIENT_JVM, "-jar", "benchbase.jar", "--bench", name, "--config", file, *arguments],
                   folder=run[BENCHBASE])


def scale_factor(run: Run, name: str) -> float:
    return SCALE_FACTORS[name] * run[SCALE]


def failures(by_sqlstate: Counter[str]) -> str:
    return ", ".join(f"{count} with {sqlstate}" for sqlstate, count in by_sqlstate.most_common()) or "0"


BENCHMARK = Benchmark("workloads of BenchBase, from a copy that you supply", __doc__, tuple(SCALE_FACTORS),
                      {BENCHBASE: None, WARM_UP: "60", SECONDS: "10", ROUNDS: "3", CLIENTS: "12", SCALE: "1"}, measure)
