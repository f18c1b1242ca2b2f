"""Runs workloads of BenchBase (github.com/cmu-db/benchbase) through all nodes, in turns with PostgreSQL.

Build BenchBase with its profile `postgres`, and unpack the archive. Each workload keeps the mix of its sample
configuration, and runs at READ COMMITTED without a rate limit. The rate is BenchBase's throughput, which includes
failed transactions. At --scale 1 the workloads have the scale factors that the report lists. These are no TPC results.

Quorate warms up with each workload before the first round, because its three JVMs need minutes to compile.

Fails if Quorate raises a SQLSTATE that PostgreSQL does not raise in that workload. Answers and data are not checked.
"""

import json
import re
import statistics
import tempfile
from argparse import ArgumentTypeError
from collections import Counter, defaultdict
from itertools import product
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
    for name, system in product(run.workloads, systems):
        progress(f"Loading {name}, {system.name}")
        system.sql(f"create database {name}")
        benchbase(run, system, name, "--create=true", "--load=true")
        system.sql(f"\\connect {name}\nvacuum analyze")
    for name in run.workloads if run[WARM_UP] else ():
        progress(f"Warming up with {name}")
        throughput(run, systems[0], name, run[WARM_UP])

    rates: dict[tuple[str, System], list[float]] = defaultdict(list)
    errors: dict[tuple[str, System], Counter[str]] = defaultdict(Counter)
    for number, name, system in product(range(run[ROUNDS]), run.workloads, systems):
        rate, failed = throughput(run, system, name, run[SECONDS])
        rates[name, system].append(rate)
        errors[name, system].update(failed)
        progress(f"Round {number + 1}, {name}, {system.name}: {rate:.0f}")

    ratios = [statistics.median(rates[name, systems[0]]) / statistics.median(rates[name, systems[1]]) for name in run.workloads]
    rows = [[f"`{name}`", f"{scale_factor(run, name):g}", *(median_with_range(rates[name, system]) for system in systems),
             f"{ratio:.2f}", *(failures(errors[name, system]) for system in systems)] for name, ratio in zip(run.workloads, ratios)]
    print_table([f"Transactions a second, {run[CLIENTS]} terminals", "Scale factor", "Quorate", "PostgreSQL", "× PostgreSQL",
                 "Failed in Quorate", "Failed in PostgreSQL"], rows)
    print_paragraph(f"The geometric mean is {statistics.geometric_mean(ratios):.2f}, and the lowest ratio {min(ratios):.2f}.")
    if own_errors := [f"{sqlstate} in {name}" for name in run.workloads
                      for sqlstate in errors[name, systems[0]] if sqlstate not in errors[name, systems[1]]]:
        raise Failure(f"only Quorate raised {', '.join(own_errors)}, and its rates include those transactions")


def throughput(run: Run, system: System, name: str, seconds: int) -> tuple[float, list[str]]:
    """Runs a workload, and returns its rate and the SQLSTATE of each transaction that failed."""
    with run.alone(system), tempfile.TemporaryDirectory(dir=run.folder) as results:
        log = benchbase(run, system, name, "--execute=true", "--directory", results, seconds=seconds)
        summary = json.loads(next(Path(results).glob("*.summary.json")).read_text())
    return summary["Throughput (requests/second)"], re.findall(r"will not be retried\.\.\. sql state \[(\w+)]", log)


def benchbase(run: Run, system: System, name: str, *arguments: str, seconds: int = 1) -> str:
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
        "works/work/time": seconds,
        "works/work/warmup": CLIENT_WARM_UP_SECONDS,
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
