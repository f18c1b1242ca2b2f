"""The operations. Each returns what it observed, and the requirements that it missed."""

import os
import shutil
import signal
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from clusters import Failure
from nodes import Cluster, Node, Usage, command, stored_bytes, wait_until
from tables import ROW_BYTES, Tables
from traffic import Traffic

AWAY_SECONDS = 60 * float(os.environ.get("AWAY_MINUTES", "20"))
RESUME_SECONDS_MAX = 5
READY_SECONDS_MAX = 30
RETURN_SECONDS_MAX = 40 * 60  # two history windows, and as much again for compactions
RETURNED_SHARE_MIN = 0.75
COPIES_QUIET_SECONDS = 15  # without progress, after which the copies count as ended
NO_USAGE = Usage(0, 0, 0)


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
    NAMES = ("kill", "away", "rebuild", "join", "decommission", "index", "analyze", "backup", "incremental", "restore", "delete", "space")

    def __init__(self, cluster: Cluster, tables: Tables, traffic: Traffic, amounts: int) -> None:
        self.cluster, self.tables, self.traffic = cluster, tables, traffic
        self.amounts = amounts  # their sum before the traffic
        self.backups = cluster.folder / "backups"
        self.backed_up_amounts = range(0)
        self.bytes_before_delete: dict[Node, int] = {}

    def kill(self, outcome: Outcome) -> None:
        node = self.cluster.leading()
        killed = time.monotonic()
        self.traffic.excused_until = killed + RESUME_SECONDS_MAX
        node.stop(signal.SIGKILL)
        self.traffic.withdraw(node)
        survivors = self.cluster.running()
        self.traffic.await_commits(killed)
        resumed = time.monotonic() - killed
        outcome.require(resumed <= RESUME_SECONDS_MAX, f"commits resume after {resumed:.1f} s")
        wait_until("all regions have a leader", lambda: sum(row["leaders"] or 0 for row in survivors[0].rows("show nodes"))
                   >= self.cluster.status(survivors[0])["replicas"], 0.5)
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
        time.sleep(AWAY_SECONDS)
        log_bytes = max(other.metric("quorate_raftstore_log_bytes") for other in others)
        began = time.monotonic()
        self._start(node)
        self.cluster.await_health()
        outcome.notes.append(f"after {AWAY_SECONDS / 60:g} min and {log_bytes / 1e6:,.0f} MB of log, "
                             f"caught up in {time.monotonic() - began:.0f} s")
        snapshots = node.metric("quorate_raftstore_snapshots_received_total")
        outcome.require(snapshots == 0, f"{snapshots:,.0f} snapshots")

    def rebuild(self, outcome: Outcome) -> None:
        node = self._follower()
        self._withdraw(node)
        node.erase()
        self._receive_copies(outcome, node)

    def join(self, outcome: Outcome) -> None:
        node = next(slot for slot in self.cluster.slots if not slot.data.exists())
        self._receive_copies(outcome, node)
        outcome.notes.append(f"it holds {stored_bytes(node.data) / 1e9:.1f} GB")

    def decommission(self, outcome: Outcome) -> None:
        node = self._follower()
        self._withdraw(node)
        number = self.cluster.status(node)["node"]
        with ThreadPoolExecutor() as pool:
            removal = pool.submit(command, "decommission", str(number), "--url", self._any().url)
            self._follow_copies(outcome, number, lambda _: removal.done())
            removal.result()
        node.await_end()
        node.erase()
        self.cluster.await_health()

    def index(self, _: Outcome) -> None:
        self._any().rows("create index concurrently item_amount on item (amount, digest)")

    def analyze(self, _: Outcome) -> None:
        self._any().rows("analyze item")

    def backup(self, outcome: Outcome) -> None:
        shutil.rmtree(self.backups, ignore_errors=True)
        self._back_up(outcome, "--keep-history", "20m")  # short, since a hold outlasts a run that ends here

    def incremental(self, outcome: Outcome) -> None:
        outcome.notes.append(f"{self.tables.change_one_percent(self._any()):,} rows changed beside those of the load")
        began, before = time.monotonic(), self._read_bytes()
        self._back_up(outcome, "--incremental", "--keep-history", "0")
        outcome.notes.append(f"the backup alone took {time.monotonic() - began:.0f} s, "
                             f"while the nodes read {(self._read_bytes() - before) / 1e9:.2f} GB")

    def restore(self, outcome: Outcome) -> None:
        """Restores into a new cluster of one node, which needs a third of the disk."""
        folder = self.cluster.folder / "restored"
        shutil.rmtree(folder, ignore_errors=True)  # of a run that was killed
        target = Cluster(folder)
        try:
            target.start(1)
            node, = target.running()
            began = time.monotonic()
            command("restore", str(self.backups), "--url", node.url)
            outcome.notes.append(f"the restore alone took {time.monotonic() - began:.0f} s")
            outcome.peak_bytes, outcome.usage = node.peak_resident_bytes(), node.usage()
            amounts = self.tables.check(node)
            if amounts not in self.backed_up_amounts:
                raise Failure(f"the restored amounts sum to {amounts}, which is not in {self.backed_up_amounts}")
        finally:
            target.stop()
            shutil.rmtree(target.folder)
        shutil.rmtree(self.backups)

    def delete(self, outcome: Outcome) -> None:
        self.bytes_before_delete = {node: _data_bytes(node) for node in self.cluster.running()}
        self.tables.drop(self._any())
        outcome.notes.append(f"{self.tables.delete_half(self._any()):,} rows deleted")

    def space(self, outcome: Outcome) -> None:
        freed = (len(self.tables.deleted.numbers) + len(self.tables.dropped.numbers)) * ROW_BYTES / self.tables.bytes

        def returned() -> float:
            return min((before - _data_bytes(node)) / (freed * min(before, self.tables.bytes))
                       for node, before in self.bytes_before_delete.items())

        deadline = time.monotonic() + RETURN_SECONDS_MAX
        wait_until("the space returns", lambda: returned() >= RETURNED_SHARE_MIN or time.monotonic() > deadline, 5)
        share = returned()
        outcome.require(share >= RETURNED_SHARE_MIN, f"{share:.0%} of the deleted rows' space has returned on every node")

    def _back_up(self, outcome: Outcome, *options: str) -> None:
        least, before = self.amounts + self.traffic.committed(), stored_bytes(self.backups)
        command("backup", str(self.backups), "--url", self._any().url, *options)
        self.backed_up_amounts = range(least, self.amounts + self.traffic.sent() + 1)
        outcome.notes.append(f"{(stored_bytes(self.backups) - before) / 1e9:.2f} GB of files")

    def _follow_copies(self, outcome: Outcome, number: int, is_done: Callable[[float], bool]) -> None:
        """Reads a node's progress until `is_done`, which gets the seconds since the last report of progress."""
        estimates: list[tuple[float, str, str]] = []
        reported = time.monotonic()

        def poll() -> bool:
            nonlocal reported
            found = {row["topic"]: row["verdict"] for row in self._any().rows("show health") if row["subject"] == str(number)}
            if "progress" in found:
                reported = time.monotonic()
                if "time left" in found:
                    estimates.append((reported, found["progress"], found["time left"]))
            return is_done(time.monotonic() - reported)

        wait_until("the copies end", poll, 1)
        if not estimates:
            outcome.require(False, "no progress and remaining time were shown")
            return
        moment, percent, seconds = estimates[len(estimates) // 2]
        outcome.notes.append(f"at {percent} % it expected {seconds} s more and took {reported - moment:.0f}")

    def _receive_copies(self, outcome: Outcome, node: Node) -> None:
        self._launch(node)
        wait_until("the node is a member", lambda: self.cluster.status(node))
        self._follow_copies(outcome, self.cluster.status(node)["node"],
                            lambda seconds: seconds > COPIES_QUIET_SECONDS and self.cluster.is_healthy())
        outcome.waited_seconds = COPIES_QUIET_SECONDS

    def _read_bytes(self) -> int:
        return sum(node.usage().read_bytes for node in self.cluster.running())

    def _any(self) -> Node:
        return self.traffic.gateways[0]

    def _follower(self) -> Node:
        leading = self.cluster.leading()
        return next(node for node in self.cluster.running() if node is not leading)

    def _withdraw(self, node: Node) -> None:
        self.traffic.withdraw(node)
        self.traffic.await_moves()

    def _launch(self, node: Node) -> None:
        node.start("--join", ",".join(other.address for other in self.cluster.running()))

    def _start(self, node: Node) -> float:
        """Starts the node, and returns the seconds until it is ready."""
        began = time.monotonic()
        self._launch(node)
        wait_until("the node is ready", node.is_ready)
        return time.monotonic() - began


def _data_bytes(node: Node) -> int:
    return stored_bytes(Path(node.data, "kv"))
