"""Measures transactions that all change, or refer to, one row. HotRowBudgetsTest counts the same workloads."""

import os
import re
import statistics
import time
from collections import defaultdict
from itertools import product
from typing import NamedTuple

from clients import pgbench_command, pgbench_totals, total
from harness import CHECKOUT, Benchmark, Options, Servers, progress, table
from processes import Failure, paused
from servers import System, run
from topologies import leaders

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

    def __init__(self, servers: Servers, system: System, workload: str, is_split: bool) -> None:
        self.system = system
        self.retries = 0
        self._commits = 0
        self._is_split = is_split
        self._schema = f"{workload}_split" if is_split else workload
        text = (FILES / f"{workload}.sql").read_text()
        self._sections = dict(re.findall(r"(?ms)^-- (schema|split|transaction|books)\n(.*?)(?:\n\n|\Z)", text))
        self._names = [f"{self._schema}.{name}" for name in re.findall(r"CREATE TABLE (\w+)", text)]
        self._script = servers.folder / f"{workload}.pgbench"
        self._script.write_text(VARIABLES + self._sections["transaction"])
        system.sql(f"create schema {self._schema}")
        self._sql(f"\\set hot_rows 1\n\\set accounts {ACCOUNTS}\n{self._sections['schema']}\n"
                  f"analyze {', '.join(self._names)};")
        if is_split:
            self._sql(self._sections["split"])

    def rate(self, port: int, clients: int, seconds: int) -> float:
        """Runs the workload through the server at a port, and returns its commits a second."""
        output = run(pgbench_command(port, clients, seconds, "-f", str(self._script)),
                     env={**os.environ, "PGOPTIONS": f"-c search_path={self._schema}"})
        commits, per_second = pgbench_totals([output])
        self._commits += commits
        self.retries += int(total([output], r"number of retries: (\d+)"))
        return per_second

    def leader(self) -> int | None:
        """Returns the node that leads all regions of the tables, if there is one."""
        regions = leaders(self.system, self._names)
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


def measure(servers: Servers, options: Options) -> str:
    progress("Loading the tables")
    postgres = {name: Tables(servers, servers.postgres, name, False) for name in options.workloads}
    # The unsplit tables come first, so that no later split falls between them.
    quorate = {(name, is_split): Tables(servers, servers.quorate, name, is_split)
               for is_split in (False, True) for name in options.workloads}

    def quorate_rate(name: str, setup: Setup, seconds: int) -> float:
        return steady_rate(quorate[name, setup.is_split], setup, options.clients, seconds)

    progress(f"Warming up for {options.warm_up_seconds} s")
    servers.delay_syncs(options.sync_delays_millis[0])
    runs = list(product(options.workloads, SETUPS))
    warm_time = time.monotonic() + options.warm_up_seconds
    while time.monotonic() < warm_time:
        quorate_rate(*runs[0], min(2, options.warm_up_seconds))
        runs.append(runs.pop(0))

    rates: Rates = defaultdict(list)
    start_time, compiler_seconds = time.monotonic(), servers.quorate.compiler_seconds()
    for number, delay in product(range(1, options.rounds + 1), options.sync_delays_millis):
        servers.delay_syncs(delay)
        for name in options.workloads:
            with paused(servers.quorate.pids):
                rate = postgres[name].rate(servers.postgres.ports[0], options.clients, options.seconds)
            rates[name, POSTGRES, delay].append(rate)
            quorate_rate(name, ONE_REGION, RECOVERY_SECONDS)
            for setup in SETUPS:
                rates[name, setup, delay].append(quorate_rate(name, setup, options.seconds))
            progress(f"Round {number}, {delay} ms, {name}: "
                     + "; ".join(f"{setup.title} {rates[name, setup, delay][-1]:.0f}" for setup in (POSTGRES, *SETUPS)))
    compiler_cores = max(0.0, servers.quorate.compiler_seconds() - compiler_seconds) / (time.monotonic() - start_time)

    for tables in (*postgres.values(), *quorate.values()):
        tables.check_books()
    retries = [sum(tables.retries for tables in side.values()) for side in (quorate, postgres)]
    note = (f"All books balance. Quorate's clients repeated {retries[0]} transactions, and PostgreSQL's {retries[1]}. "
            f"The JIT used {compiler_cores:.2f} cores during the rounds.")
    return f"{ratio_table(rates, options)}\n\n{rate_table(rates, options)}\n\n{note}"


def steady_rate(tables: Tables, setup: Setup, clients: int, seconds: int) -> float:
    """Returns the rate of a run before and after which the same node leads all the tables."""
    for _ in range(ATTEMPTS):
        deadline = time.monotonic() + GATHER_SECONDS_MAX
        while (leader := tables.leader()) is None:
            if time.monotonic() > deadline:
                raise Failure(f"the leaders do not gather on one node within {GATHER_SECONDS_MAX} s")
            time.sleep(1)
        ports = tables.system.ports
        rate = tables.rate(ports[leader % len(ports) if setup.is_remote else leader - 1], clients, seconds)
        if tables.leader() == leader:
            return rate
        progress("A leader has moved, so the run does not count")
    raise Failure(f"leaders moved in each of {ATTEMPTS} runs")


def ratio_table(rates: Rates, options: Options) -> str:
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

    delays = options.sync_delays_millis
    return table([f"{options.clients} clients on the leading node, × PostgreSQL with standbys",
                  *(f"Syncs delayed by {delay} ms" for delay in delays)],
                 ([title, *(cell(names, setup, delay) for delay in delays)]
                  for title, names, setup in cases if set(names) <= set(options.workloads)))


def rate_table(rates: Rates, options: Options) -> str:
    """Lists the median of every case, with its lowest and highest round."""

    def cell(rounds: list[float]) -> str:
        spread = f" ({min(rounds):,.0f} to {max(rounds):,.0f})" if len(rounds) > 1 else ""
        return f"{statistics.median(rounds):,.0f}{spread}"

    setups = (POSTGRES, *SETUPS)
    return table(["Commits a second", "Sync delay", *(setup.title for setup in setups)],
                 ([TITLES[name], f"{delay} ms", *(cell(rates[name, setup, delay]) for setup in setups)]
                  for delay, name in product(options.sync_delays_millis, options.workloads)))


BENCHMARK = Benchmark("transactions that compete for one row, in about ten minutes", tuple(TITLES), measure)
