"""A running system, known by its ports, and what it consumes."""

import copy
import os
import re
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

from processes import Failure, family_ticks, listener

POSTGRES = "PostgreSQL"
QUORATE = "Quorate"
HOST = "127.0.0.1"
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")

# Counters of /metrics. They are read through SQL, which needs no further ports.
COUNTERS = {
    "calls": "quorate_network_calls_total",
    "messages": "quorate_network_messages_total",
    "fsyncs": "quorate_raftstore_fsyncs_total",
}


def run(command: list[str], stdin: str = "", env: dict[str, str] | None = None) -> str:
    done = subprocess.run(command, input=stdin, env=env, text=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise Failure(f"{' '.join(command)}\n{done.stdout}{done.stderr}")
    return done.stdout


def login(port: int) -> list[str]:
    """The options of psql and pgbench."""
    return ["-h", HOST, "-p", str(port), "-U", "quorate"]


def psql(port: int, script: str) -> str:
    return run(["psql", "-qXAt", "-v", "ON_ERROR_STOP=1", *login(port), "quorate"], script).strip()


class System:
    def __init__(self, ports: str) -> None:
        """For PostgreSQL, the ports after the first are standbys: they count for CPU time but get no clients."""
        if not re.fullmatch(r"[\d ]+", ports):
            raise Failure(f"ports are numbers with spaces between them, not '{ports}'")
        every_port = [int(port) for port in ports.split()]
        self.pids = {listener(port) for port in every_port}
        self.is_quorate = QUORATE in psql(every_port[0], "select version()")
        self.name = QUORATE if self.is_quorate else POSTGRES
        self.ports = every_port if self.is_quorate else every_port[:1] * 3  # one for each client process
        self._node_ports = every_port if self.is_quorate else []

    def with_clients_on(self, node: int) -> "System":
        """The same cluster, with all clients connected to the node of this id."""
        system = copy.copy(self)
        system.ports = [self._node_ports[node - 1]] * len(self.ports)
        return system

    def sql(self, script: str) -> str:
        return psql(self.ports[0], script)

    def expect(self, query: str, expected: object) -> None:
        answer = self.sql(query)
        if answer != str(expected):
            raise Failure(f"{self.name} answers {answer} instead of {expected} to: {query}")

    def url(self) -> str:
        hosts = ",".join(f"{HOST}:{port}" for port in dict.fromkeys(self.ports))
        return f"postgresql://quorate@{hosts}/quorate"

    def spread(self, clients: int) -> list[tuple[int, int]]:
        """A port and a number of clients for each client process. PostgreSQL gets three processes too."""
        return [(port, len(range(n, clients, len(self.ports)))) for n, port in enumerate(self.ports[:clients])]

    def resident_bytes(self) -> int:
        pages = sum(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in self.pids)
        return pages * os.sysconf("SC_PAGE_SIZE")

    def compiler_seconds(self) -> float:
        """The CPU time of the JIT's threads so far."""
        ticks = 0
        for stat in (path for pid in self.pids for path in Path(f"/proc/{pid}/task").glob("*/stat")):
            try:
                name, _, rest = stat.read_text().rpartition(")")
            except (FileNotFoundError, ProcessLookupError):
                continue
            ticks += sum(map(int, rest.split()[11:13])) if "CompilerThre" in name else 0
        return ticks / TICKS_PER_SECOND

    def counters(self) -> dict[str, int]:
        """Summed over the nodes. A build that lacks a counter has no entry for it."""
        sums: dict[str, int] = {}
        for port in self._node_ports:
            rows = psql(port, "select name, value from quorate_internal.metrics").splitlines()
            values = dict(row.split("|") for row in rows)
            for key, metric in COUNTERS.items():
                if metric in values:
                    sums[key] = sums.get(key, 0) + int(values[metric])
        return sums


class Usage(NamedTuple):
    seconds: float
    cpu_seconds: float  # of the server's processes
    compiler_seconds: float  # the JIT's part of that
    other_cpu_seconds: float  # of neither the server nor its clients
    counters: dict[str, int]


class Meter:
    """Measures what a system uses from now until `stop`. Reading the counters is outside the CPU time."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._counters = system.counters()
        self._clocks = self._read_clocks()

    def stop(self) -> Usage:
        seconds, server, compiler, clients, machine = (
            now - before for now, before in zip(self._read_clocks(), self._clocks))
        counters = {key: value - self._counters[key] for key, value in self._system.counters().items()}
        return Usage(seconds, server, max(0.0, compiler), max(0.0, machine - server - clients), counters)

    def _read_clocks(self) -> tuple[float, ...]:
        return (time.monotonic(), _cpu_seconds(self._system.pids), self._system.compiler_seconds(),
                _cpu_seconds({os.getpid()}), _machine_cpu_seconds())


def _cpu_seconds(pids: set[int]) -> float:
    """Of these processes and their children, running or ended."""
    before = family_ticks(pids)
    while True:  # a child that ends during a scan would count twice or not at all
        now = family_ticks(pids)
        if now.keys() == before.keys():
            return sum(now.values()) / TICKS_PER_SECOND
        before = now


def _machine_cpu_seconds() -> float:
    user, nice, system, _, _, irq, softirq, steal = map(int, Path("/proc/stat").read_text().split()[1:9])
    return (user + nice + system + irq + softirq + steal) / TICKS_PER_SECOND
