"""The operations. Each returns what it observed, and the requirements that it missed."""

import shutil
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from harness.processes import Failure, execute
from harness.run import Run
from harness.systems import Node, stored_bytes

from .cluster import Cluster, Usage, await_long, peak_resident_bytes, rows
from .options import AWAY
from .tables import ROW_BYTES, Tables
from .traffic import Traffic

RESUME_SECONDS_MAX = 5
READY_SECONDS_MAX = 30
RETURN_SECONDS_MAX = 40 * 60  # two history windows, and as much again for compactions
RETURNED_SHARE_MIN = 0.75
COPIES_QUIET_SECONDS = 15  # without progress, after which the copies count as ended
NO_USAGE = Usage()


@dataclass
class Outcome:
    notes: list[str] = field(default_factory=list)
    missed: list[str] = field(default_factory=list)
    peak_bytes: int = 0  # of a node outside the cluster
    usage: Usage = NO_USAGE  # of that node
    waited_seconds: float = 0  # after the step's end, only to be sure of it

    def require(self, holds: bool, note: str) -> None:
        self.notes.append(note)
        if not holds:
            self.missed.append(note)


class Steps:
    def __init__(self, run: Run, cluster: Cluster, tables: Tables, traffic: Traffic) -> None:
        self.run, self.cluster, self.tables, self.traffic = run, cluster, tables, traffic
        self.backups = run.folder / "backups"
        self.backed_up_amounts = range(0)
        self.bytes_before_delete: dict[Node, int] = {}

    def kill(self, outcome: Outcome) -> None:
        node = self.cluster.leading()
        killed = time.monotonic()
        self.traffic.excused_until = killed + RESUME_SECONDS_MAX
        node.kill()
        self.traffic.withdraw(node)
        survivors = self.cluster.running()
        self.traffic.await_commits(killed)
        resumed = time.monotonic() - killed
        outcome.require(resumed <= RESUME_SECONDS_MAX, f"commits resume after {resumed:.1f} s")
        await_long("all regions have a leader", lambda: sum(row["leaders"] or 0 for row in rows(survivors[0], "show nodes"))
                   >= self._status(survivors[0])["replicas"], 0.5)
        outcome.notes.append(f"all regions have leaders after {time.monotonic() - killed:.1f} s")
        time.sleep(max(0.0, killed + 2 * RESUME_SECONDS_MAX - time.monotonic()))
        ready = self._start(node)
        outcome.require(ready <= READY_SECONDS_MAX, f"ready in {ready:.1f} s")
        self.cluster.await_health()

    def away(self, outcome: Outcome) -> None:
        node = self._follower()
        self._withdraw(node)
        node.stop()
        others = self.cluster.running()
        time.sleep(self.run[AWAY])
        log_bytes = max(other.metric("quorate_raftstore_log_bytes") for other in others)
        began = time.monotonic()
        self._start(node)
        self.cluster.await_health()
        outcome.notes.append(f"after {self.run[AWAY] / 60:g} min and {log_bytes / 1e6:,.0f} MB of log, "
                             f"caught up in {time.monotonic() - began:.0f} s")
        snapshots = node.metric("quorate_raftstore_snapshots_received_total")
        outcome.require(snapshots == 0, f"{snapshots:,.0f} snapshots")

    def rebuild(self, outcome: Outcome) -> None:
        node = self._follower()
        self._withdraw(node)
        node.stop()
        shutil.rmtree(node.data)
        self._receive_copies(outcome, node)

    def join(self, outcome: Outcome) -> None:
        node = self.cluster.quorate.add_node()
        self._receive_copies(outcome, node)
        outcome.notes.append(f"it holds {stored_bytes(node.data) / 1e9:.1f} GB")

    def decommission(self, outcome: Outcome) -> None:
        node = self._follower()
        self._withdraw(node)
        number = self._status(node)["node"]
        with ThreadPoolExecutor() as pool:
            removal = pool.submit(self._command, "decommission", str(number), "--url", self._any().url)
            self._follow_copies(outcome, number, lambda _: removal.done())
            removal.result()
        assert node.process
        node.process.await_success()  # a removed node exits by itself
        node.stop()
        shutil.rmtree(node.data)
        self.cluster.await_health()

    def index(self, _: Outcome) -> None:
        rows(self._any(), "create index concurrently item_amount on item (amount, digest)")

    def analyze(self, _: Outcome) -> None:
        rows(self._any(), "analyze item")

    def backup(self, outcome: Outcome) -> None:
        self._back_up(outcome, "--keep-history", "20m")

    def incremental(self, outcome: Outcome) -> None:
        outcome.notes.append(f"{self.tables.change_one_percent(self._any()):,} rows changed beside those of the load")
        began, before = time.monotonic(), self._read_bytes()
        self._back_up(outcome, "--incremental", "--keep-history", "0")
        outcome.notes.append(f"the backup alone took {time.monotonic() - began:.0f} s, "
                             f"while the nodes read {(self._read_bytes() - before) / 1e9:.2f} GB")

    def restore(self, outcome: Outcome) -> None:
        """Restores into a new cluster of one node, which needs a third of the disk."""
        target = Cluster(self.run.start_quorate(1))
        node, = target.running()
        began = time.monotonic()
        self._command("restore", str(self.backups), "--url", node.url)
        outcome.notes.append(f"the restore alone took {time.monotonic() - began:.0f} s")
        outcome.peak_bytes, outcome.usage = peak_resident_bytes(node), target.usage()
        amounts = self.tables.check(node)
        if amounts not in self.backed_up_amounts:
            raise Failure(f"the restored amounts sum to {amounts}, which is not in {self.backed_up_amounts}")
        node.kill()
        shutil.rmtree(node.data)
        shutil.rmtree(self.backups)

    def delete(self, outcome: Outcome) -> None:
        self.bytes_before_delete = {node: _data_bytes(node) for node in self.cluster.running()}
        outcome.notes.append(f"{self.tables.delete(self._any()):,} rows deleted")

    def space(self, outcome: Outcome) -> None:
        freed = (len(self.tables.deleted.numbers) + len(self.tables.dropped.numbers)) * ROW_BYTES / self.tables.bytes

        def returned() -> float:
            return min((before - _data_bytes(node)) / (freed * min(before, self.tables.bytes))
                       for node, before in self.bytes_before_delete.items())

        deadline = time.monotonic() + RETURN_SECONDS_MAX
        await_long("the space returns", lambda: returned() >= RETURNED_SHARE_MIN or time.monotonic() > deadline, 5)
        share = returned()
        outcome.require(share >= RETURNED_SHARE_MIN, f"{share:.0%} of the deleted rows' space has returned on every node")

    def _back_up(self, outcome: Outcome, *options: str) -> None:
        least, before = self.traffic.committed(), stored_bytes(self.backups)
        self._command("backup", str(self.backups), "--url", self._any().url, *options)
        self.backed_up_amounts = range(least, self.traffic.sent() + 1)
        outcome.notes.append(f"{(stored_bytes(self.backups) - before) / 1e9:.2f} GB of files")

    def _follow_copies(self, outcome: Outcome, number: int, is_done: Callable[[float], bool]) -> None:
        """Reads a node's progress until `is_done`, which gets the seconds since the last report of progress."""
        estimates: list[tuple[float, str, str]] = []
        reported = time.monotonic()

        def poll() -> bool:
            nonlocal reported
            self.cluster.usage()  # a removed node may exit at any time
            found = {row["topic"]: row["verdict"] for row in rows(self._any(), "show health") if row["subject"] == str(number)}
            if "progress" in found:
                reported = time.monotonic()
                if "time left" in found:
                    estimates.append((reported, found["progress"], found["time left"]))
            return is_done(time.monotonic() - reported)

        await_long("the copies end", poll, 1)
        if not estimates:
            outcome.require(False, "no progress and remaining time were shown")
            return
        moment, percent, seconds = estimates[len(estimates) // 2]
        outcome.notes.append(f"at {percent} % it expected {seconds} s more and took {reported - moment:.0f}")

    def _receive_copies(self, outcome: Outcome, node: Node) -> None:
        self._launch(node)
        await_long("the node is a member", lambda: self._status(node))
        self._follow_copies(outcome, self._status(node)["node"],
                            lambda seconds: seconds > COPIES_QUIET_SECONDS and self.cluster.quorate.is_healthy())
        outcome.waited_seconds = COPIES_QUIET_SECONDS

    def _read_bytes(self) -> int:
        return self.cluster.usage().read_bytes

    def _command(self, *arguments: str) -> None:
        execute([self.run.launcher, *arguments])

    def _status(self, node: Node) -> dict[str, Any]:
        return self.cluster.status(node, self._any())

    def _any(self) -> Node:
        return self.traffic.gateways[0]

    def _follower(self) -> Node:
        leading = self.cluster.leading()
        return next(node for node in self.cluster.running() if node is not leading)

    def _withdraw(self, node: Node) -> None:
        self.traffic.withdraw(node)
        self.traffic.await_moves()

    def _launch(self, node: Node) -> None:
        node.arguments = ["--join", ",".join(other.address for other in self.cluster.running())]
        node.start()

    def _start(self, node: Node) -> float:
        """Starts the node, and returns the seconds until it is ready."""
        began = time.monotonic()
        self._launch(node)
        await_long("the node is ready", node.is_ready)
        return time.monotonic() - began


def _data_bytes(node: Node) -> int:
    return stored_bytes(Path(node.data, "kv"))
