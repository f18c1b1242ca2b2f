"""Three nodes of each system on loopback. Nodes are numbered from 0."""

import json
import os
import random
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection
from pathlib import Path

HOST = "127.0.0.1"
NODES = range(3)


class Failure(Exception):
    """A server or a check of the data failed."""


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 180
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"not within three minutes: {what}")
        time.sleep(0.2)


def request(port: int, path: str, body: dict | None = None) -> tuple[int, str]:
    """The HTTP status and text; status 0 if the server does not answer."""
    try:
        with closing(HTTPConnection(HOST, port, timeout=60)) as connection:
            connection.request("POST" if body else "GET", path, json.dumps(body) if body else None)
            response = connection.getresponse()
            return response.status, response.read().decode()
    except OSError as error:
        return 0, str(error)


def free_ports(count: int) -> list[int]:
    """Below the ephemeral range, so that no client takes the port of a stopped node."""
    while True:
        ports = random.sample(range(20000, 30000), count)
        with suppress(OSError), ExitStack() as sockets:
            for port in ports:
                sockets.enter_context(socket.socket()).bind((HOST, port))
            return ports


class Cluster:
    name: str
    primary_path: str

    def __init__(self, work: Path) -> None:
        self.folder = work / self.name
        self.folder.mkdir()
        ports = free_ports(9)
        self.sql_ports, self.http_ports, self.peer_ports = ports[:3], ports[3:6], ports[6:]
        self.processes: dict[int | str, subprocess.Popen] = {}

    def spawn(self, key: int | str, command: list[str], **options) -> None:
        with open(self.folder / f"{key}.log", "a") as log:
            self.processes[key] = subprocess.Popen(command, stdout=log, stderr=log, start_new_session=True, **options)

    def leader(self) -> int:
        found: list[int] = []

        def has_one() -> bool:
            found[:] = [node for node in NODES if request(self.http_ports[node], self.primary_path)[0] == 200]
            return len(found) == 1

        wait_until(f"{self.name} has a leading node", has_one)
        return found[0]

    def heal(self) -> None:
        """Starts the nodes that do not run, and waits until the cluster can lose any."""
        for node in NODES:
            if node not in self.processes:
                self.start(node)
        wait_until(f"{self.name} is healthy", lambda: self._all_run() and self.is_healthy())

    def _all_run(self) -> bool:
        for key, process in self.processes.items():
            if process.poll() is not None:
                raise Failure(f"a process of {self.name} ended:\n{(self.folder / f'{key}.log').read_text()[-2000:]}")
        return True

    def kill(self, node: int | str) -> None:
        process = self.processes.pop(node)
        process.kill()
        process.wait()

    def stop(self, node: int) -> None:
        self.processes[node].terminate()
        self.processes[node].wait(120)
        del self.processes[node]

    def close(self) -> None:
        for key in list(self.processes):
            self.kill(key)


class Quorate(Cluster):
    name = "Quorate"
    primary_path = "/health/primary"

    def __init__(self, work: Path) -> None:
        super().__init__(work)
        self.command = os.environ.get("QUORATE", "./quorate")
        # Builds and trains on first use, so that neither happens during a measurement.
        subprocess.run([self.command, "--version"], env={"QUORATE_AOT": "wait", **os.environ}, check=True,
                       stdout=subprocess.DEVNULL)

    def start(self, node: int) -> None:
        self.spawn(node, [
            self.command, "node", f"--id={node + 1}", f"--data={self.folder / str(node)}",
            f"--listen={HOST}:{self.peer_ports[node]}", f"--pg-port={self.sql_ports[node]}",
            f"--http-port={self.http_ports[node]}",
            "--peers=" + ",".join(f"{each + 1}={HOST}:{self.peer_ports[each]}" for each in NODES)])

    def conninfo(self, node: int) -> str:
        return f"host={HOST} port={self.sql_ports[node]} user=quorate dbname=quorate"

    def is_healthy(self) -> bool:
        return (all(request(port, "/health/ready")[0] == 200 for port in self.http_ports)
                and self._admin(0, "status", "--check").returncode == 0)

    def drain(self, node: int) -> None:
        done = self._admin(node, "drain", str(node + 1), "--connection-timeout=1")
        if done.returncode != 0:
            raise Failure(done.stderr)
        self.stop(node)

    def _admin(self, node: int, *arguments: str) -> subprocess.CompletedProcess:
        return subprocess.run([self.command, *arguments, f"--url=postgresql://{HOST}:{self.sql_ports[node]}"],
                              text=True, capture_output=True)


class Patroni(Cluster):
    """With Patroni's default timeouts. A commit is durable on two of three nodes, as in Quorate. etcd never fails."""

    name = "Patroni"
    primary_path = "/primary"

    def __init__(self, work: Path) -> None:
        super().__init__(work)
        self.user = {"user": "postgres", "group": "postgres"} if os.geteuid() == 0 else {}  # PostgreSQL refuses root
        if self.user:
            shutil.chown(self.folder, **self.user)
        # Variables such as PATRONI_ETCD3_HOSTS would override the configuration.
        self.environment = {"PATH": os.environ["PATH"], "LANG": "C.UTF-8"}
        clients, peers = (f"http://{HOST}:{port}" for port in self.peer_ports[:2])
        self.spawn("etcd", [
            "etcd", f"--data-dir={self.folder / 'etcd'}", f"--listen-client-urls={clients}",
            f"--advertise-client-urls={clients}", f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}"], env=self.environment)

    def start(self, node: int) -> None:
        wait_until("etcd answers", lambda: self._all_run() and request(self.peer_ports[0], "/health")[0] == 200)
        http, sql = f"{HOST}:{self.http_ports[node]}", f"{HOST}:{self.sql_ports[node]}"
        file = self.folder / f"{node}.yml"
        file.write_text(json.dumps({
            "scope": "failover",
            "name": f"n{node}",
            "etcd3": {"host": f"{HOST}:{self.peer_ports[0]}"},
            "restapi": {"listen": http, "connect_address": http},
            "watchdog": {"mode": "off"},  # it would reset the machine after a kill
            "bootstrap": {"dcs": {
                "synchronous_mode": True, "synchronous_mode_strict": True, "postgresql": {"use_pg_rewind": True}}},
            "postgresql": {
                "listen": sql,
                "connect_address": sql,
                "data_dir": str(self.folder / str(node)),
                "bin_dir": os.environ.get("PGBIN", "/usr/lib/postgresql/15/bin"),
                "pgpass": str(self.folder / f"{node}.pgpass"),
                "authentication": {"superuser": {"username": "quorate"}, "replication": {"username": "replicator"}},
                "basebackup": {"checkpoint": "fast"},
                "parameters": {"unix_socket_directories": str(self.folder)},
            },
        }))
        self.spawn(node, ["patroni", str(file)], cwd=self.folder, env=self.environment, **self.user)

    def conninfo(self, node: int) -> str:
        """Only the primary takes writes, so every client looks for it."""
        return (f"host={HOST},{HOST},{HOST} port={','.join(map(str, self.sql_ports))} user=quorate dbname=postgres"
                " target_session_attrs=read-write")

    def is_healthy(self) -> bool:
        return any(status == 200 and [each["state"] for each in json.loads(text).get("replication", [])] == ["streaming"] * 2
                   for status, text in (request(port, "/primary") for port in self.http_ports)) and bool(self._synchronous())

    def _synchronous(self) -> list[int]:
        return [node for node in NODES if request(self.http_ports[node], "/synchronous")[0] == 200]

    def drain(self, node: int) -> None:
        status, text = request(self.http_ports[node], "/switchover",
                               {"leader": f"n{node}", "candidate": f"n{self._synchronous()[0]}"})
        if status != 200:
            raise Failure(f"the switchover failed: {text}")
        self.stop(node)

    def kill(self, node: int | str) -> None:
        """Kills Patroni and all of its PostgreSQL, as the loss of a machine does."""
        import psutil  # comes with Patroni

        super().kill(node)
        with suppress(FileNotFoundError, psutil.NoSuchProcess):
            data = self.folder / str(node)
            postmaster = psutil.Process(int((data / "postmaster.pid").read_text().split()[0]))
            if str(data) in postmaster.cmdline():
                postmaster.send_signal(signal.SIGSTOP)
                for process in [*postmaster.children(), postmaster]:
                    with suppress(psutil.NoSuchProcess):
                        process.kill()
