"""Compares Quorate with Apache Ignite 3, which Maven resolves: reads by key, updates of one row, and transfers.

Both have three processes and three replicas, and sync their Raft logs. Ignite has its defaults but for `raft.fsync`, a
heap of 2 GB and a page memory of 1 GB. One program sends both the same SQL through all nodes, at SERIALIZABLE, over JDBC
to Quorate and through Ignite's Java client, and checks the books after each run. Neither system is paused while the
other runs, because Ignite would lose its nodes. Each workload has its own warm-up. --scale 1 has 100,000 accounts.
"""

import json
import os
import statistics
import time
from collections import Counter, defaultdict
from contextlib import closing
from http.client import HTTPConnection
from itertools import product
from pathlib import Path

from harness.clients import find
from harness.options import CLIENTS, ROUNDS, SCALE, SECONDS, WARM_UP
from harness.processes import (
    HOST,
    Failure,
    Process,
    cpu_seconds,
    execute,
    free_ports,
    progress,
    wait_until,
)
from harness.report import median_with_range, print_paragraph, print_table
from harness.run import Benchmark, Run
from harness.systems import System, request
from harness.tools import java_command, jdk, libraries

FILES = Path(__file__).parent
TITLES = {"read": "Reads by key", "update": "Updates of one row", "transfer": "Transfers between two rows"}
ACCOUNTS = 100_000
LOAD_ROWS = 2_000  # of one INSERT
TABLE = "CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL, changes bigint NOT NULL)"
ZONE = "CREATE ZONE accounts (REPLICAS 3) STORAGE PROFILES ['default']"
CLIENT_WARM_UP_SECONDS = 2  # of each run, since each has a new JVM
OPENED_PACKAGES = ("java.lang", "java.lang.invoke", "java.lang.reflect", "java.io", "java.nio", "java.math", "java.util",
                   "java.time", "jdk.internal.misc", "jdk.internal.access", "sun.nio.ch", "sun.security.x509")
JVM = [*(f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in OPENED_PACKAGES), "-Dio.netty.tryReflectionSetAccessible=true"]


class Ignite(System):
    """Three Ignite nodes. They do not speak PostgreSQL's protocol."""

    name = "Ignite"

    def __init__(self) -> None:
        self._ports = free_ports(3)
        self._processes: list[Process] = []

    def start(self, folder: Path, jars: list[Path]) -> None:
        names, peer_ports, rest_ports = ["ignite1", "ignite2", "ignite3"], free_ports(3), free_ports(3)
        finder = {"type": "STATIC", "netClusterNodes": [f"{HOST}:{port}" for port in peer_ports]}
        for name, client_port, peer_port, rest_port in zip(names, self._ports, peer_ports, rest_ports):
            file = folder / f"{name}.conf"
            file.write_text(json.dumps({"ignite": {
                "network": {"listenAddresses": [HOST], "port": peer_port, "nodeFinder": finder},
                "clientConnector": {"listenAddresses": [HOST], "port": client_port},
                "rest": {"port": rest_port},
                "raft": {"fsync": True},
                "storage": {"profiles": {"default": {"engine": "aipersist", "sizeBytes": 1 << 30}}}}}))
            self._processes.append(Process(
                [jdk() / "bin/java", *JVM, "-Xms2g", "-Xmx2g", "-XX:+UseG1GC", f"-Dmicronaut.server.host={HOST}",
                 "-cp", os.pathsep.join(map(str, jars)), "org.apache.ignite.internal.app.IgniteRunner",
                 "--node-name", name, "--config-path", file, "--work-dir", folder / name], folder / f"{name}.log"))

        def answers(port: int, path: str, *words: str) -> bool:
            for process in self._processes:
                process.check_running()
            text = request(port, f"/management/v1/{path}")[1]
            return all(word in text for word in words)

        wait_until("Ignite's nodes meet", lambda: answers(rest_ports[0], "cluster/topology/physical", *names))
        with closing(HTTPConnection(HOST, rest_ports[0])) as connection:
            cluster = {"clusterName": "bench", "metaStorageNodes": names, "cmgNodes": names}
            connection.request("POST", "/management/v1/cluster/init", json.dumps(cluster), {"Content-Type": "application/json"})
            response = connection.getresponse()
            if response.status != 200:
                raise Failure(f"Ignite forms no cluster: {response.read().decode()}")
        wait_until("Ignite's nodes start", lambda: all(answers(port, "node/state", "STARTED") for port in rest_ports))

    @property
    def ports(self) -> list[int]:
        return self._ports

    @property
    def processes(self) -> list[Process]:
        return self._processes


def measure(run: Run) -> None:
    jars = libraries(FILES / "pom.xml")
    client = [*java_command([FILES / "Accounts.java"], jars), "Accounts"]
    accounts = max(1, round(ACCOUNTS * run[SCALE]))
    quorate = run.start_quorate()
    progress("Starting Ignite")
    ignite = run.add(Ignite())
    ignite.start(run.folder, jars)
    systems = (quorate, ignite)

    def call(system: System, *arguments: object) -> str:
        return execute([*client, system.name, system.hosts(), *map(str, arguments)])

    def inserts(series: str) -> list[str]:
        return [f"INSERT INTO account SELECT CAST(x AS int), 0, 0 FROM {series.format(first, min(accounts, first + LOAD_ROWS) - 1)}"
                for first in range(0, accounts, LOAD_ROWS)]

    progress("Loading the accounts")
    call(quorate, "execute", TABLE, *inserts("generate_series({}, {}) x"))
    call(ignite, "execute", ZONE, f"{TABLE} ZONE accounts", *inserts("system_range({}, {})"))

    rates: dict[tuple[str, System], list[float]] = defaultdict(list)
    conflicts: Counter[System] = Counter()
    idle_cores: dict[System, list[float]] = defaultdict(list)
    for number, name, system in product(range(run[ROUNDS]), run.workloads, systems):
        warm_up = CLIENT_WARM_UP_SECONDS + (run[WARM_UP] if number == 0 else 0)
        idle = ignite if system is quorate else quorate
        start_time, used = time.monotonic(), cpu_seconds(idle.pids)
        output = call(system, name, accounts, run[CLIENTS], warm_up, run[SECONDS])
        idle_cores[idle].append((cpu_seconds(idle.pids) - used) / (time.monotonic() - start_time))
        rates[name, system].append(float(find(output, r"rate (\S+)")))
        conflicts[system] += int(find(output, r"conflicts (\d+)"))
        progress(f"Round {number + 1}, {name}, {system.name}: {rates[name, system][-1]:.0f}")
    print_table([f"A second, {run[CLIENTS]} clients", "Quorate", "Ignite", "× Ignite"],
                ([TITLES[name], *(median_with_range(rates[name, system]) for system in systems),
                  f"{statistics.median(rates[name, quorate]) / statistics.median(rates[name, ignite]):.1f}"]
                 for name in run.workloads))
    print_paragraph(f"All books balance. Conflicts ended {conflicts[quorate]} transactions of Quorate, and {conflicts[ignite]} of Ignite. "
                    f"While the other system ran, Quorate used {statistics.median(idle_cores[quorate]):.2f} cores, "
                    f"and Ignite {statistics.median(idle_cores[ignite]):.2f}.")


BENCHMARK = Benchmark("reads, updates and transfers beside Apache Ignite 3", __doc__, tuple(TITLES),
                      {WARM_UP: "120", SECONDS: "10", ROUNDS: "3", CLIENTS: "16", SCALE: "1"}, measure)
