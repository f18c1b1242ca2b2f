"""Runs Quorate nodes on loopback, one process each, with their default memory."""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

import psycopg
from clusters import HOST, Failure, free_ports, request
from psycopg.rows import dict_row

QUORATE = os.environ.get("QUORATE", "./quorate")
SLOTS = 4  # three nodes, and one that joins
HANG_SECONDS = 2 * 3600


def wait_until(what: str, condition: Callable[[], object], pause_seconds: float = 0.2) -> None:
    deadline = time.monotonic() + HANG_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"not within {HANG_SECONDS} s: {what}")
        time.sleep(pause_seconds)


def stored_bytes(folder: Path) -> int:
    total = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with suppress(FileNotFoundError):  # a compaction has deleted it
                total += os.stat(Path(parent, name)).st_blocks * 512
    return total


class Usage(NamedTuple):
    cpu_seconds: float
    read_bytes: int  # from files and sockets, whether or not the page cache has them
    written_bytes: int  # to the disk


class Node:
    """A directory with its ports. The cluster gives the node its number."""

    def __init__(self, data: Path, ports: list[int]) -> None:
        self.data = data
        self.log = data.with_suffix(".log")
        self.sql_port, self.http_port, peer_port = ports
        self.address = f"{HOST}:{peer_port}"
        self.url = f"postgresql://{HOST}:{self.sql_port}"
        self.process: subprocess.Popen | None = None
        self.started = 0.0
        self._ended = self._current = Usage(0, 0, 0)

    def start(self, *options: str) -> None:
        command = [QUORATE, "node", "--data", str(self.data), "--listen", self.address, "--pg-port", str(self.sql_port),
                   "--http-port", str(self.http_port), *options]
        self.started = time.monotonic()
        with open(self.log, "a") as log:
            # Linux schedules each session as a group, so in separate sessions one node's compactions would not yield to the others.
            self.process = subprocess.Popen(command, stdout=log, stderr=log, process_group=0)

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        if self.process:
            self._ended = self.usage()
            self.process.send_signal(how)
            self.process.wait()
            self.process, self._current = None, Usage(0, 0, 0)

    def await_end(self) -> None:
        """Waits until a removed node exits by itself."""
        assert self.process
        if self.process.wait(HANG_SECONDS) != 0:
            raise Failure(f"the node of {self.data} exits with {self.process.returncode}; see {self.log}")

    def erase(self) -> None:
        self.stop()
        shutil.rmtree(self.data)

    def is_ready(self) -> bool:
        if self.process is None or self.process.poll() is not None:
            raise Failure(f"the node of {self.data} has ended; see {self.log}")
        return request(self.http_port, "/health/ready")[0] == 200

    def connect(self) -> psycopg.Connection:
        return psycopg.connect(host=HOST, port=self.sql_port, user="quorate", dbname="quorate", autocommit=True,
                               sslmode="disable", gssencmode="disable")

    def rows(self, statement: str) -> list[dict]:
        with self.connect() as connection, connection.cursor(row_factory=dict_row) as cursor:
            cursor.execute(statement)
            return cursor.fetchall() if cursor.description else []

    def metric(self, name: str) -> float:
        lines = request(self.http_port, "/metrics")[1].splitlines()
        values = [float(line.rpartition(" ")[2]) for line in lines if line.startswith((name + " ", name + "{"))]
        if not values:
            raise Failure(f"the node of {self.data} does not report {name}")
        return sum(values)

    def usage(self) -> Usage:
        """Returns the usage of all processes that this directory has had in this run."""
        if self.process and self.process.poll() is None:
            times = self._proc("stat").rpartition(")")[2].split()[11:13]
            io = dict(line.split(": ") for line in self._proc("io").splitlines())
            self._current = Usage(sum(map(int, times)) / os.sysconf("SC_CLK_TCK"), int(io["rchar"]), int(io["write_bytes"]))
        return Usage(*(ended + current for ended, current in zip(self._ended, self._current)))

    def peak_resident_bytes(self) -> int:
        """Returns the highest resident memory since the last call."""
        assert self.process
        peak = next(int(line.split()[1]) for line in self._proc("status").splitlines() if line.startswith("VmHWM:"))
        Path(f"/proc/{self.process.pid}/clear_refs").write_text("5")
        return peak * 1024

    def _proc(self, name: str) -> str:
        assert self.process
        return Path(f"/proc/{self.process.pid}/{name}").read_text()


class Cluster:
    """The nodes in a folder. Their data and ports are kept between runs."""

    def __init__(self, folder: Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        file = folder / "ports.json"
        if not file.exists():
            file.write_text(json.dumps(free_ports(3 * SLOTS)))
        ports = json.loads(file.read_text())
        self.folder = folder
        self.slots = [Node(folder / f"q{n + 1}", ports[3 * n : 3 * n + 3]) for n in range(SLOTS)]

    def running(self) -> list[Node]:
        return [node for node in self.slots if node.process]

    def start(self, count: int) -> None:
        """Starts the stored nodes, or bootstraps a cluster of this many."""
        stored = [node for node in self.slots if node.data.exists()]
        nodes = stored or self.slots[:count]
        peers = ",".join(f"{number}={node.address}" for number, node in enumerate(nodes, 1))
        for number, node in enumerate(nodes, 1):
            node.start(*([] if stored else ["--id", str(number), "--peers", peers]))
        wait_until("the nodes are ready", lambda: all(node.is_ready() for node in nodes))
        self.await_health()

    def stop(self) -> None:
        for node in self.running():
            node.stop()

    def status(self, node: Node) -> dict:
        """Returns the node's row of SHOW NODES, which is empty unless it is a member."""
        rows = min(self.running(), key=lambda each: each.started).rows("show nodes")
        return next((row for row in rows if row["address"] == node.address and row["state"] != "removed"), {})

    def leading(self) -> Node:
        return max(self.running(), key=lambda node: self.status(node)["leaders"] or 0)

    def is_healthy(self) -> bool:
        nodes = self.running()
        return all(node.is_ready() for node in nodes) and any(
            row["topic"] == "health" and row["verdict"] == "healthy" for row in nodes[0].rows("show health"))

    def await_health(self) -> None:
        wait_until("the cluster is healthy", self.is_healthy, 2)


def command(*arguments: str) -> str:
    """Runs a command of Quorate, and returns all that it printed."""
    done = subprocess.run([QUORATE, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise Failure(f"quorate {' '.join(arguments)} exits with {done.returncode}:\n{done.stdout}")
    return done.stdout
