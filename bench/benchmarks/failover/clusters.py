"""The faults of each system. Nodes are numbered from 0."""

import json
import os
import shutil
import signal
from collections.abc import Callable

from harness.processes import (
    HOST,
    Failure,
    Process,
    execute,
    free_ports,
    kill_family,
    wait_until,
)
from harness.run import Run
from harness.systems import POSTGRES_USER, Quorate, System, request

NODES = range(3)


class QuorateCluster:
    name = "Quorate"

    def __init__(self, quorate: Quorate) -> None:
        self._launcher, self._nodes = quorate.launcher, quorate.nodes
        self.is_healthy: Callable[[], bool] = quorate.is_healthy

    def start_if_stopped(self, node: int) -> None:
        if not self._nodes[node].process:
            self._nodes[node].start()

    def is_leading(self, node: int) -> bool:
        return request(self._nodes[node].http_port, "/health/primary")[0] == 200

    def conninfo(self, node: int) -> str:
        return f"host={HOST} port={self._nodes[node].sql_port} user=quorate dbname=quorate"

    def kill(self, node: int) -> None:
        self._nodes[node].kill()

    def drain(self, node: int) -> None:
        execute([self._launcher, "drain", str(node + 1), "--connection-timeout=1", f"--url={self._nodes[node].url}"])
        self._nodes[node].stop()


class Patroni(System):
    """Three servers of PostgreSQL under Patroni. A commit is durable on two of them, as in Quorate."""

    name = "Patroni"

    def __init__(self, run: Run) -> None:
        self._folder = run.folder / "patroni"
        self._folder.mkdir()
        if POSTGRES_USER:
            shutil.chown(self._folder, POSTGRES_USER)
        for name in [name for name in os.environ if name.startswith(("PATRONI_", "ETCD_"))]:
            del os.environ[name]  # it would override the configuration, and could name another cluster
        self._sql_ports: list[int] = free_ports(3)
        self._http_ports: list[int] = free_ports(3)
        etcd_ports = free_ports(2)
        self._etcd_port = etcd_ports[0]
        self._processes: dict[int, Process] = {}
        clients, peers = (f"http://{HOST}:{port}" for port in etcd_ports)
        run.spawn("etcd", ["etcd", f"--data-dir={run.folder / 'etcd'}", f"--listen-client-urls={clients}",
                           f"--advertise-client-urls={clients}", f"--listen-peer-urls={peers}",
                           f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}"])
        wait_until("etcd answers", lambda: request(self._etcd_port, "/health")[0] == 200)

    @property
    def processes(self) -> list[Process]:
        return list(self._processes.values())

    def start_if_stopped(self, node: int) -> None:
        if node in self._processes:
            return
        http, sql = f"{HOST}:{self._http_ports[node]}", f"{HOST}:{self._sql_ports[node]}"
        file = self._folder / f"{node}.yml"
        file.write_text(json.dumps({
            "scope": "failover",
            "name": f"n{node}",
            "etcd3": {"host": f"{HOST}:{self._etcd_port}"},
            "restapi": {"listen": http, "connect_address": http},
            "watchdog": {"mode": "off"},  # it would reset the machine after a kill
            "bootstrap": {"dcs": {
                "synchronous_mode": True, "synchronous_mode_strict": True, "postgresql": {"use_pg_rewind": True}}},
            "postgresql": {
                "listen": sql,
                "connect_address": sql,
                "data_dir": str(self._folder / str(node)),
                "pgpass": str(self._folder / f"{node}.pgpass"),
                "authentication": {"superuser": {"username": "quorate"}, "replication": {"username": "replicator"}},
                "basebackup": {"checkpoint": "fast"},
                "parameters": {"unix_socket_directories": str(self._folder)},
            },
        }))
        self._processes[node] = Process(["patroni", file], file.with_suffix(".log"), user=POSTGRES_USER, closing_signal=signal.SIGTERM)

    def is_leading(self, node: int) -> bool:
        return request(self._http_ports[node], "/primary")[0] == 200

    def conninfo(self, node: int) -> str:
        """Only the primary takes writes, so every client looks for it."""
        return (f"host={HOST},{HOST},{HOST} port={','.join(map(str, self._sql_ports))} user=quorate dbname=postgres"
                " target_session_attrs=read-write")

    def is_healthy(self) -> bool:
        for process in self.processes:
            process.check_running()
        return any(status == 200 and [each["state"] for each in json.loads(text).get("replication", [])] == ["streaming"] * 2
                   for status, text in (request(port, "/primary") for port in self._http_ports)) and bool(self._synchronous())

    def kill(self, node: int) -> None:
        """Kills Patroni and all of its PostgreSQL, which is no child of it."""
        self._processes.pop(node).kill()
        kill_family(int((self._folder / f"{node}/postmaster.pid").read_text().split()[0]))

    def drain(self, node: int) -> None:
        status, text = request(self._http_ports[node], "/switchover",
                               json.dumps({"leader": f"n{node}", "candidate": f"n{self._synchronous()[0]}"}))
        if status != 200:
            raise Failure(f"the switchover failed: {text}")
        self._processes.pop(node).stop()

    def _synchronous(self) -> list[int]:
        return [node for node in NODES if request(self._http_ports[node], "/synchronous")[0] == 200]


Cluster = QuorateCluster | Patroni


def heal(cluster: Cluster) -> None:
    """Starts the nodes that do not run, and waits until the cluster can lose any."""
    for node in NODES:
        cluster.start_if_stopped(node)
    wait_until(f"{cluster.name} is healthy", cluster.is_healthy, pause_seconds=1)


def leader(cluster: Cluster) -> int:
    found: list[int] = []

    def has_one() -> bool:
        found[:] = filter(cluster.is_leading, NODES)
        return len(found) == 1

    wait_until(f"{cluster.name} has a leading node", has_one)
    return found[0]
