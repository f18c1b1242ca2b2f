"""Quorate and PostgreSQL on loopback. Both have three copies, and sync two of them before they acknowledge a commit."""

import csv
import os
import shutil
import signal
import subprocess
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from http.client import HTTPConnection
from pathlib import Path

from .processes import (
    HOST,
    Environment,
    Failure,
    Process,
    execute,
    free_ports,
    wait_until,
)

POSTGRES_USER = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root


def login(port: int) -> list[str]:
    """Returns the options of psql and pgbench that name the server and the user."""
    return ["-h", HOST, "-p", str(port), "-U", "quorate"]


def psql_command(port: int, *options: str, database: str = "quorate") -> list[str]:
    return ["psql", "-qX", "-v", "ON_ERROR_STOP=1", *login(port), "-d", database, *options]


def psql(port: int, script: str) -> str:
    return execute(psql_command(port, "-At"), script).strip()


def request(port: int, path: str, body: str | None = None) -> tuple[int, str]:
    """Returns the status and the text of an HTTP response, or status 0 if the server does not answer."""
    try:
        with closing(HTTPConnection(HOST, port, timeout=60)) as connection:
            connection.request("POST" if body else "GET", path, body)
            response = connection.getresponse()
            return response.status, response.read().decode()
    except OSError as error:
        return 0, str(error)


def stored_bytes(folder: Path) -> int:
    blocks = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with suppress(FileNotFoundError):  # a compaction has deleted it
                blocks += os.stat(Path(parent, name)).st_blocks
    return 512 * blocks


class System:
    """Running servers with the database `quorate`, which the user `quorate` reaches without a password."""

    name: str

    @property
    def ports(self) -> list[int]:
        """The ports that take clients."""
        raise NotImplementedError

    @property
    def processes(self) -> list[Process]:
        raise NotImplementedError

    @property
    def pids(self) -> set[int]:
        return {process.pid for process in self.processes}

    def leading_port(self) -> int:
        """Returns the port of the server that leads most of the data."""
        return self.ports[0]

    def sql(self, script: str) -> str:
        """Runs a script of psql, and returns its rows, with `|` between the columns."""
        return psql(self.ports[0], script)

    def rows(self, query: str) -> list[dict[str, str]]:
        return list(csv.DictReader(execute(psql_command(self.ports[0], "--csv"), query).splitlines()))

    def expect(self, query: str, expected: object) -> None:
        answer = self.sql(query)
        if answer != str(expected):
            raise Failure(f"{self.name} answers {answer} instead of {expected} to: {query}")

    def hosts(self) -> str:
        """Lists the addresses as the URLs of libpq and pgjdbc do."""
        return ",".join(f"{HOST}:{port}" for port in self.ports)

    def spread(self, clients: int) -> list[tuple[int, int]]:
        """Returns a port and a number of clients for each of three client processes, which PostgreSQL gets too."""
        return [(self.ports[n % len(self.ports)], len(range(n, clients, 3))) for n in range(min(3, clients))]


class Node:
    """A node's directory and ports, and its process while it runs."""

    def __init__(self, launcher: Path, data: Path, environment: Environment) -> None:
        self.data = data
        self.sql_port, self.http_port, self.peer_port = free_ports(3)
        self.address = f"{HOST}:{self.peer_port}"
        self.url = f"postgresql://{HOST}:{self.sql_port}"
        self.arguments: list[str] = []  # of `quorate node`, beside the directory and the ports
        self.process: Process | None = None
        self._launcher = launcher
        self._environment = environment

    def start(self) -> None:
        self.process = Process([self._launcher, "node", "--data", self.data, "--listen", self.address,
                                "--pg-port", str(self.sql_port), "--http-port", str(self.http_port), *self.arguments],
                               self.data.with_suffix(".log"), self._environment)

    def is_ready(self) -> bool:
        assert self.process
        self.process.check_running()
        return request(self.http_port, "/health/ready")[0] == 200

    def stop(self) -> None:
        if self.process:
            self.process.stop()
        self.process = None

    def kill(self) -> None:
        if self.process:
            self.process.kill()
        self.process = None

    def metric(self, name: str) -> float:
        """Returns a metric of /metrics, summed over its labels."""
        lines = request(self.http_port, "/metrics")[1].splitlines()
        values = [float(line.rpartition(" ")[2]) for line in lines if line.startswith((name + " ", name + "{"))]
        if not values:
            raise Failure(f"{self.data.name} does not report {name}")
        return sum(values)


class Quorate(System):
    """A cluster with a process for each node. The node with the id N is `nodes[N - 1]`."""

    name = "Quorate"

    def __init__(self, launcher: Path, folder: Path, count: int, environment: Environment) -> None:
        folder.mkdir()
        self.launcher = launcher
        self.nodes: list[Node] = []
        self._folder, self._environment = folder, environment
        for _ in range(count):
            self.add_node()

    def add_node(self) -> Node:
        """Adds a node that has not started yet."""
        self.nodes.append(Node(self.launcher, self._folder / f"node{len(self.nodes) + 1}", self._environment))
        return self.nodes[-1]

    def start(self, arguments: Sequence[str] = (), peer_ports: Sequence[int] = ()) -> None:
        """Bootstraps the cluster. `{id}` in an argument is the node's id, and `peer_ports` are those of a proxy."""
        ports = peer_ports or [node.peer_port for node in self.nodes]
        peers = ",".join(f"{number}={HOST}:{port}" for number, port in enumerate(ports, 1))
        for number, node in enumerate(self.nodes, 1):
            node.arguments = ["--id", str(number), "--peers", peers, *(each.format(id=number) for each in arguments)]
        self.restart()

    def restart(self) -> None:
        for node in self.nodes:
            node.stop()
        for node in self.nodes:
            node.start()
        wait_until("the nodes are ready", lambda: all(node.is_ready() for node in self.nodes))

    @property
    def ports(self) -> list[int]:
        return [node.sql_port for node in self.nodes if node.process]

    @property
    def processes(self) -> list[Process]:
        return [node.process for node in self.nodes if node.process]

    def is_healthy(self) -> bool:
        """Tells whether all started nodes are ready, and the cluster can lose any of them."""
        return all(node.is_ready() for node in self.nodes if node.process) and any(
            row["topic"] == "health" and row["verdict"] == "healthy" for row in self.rows("show health"))

    def leading_port(self) -> int:
        return self.leading_node().sql_port

    def leading_node(self) -> Node:
        led = {row["address"]: int(row["leaders"] or 0) for row in self.rows("show nodes")}
        return max((node for node in self.nodes if node.process), key=lambda node: led.get(node.address, 0))

    def leaders(self, tables: Sequence[str]) -> Counter[int]:
        """Counts the regions of the tables by the id of their leader."""
        by_region = {row["region"]: row["leader"] for table in tables for row in self.rows(f"show regions from table {table}")}
        counts = Counter(int(node) for node in by_region.values() if node)
        if not counts:
            raise Failure(f"no region of {', '.join(tables)} has a leader")
        return counts


class Postgres(System):
    """A primary with two standbys, either of which must have synced a commit (`ANY 1`)."""

    name = "PostgreSQL"

    def __init__(self, folder: Path) -> None:
        folder.mkdir()
        if POSTGRES_USER:
            shutil.chown(folder, POSTGRES_USER)
        self.server_ports = free_ports(3)  # the primary's is first
        self._folder = folder
        self._processes: list[Process] = []

    def start(self, settings: Mapping[str, str], environment: Environment) -> None:
        def tool(*command: str) -> None:
            execute(command, user=POSTGRES_USER, folder=self._folder)

        def serve(name: str, port: int) -> None:
            options = [f"--{key}={value}" for key, value in
                       {"listen_addresses": HOST, "port": port, "unix_socket_directories": "", **settings}.items()]
            process = Process(["postgres", "-D", name, *options], self._folder / f"{name}.log", environment, POSTGRES_USER,
                              signal.SIGQUIT)  # a killed one would leave its shared memory behind
            self._processes.append(process)

            def is_ready() -> bool:
                process.check_running()
                return subprocess.run(["pg_isready", "-q", *login(port), "-d", "postgres"], check=False).returncode == 0

            wait_until(f"PostgreSQL's {name} is ready", is_ready)

        primary = self.server_ports[0]
        tool("initdb", "-D", "primary", "-U", "quorate", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync")
        serve("primary", primary)
        tool(*psql_command(primary, "-c", "create database quorate", database="postgres"))
        for name, port in zip(("standby1", "standby2"), self.server_ports[1:]):
            tool("pg_basebackup", "-D", name, "-X", "stream", "-R", "-C", "-S", name, "-c", "fast", "--no-sync",
                 "-d", f"host={HOST} port={primary} user=quorate application_name={name}")
            serve(name, port)
        self.sql("alter system set synchronous_standby_names = 'ANY 1 (standby1, standby2)'; select pg_reload_conf()")
        wait_until("both standbys are synchronous",
                   lambda: self.sql("select count(*) from pg_stat_replication where sync_state = 'quorum'") == "2")

    @property
    def ports(self) -> list[int]:
        return self.server_ports[:1]

    @property
    def processes(self) -> list[Process]:
        return self._processes
