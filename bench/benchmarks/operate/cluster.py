"""Reads the state and the usage of nodes that come and go."""

from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import psycopg
from harness.processes import HOST, cpu_seconds, io_bytes, wait_until
from harness.systems import Node, Quorate
from psycopg.rows import dict_row

HANG_SECONDS = 2 * 3600


class Usage(NamedTuple):
    cpu_seconds: float = 0
    read_bytes: int = 0  # from files and sockets, whether or not the page cache has them
    written_bytes: int = 0  # to the disk


class Cluster:
    def __init__(self, quorate: Quorate) -> None:
        self.quorate = quorate
        self._usages: dict[int, Usage] = {}  # by process, also of those that have ended

    def running(self) -> list[Node]:
        return [node for node in self.quorate.nodes if node.process]

    def leading(self) -> Node:
        return self.quorate.leading_node()

    def usage(self) -> Usage:
        """Returns the usage of all processes so far. That of an ended one is as of the last call before its end."""
        for process in self.quorate.processes:
            if process.is_running():
                pids = {process.pid}
                self._usages[process.pid] = Usage(cpu_seconds(pids), io_bytes(pids, "rchar"), io_bytes(pids, "write_bytes"))
        return Usage(*map(sum, zip(*self._usages.values())))

    def status(self, node: Node, gateway: Node) -> dict[str, Any]:
        """Returns the node's row of SHOW NODES, which is empty unless it is a member."""
        return next((row for row in rows(gateway, "show nodes") if row["address"] == node.address and row["state"] != "removed"), {})

    def await_health(self) -> None:
        await_long("the cluster is healthy", self.quorate.is_healthy, 2)


def await_long(what: str, condition: Callable[[], object], pause_seconds: float = 0.2) -> None:
    wait_until(what, condition, HANG_SECONDS, pause_seconds)


def connect(node: Node) -> psycopg.Connection[Any]:
    return psycopg.connect(host=HOST, port=node.sql_port, user="quorate", dbname="quorate", autocommit=True,
                           sslmode="disable", gssencmode="disable")


def rows(node: Node, statement: str) -> list[dict[str, Any]]:
    with connect(node) as connection, connection.cursor(row_factory=dict_row) as cursor:
        cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []


def peak_resident_bytes(node: Node) -> int:
    """Returns the highest resident memory since the last call."""
    assert node.process
    folder = Path(f"/proc/{node.process.pid}")
    peak = next(int(line.split()[1]) for line in (folder / "status").read_text().splitlines() if line.startswith("VmHWM:"))
    (folder / "clear_refs").write_text("5")
    return peak * 1024
