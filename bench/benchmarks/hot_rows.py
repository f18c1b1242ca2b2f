"""Measures transactions that all change, or refer to, one row, while each sync of both systems is delayed.

The delay stands for a commit across zones. Clients of pgbench repeat one transaction at READ COMMITTED, and each
statement is a round trip. The workloads are the files in tests/sim/src/test/resources/hot-rows, which HotRowBudgetsTest
counts too.

Quorate has each workload's tables twice: in one region, and split so that the rows of a transaction lie in different
regions. One node leads all of them, and the clients connect first to that node and then to another. Quorate is paused
while PostgreSQL runs, but PostgreSQL is never paused.

Fails if a commit takes less than the delay, or if the books disagree with the commits that the clients counted. Takes
about ten minutes, and needs a C compiler.
"""

import re
import statistics
import time
from collections import defaultdict
from itertools import product
from pathlib import Path
from typing import NamedTuple

from harness.clients import pgbench
from harness.options import CLIENTS, ROUNDS, SECONDS, WARM_UP, Option, at_least, list_of
from harness.processes import (
    CHECKOUT,
    Failure,
    compiler_seconds,
    paused,
    progress,
    wait_until,
)
from harness.report import median_with_range, print_paragraph, print_table
from harness.run import Benchmark, Run
from harness.systems import Quorate, System
from harness.tools import preload

SYNC_DELAYS = Option("--sync-delays", list_of(at_least(0)), "MS,MS", "milliseconds that each sync takes longer")
SLOW_SYNC = CHECKOUT / "tests/cluster/src/test/resources/slow-sync.c"
FILES = CHECKOUT / "tests/sim/src/test/resources/hot-rows"
TITLES = {
    "counter": "A counter",
    "merchant": "A merchant's account",
    "tpcb": "TPC-B with one branch",
    "sale": "A sale",
    "children": "Children of one parent",
}
ACCOUNTS = 100_000
VARIABLES = f"""\\set hot 1
\\set part random(1, 10)
\\set account random(1001, {1000 + ACCOUNTS})
\\set amount random(1, 100)
"""
RECOVERY_SECONDS = 1
ATTEMPTS = 3  # of a run during which a leader moves
GATHER_SECONDS_MAX = 60


class Setup(NamedTuple):
    """Where a workload's tables and clients are."""

    title: str
    is_split: bool = False
    is_remote: bool = False


POSTGRES = Setup("PostgreSQL")
ONE_REGION = Setup("One region")
SPLIT = Setup("Several regions", is_split=True)
REMOTE = Setup("One region, through another node", is_remote=True)
SETUPS = (ONE_REGION, SPLIT, REMOTE, Setup("Several regions, through another node", is_split=True, is_remote=True))

# The rates of the rounds, by workload, setup and sync delay.
Rates = dict[tuple[str, Setup, int], list[float]]


class Tables:
    """One copy of a workload's tables, in a schema of its own, and the count of its commits."""

    def __init__(self, run: Run, system: System, workload: str, is_split: bool) -> None:
        self.system = system
        self.retries = 0
        self._commits = 0
        self._is_split = is_split
        self._schema = f"{workload}_split" if is_split else workload
        text = (FILES / f"{workload}.sql").read_text()
        self._sections = dict(re.findall(r"(?ms)^-- (schema|split|transaction|books)\n(.*?)(?:\n\n|\Z)", text))
        self._names = [f"{self._schema}.{name}" for name in re.findall(r"CREATE TABLE (\w+)", text)]
        self._script = run.write(f"{workload}.pgbench", VARIABLES + self._sections["transaction"])
        system.sql(f"create schema {self._schema}")
        self._sql(f"\\set hot_rows 1\n\\set accounts {ACCOUNTS}\n{self._sections['schema']}\n"
                  f"analyze {', '.join(self._names)};")
        if is_split:
            self._sql(self._sections["split"])

    def rate(self, port: int, clients: int, seconds: int) -> float:
        """Runs the workload through the server at a port, and returns its commits a second."""
        sample = pgbench([(port, clients)], seconds, "-f", str(self._script),
                         environment={"PGOPTIONS": f"-c search_path={self._schema}"})
        self._commits += sample.transactions
        self.retries += sample.retries
        return sample.per_second

    def leader(self) -> int | None:
        """Returns the node that leads all regions of the tables, if there is one."""
        assert isinstance(self.system, Quorate)
        regions = self.system.leaders(self._names)
        if len(regions) > 1:
            return None
        if (regions.total() > 1) != self._is_split:
            raise Failure(f"the tables of {self._schema} lie in {regions.total()} regions")
        return next(iter(regions))

    def check_books(self) -> None:
        for query in self._sections["books"].splitlines():
            if self._sql(f"\\set commits {self._commits}\n{query}") != "t":
                raise Failure(f"after {self._commits} commits in {self._schema}, {self.system.name} denies: {query}")

    def _sql(self, script: str) -> str:
        return self.system.sql(f"set search_path = {self._schema};\n{script}")


def measure(run: Run) -> None:
    delay_file = run.folder / "sync-delay"
    environment = {**preload(SLOW_SYNC, run.folder), "SYNC_DELAY_FILE": str(delay_file)}
    peer, cluster = run.start_postgres(environment=environment), run.start_quorate(environment=environment)
    progress("Loading the tables")
    postgres = {name: Tables(run, peer, name, False) for name in run.workloads}
    # The unsplit tables come first, so that no later split falls between them.
    quorate = {(name, is_split): Tables(run, cluster, name, is_split)
               for is_split in (False, True) for name in run.workloads}

    def quorate_rate(name: str, setup: Setup, seconds: int) -> float:
        return steady_rate(quorate[name, setup.is_split], setup, run[CLIENTS], seconds)

    progress(f"Warming up for {run[WARM_UP]} s")
    delay_syncs(delay_file, run[SYNC_DELAYS][0], cluster, peer)
    runs = list(product(run.workloads, SETUPS))
    warm_time = time.monotonic() + run[WARM_UP]
    while time.monotonic() < warm_time:
        quorate_rate(*runs[0], min(2, run[WARM_UP]))
        runs.append(runs.pop(0))

    rates: Rates = defaultdict(list)
    start_time, compiled = time.monotonic(), compiler_seconds(cluster.pids)
    for number, delay in product(range(1, run[ROUNDS] + 1), run[SYNC_DELAYS]):
        delay_syncs(delay_file, delay, cluster, peer)
        for name in run.workloads:
            with paused(cluster.pids):
                rate = postgres[name].rate(peer.ports[0], run[CLIENTS], run[SECONDS])
            rates[name, POSTGRES, delay].append(rate)
            quorate_rate(name, ONE_REGION, RECOVERY_SECONDS)
            for setup in SETUPS:
                rates[name, setup, delay].append(quorate_rate(name, setup, run[SECONDS]))
            progress(f"Round {number}, {delay} ms, {name}: "
                     + "; ".join(f"{setup.title} {rates[name, setup, delay][-1]:.0f}" for setup in (POSTGRES, *SETUPS)))
    compiler_cores = max(0.0, compiler_seconds(cluster.pids) - compiled) / (time.monotonic() - start_time)

    for tables in (*postgres.values(), *quorate.values()):
        tables.check_books()
    retries = [sum(tables.retries for tables in side.values()) for side in (quorate, postgres)]
    print_ratios(rates, run)
    print_rates(rates, run)
    print_paragraph(f"All books balance. Quorate's clients repeated {retries[0]} transactions, and PostgreSQL's {retries[1]}. "
                    f"The JIT used {compiler_cores:.2f} cores during the rounds; above 0.15, Quorate's rates are still rising.")


def delay_syncs(file: Path, millis: int, *systems: System) -> None:
    """Adds this time to each later sync, and fails unless the commits of the systems then take that long."""
    staged = file.with_suffix(".new")
    staged.write_text(str(millis))
    staged.replace(file)
    for system in systems:
        output = system.sql("create table if not exists sync_probe (n int);\n\\timing on\n"
                            + "insert into sync_probe values (1);\n" * 5)
        fastest = min(float(time.replace(",", ".")) for time in re.findall(r"Time: ([\d.,]+) ms", output))
        if fastest < millis:
            raise Failure(f"{system.name} commits in {fastest} ms, so its syncs are not delayed by {millis} ms")


def steady_rate(tables: Tables, setup: Setup, clients: int, seconds: int) -> float:
    """Returns the rate of a run before and after which the same node leads all the tables."""
    for _ in range(ATTEMPTS):
        wait_until("the leaders gather on one node", tables.leader, GATHER_SECONDS_MAX, pause_seconds=1)
        if (leader := tables.leader()) is None:
            continue
        ports = tables.system.ports
        rate = tables.rate(ports[leader % len(ports) if setup.is_remote else leader - 1], clients, seconds)
        if tables.leader() == leader:
            return rate
        progress("A leader has moved, so the run does not count")
    raise Failure(f"leaders moved in each of {ATTEMPTS} runs")


def print_ratios(rates: Rates, run: Run) -> None:
    """Lists the main cases, each as the geometric mean of its workloads' ratios to PostgreSQL."""
    cases = [(title, [name], ONE_REGION) for name, title in TITLES.items()]
    cases.append(("The geometric mean of all five", list(TITLES), ONE_REGION))
    cases += [(f"{TITLES[name]}, over several regions", [name], SPLIT) for name in ("merchant", "tpcb")]
    cases.append(("A counter through another node", ["counter"], REMOTE))

    def cell(names: list[str], setup: Setup, delay: int) -> str:
        ratio = statistics.geometric_mean(
            statistics.median(rates[name, setup, delay]) / statistics.median(rates[name, POSTGRES, delay])
            for name in names)
        return f"{ratio:.2f}" if ratio < 1 else f"{ratio:.1f}"

    delays = run[SYNC_DELAYS]
    print_table([f"{run[CLIENTS]} clients on the leading node, × PostgreSQL with standbys",
                  *(f"Syncs delayed by {delay} ms" for delay in delays)],
                 ([title, *(cell(names, setup, delay) for delay in delays)]
                  for title, names, setup in cases if set(names) <= set(run.workloads)))


def print_rates(rates: Rates, run: Run) -> None:
    """Lists the median of every case, with its lowest and highest round."""
    setups = (POSTGRES, *SETUPS)
    print_table(["Commits a second", "Sync delay", *(setup.title for setup in setups)],
                 ([TITLES[name], f"{delay} ms", *(median_with_range(rates[name, setup, delay]) for setup in setups)]
                  for delay, name in product(run[SYNC_DELAYS], run.workloads)))


BENCHMARK = Benchmark("transactions that compete for one row", __doc__, tuple(TITLES),
                      {WARM_UP: "120", SECONDS: "3", ROUNDS: "2", CLIENTS: "32", SYNC_DELAYS: "2,10"}, measure)
