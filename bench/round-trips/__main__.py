"""The steps of bench/round-trips.sh, which starts and stops the nodes. Each port is the first of three.

    validate | measure SQL_PORT LISTEN_PORT PROXY_PORT

Exits with 1 if a budget is missed, and with 2 if it could not measure.
"""

import os
import subprocess
import sys
import time
from bisect import insort
from contextlib import ExitStack
from itertools import product
from pathlib import Path
from typing import NamedTuple

import psycopg
from psycopg.rows import dict_row

import shop
from proxy import HOST, DelayingProxy

HERE = Path(__file__).parent
BUDGETS_FILE = HERE.parent.parent / "tests/sim/src/test/resources/round-trips.txt"
NODES = (1, 2, 3)
ALL_PLACEMENTS = ["near", "far", "scattered"]  # in the order of the budgets' columns; a split is not undone
ALL_DRIVERS = ["jdbc", "jdbc-short", "jdbc-long", "jdbc-simple", "psycopg", "psycopg-int", "psycopg-long", "psycopg-pipeline"]
WARM_UP_RUNS = 6  # Both drivers name a statement by its sixth run.
FAST_LINK_SECONDS = 0.002
START_SECONDS = 180


class Failure(Exception):
    pass


def chosen(variable: str, known: list[str]) -> list[str]:
    words = os.environ.get(variable, "").split() or known
    if not set(words) <= set(known):
        raise Failure(f"{variable} lists some of: {' '.join(known)}")
    return [word for word in known if word in words]


def positive(variable: str, default: int) -> int:
    text = os.environ.get(variable) or str(default)
    if not text.isdecimal() or int(text) == 0:
        raise Failure(f"{variable} is a positive integer, not {text}")
    return int(text)


def read_budgets() -> dict[str, dict[str, int]]:
    """By operation and placement."""
    budgets = {}
    for line in BUDGETS_FILE.read_text().splitlines():
        if line and not line.startswith("#"):
            name, *fields = line.split()
            if len(fields) > len(ALL_PLACEMENTS):  # Far and scattered also have the count reached, and a verdict.
                fields = [fields[0], fields[2], fields[5]]
            budgets[name] = dict(zip(ALL_PLACEMENTS, map(int, fields), strict=True))
    if strays := budgets.keys() ^ shop.OPERATIONS.keys():
        raise Failure(f"only one of shop.py and {BUDGETS_FILE.name} has {', '.join(sorted(strays))}")
    return budgets


class Settings:
    def __init__(self) -> None:
        self.budgets = read_budgets()
        self.drivers = chosen("DRIVERS", ALL_DRIVERS)
        self.modes = chosen("MODES", ["pessimistic", "optimistic"])
        self.placements = chosen("PLACEMENTS", ALL_PLACEMENTS)
        self.operations = chosen("OPERATIONS", list(self.budgets))
        self.round_trip_seconds = positive("ROUND_TRIP_MILLIS", 30) / 1000
        self.runs = positive("RUNS", 3)


class Client:
    """A driver in a process of its own, where it does not compete with the proxy for Python's lock.

    It reads a line `PORT MODE` and connects. Each further line is an operation, with semicolons between statements and tabs
    before parameters; it answers `NANOSECONDS ROWS`. An empty line closes the connection.
    """

    def __init__(self, driver: str) -> None:
        self.driver = driver
        family, _, variant = driver.partition("-")
        if family == "jdbc":
            command = [os.environ["JAVA"], "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", os.environ["PGJDBC"],
                       str(HERE / "JdbcClient.java")]
        else:
            command = [sys.executable, str(HERE / "psycopg_client.py")]
        self.process = subprocess.Popen([*command, variant], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def send(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def seconds(self, name: str) -> float:
        operation = shop.OPERATIONS[name]
        self.send(";".join("\t".join(map(str, statement)) for statement in operation.statements))
        answer = self.process.stdout.readline().split()
        if not answer:
            raise Failure(f"{name} failed through {self.driver}")
        if int(answer[1]) != operation.rows:
            raise Failure(f"{name} through {self.driver} handled {answer[1]} rows, not {operation.rows}")
        return int(answer[0]) / 1e9


class Cluster:
    """Prepares the shop and its placement, through the node that leads the oracle."""

    def __init__(self, first_port: int) -> None:
        self.ports = {node: first_port + node - 1 for node in NODES}
        self.connections = {node: self._connect(port) for node, port in self.ports.items()}
        self.home = NODES[0]
        self.home = self._oracle()
        for statement in shop.SCHEMA:
            self.execute(statement)

    @staticmethod
    def _connect(port: int) -> psycopg.Connection:
        deadline = time.monotonic() + START_SECONDS
        while True:
            try:
                return psycopg.connect(host=HOST, port=port, user="quorate", dbname="quorate", autocommit=True,
                                       row_factory=dict_row, prepare_threshold=None, connect_timeout=START_SECONDS)
            except psycopg.OperationalError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)

    def execute(self, statement: str) -> psycopg.Cursor:
        return self.connections[self.home].execute(statement)

    def _oracle(self) -> int:
        for _ in range(START_SECONDS):
            leaders = [row["node"] for row in self.execute("SHOW NODES") if row["oracle_offset_ms"] is not None]
            if len(leaders) == 1:
                return leaders[0]
            time.sleep(1)
        raise Failure("SHOW NODES names no leader of the oracle")

    def _leaders(self) -> set[int]:
        return {row["leader"] for table in shop.TABLES for row in self.execute(f"SHOW REGIONS FROM TABLE {table}")}

    def split(self) -> None:
        for table in shop.TABLES:
            self.execute(f"ALTER TABLE {table} SPLIT AT RANDOM 2 SEED 1")

    def place(self, placement: str) -> list[int]:
        """Returns the nodes for the client. Placement by hand expires, so this is repeated."""
        self.home = self._oracle()
        for table in shop.TABLES:
            self.execute(f"ALTER TABLE {table} " + ("SCATTER" if placement == "scattered" else f"TRANSFER LEADER TO {self.home}"))
        others = [node for node in NODES if node != self.home]
        return {"near": [self.home], "far": others[:1], "scattered": others}[placement]

    def is_placed(self, placement: str) -> bool:
        return self._oracle() == self.home and self._leaders() == (set(NODES) if placement == "scattered" else {self.home})


class Count(NamedTuple):
    trips: float
    is_repeatable: bool  # whether the two fastest runs agree, on both links

    def is_within(self, budget: int) -> bool:
        return self.trips < budget + 0.5

    def cell(self, budget: int) -> str:
        text = f"{self.trips:.1f}{'' if self.is_repeatable else '?'}"
        return text if self.is_within(budget) else f"**{text}**"


class Benchmark:
    def __init__(self, settings: Settings, cluster: Cluster, proxy: DelayingProxy) -> None:
        self.settings = settings
        self.cluster = cluster
        self.proxy = proxy

    def column(self, client: Client, placement: str, mode: str) -> dict[str, Count]:
        """The round trips of each operation. Measures again if a leader moved meanwhile."""
        for _ in range(3):
            print(f"{placement}, {mode}, {client.driver}", file=sys.stderr)
            worst = dict.fromkeys(self.settings.operations, Count(-1, False))
            for node in self.cluster.place(placement):
                client.send(f"{self.cluster.ports[node]} {mode}")
                for name in worst:
                    worst[name] = max(worst[name], self._round_trips(client, name, self.settings.budgets[name][placement]))
                client.send("")
            if self.cluster.is_placed(placement):
                return worst
        raise Failure(f"the leaders do not stay {placement}")

    def _round_trips(self, client: Client, name: str, budget: int) -> Count:
        """Compares a slow link with a fast one, which cancels the work and the time to wake up after each wait.

        Only the fastest runs count: others also wait for a processor, fill a cache or renew a lease.
        """
        added = self.settings.round_trip_seconds
        for _ in range(WARM_UP_RUNS):
            self._seconds(client, name, 0)
        fast: list[float] = []
        slow: list[float] = []
        for run in range(1, 3 * self.settings.runs + 1):
            for times, delay in (fast, 0), (slow, added), (fast, 0):
                insort(times, self._seconds(client, name, FAST_LINK_SECONDS + delay) / added)
            trips = max(0.0, slow[0] - fast[0])
            tolerance = max(0.25, trips / 20)
            count = Count(trips, all(len(times) > 1 and times[1] - times[0] < tolerance for times in (fast, slow)))
            is_close_miss = not count.is_within(budget) and trips < 2 * budget + 2
            if run >= self.settings.runs and count.is_repeatable and not is_close_miss:
                break
        return count

    def _seconds(self, client: Client, name: str, delay: float) -> float:
        for statement in shop.OPERATIONS[name].reset:
            self.cluster.execute(statement)
        # The oracle's node owns the sequence, as it does when most clients are there.
        self.cluster.execute("SELECT nextval('orders_id_seq')")
        self.proxy.round_trip_seconds = delay
        time.sleep(2 * delay)  # Earlier commits finish in the background.
        seconds = client.seconds(name)
        self.proxy.round_trip_seconds = 0
        time.sleep(delay)  # What is still delayed would hold up the next run.
        return seconds


def print_table(settings: Settings, placement: str, mode: str, columns: dict[str, dict[str, Count]]) -> int:
    """Returns the number of missed budgets."""
    missed = 0
    print(f"### {placement.capitalize()}, {mode}\n")
    print(f"| Operation | Budget | {' | '.join(columns)} |\n|---|{'--:|' * (1 + len(columns))}")
    for name in settings.operations:
        budget = settings.budgets[name][placement]
        counts = [column[name] for column in columns.values()]
        missed += sum(not count.is_within(budget) for count in counts)
        cells = [count.cell(budget) for count in counts]
        print(f"| {name} | {budget} | {' | '.join(cells)} |")
    print(flush=True)
    return missed


def measure(settings: Settings, sql_port: int, listen_port: int, proxy_port: int) -> int:
    proxy = DelayingProxy({proxy_port + offset: listen_port + offset for offset in range(len(NODES))})
    cluster = Cluster(sql_port)
    benchmark = Benchmark(settings, cluster, proxy)
    print(f"Sequential round trips of {settings.round_trip_seconds * 1000:.0f} ms. A bold figure misses its budget.")
    print("One with a question mark did not repeat: raise ROUND_TRIP_MILLIS, or use an idle machine.\n")
    missed = 0
    with ExitStack() as stack:
        clients = [Client(driver) for driver in settings.drivers]
        for client in clients:
            stack.callback(client.process.kill)
        for placement, mode in product(settings.placements, settings.modes):
            if placement == "scattered" and mode == settings.modes[0]:
                cluster.split()
            columns = {client.driver: benchmark.column(client, placement, mode) for client in clients}
            missed += print_table(settings, placement, mode, columns)
    print(f"Missed budgets: {missed}")
    return min(missed, 1)


def main(step: str, *ports: str) -> int:
    try:
        settings = Settings()
        return 0 if step == "validate" else measure(settings, *map(int, ports))
    except (Failure, psycopg.Error, OSError) as failure:
        print(f"round-trips.sh: {failure}", file=sys.stderr)
        return 2


sys.exit(main(*sys.argv[1:]))
