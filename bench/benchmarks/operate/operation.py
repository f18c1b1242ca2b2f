"""Runs the steps, and measures each."""

import gc
import time
from collections.abc import Callable
from functools import partial

from harness.options import SCALE, SECONDS, WARM_UP
from harness.processes import Failure, progress
from harness.run import Run
from harness.systems import stored_bytes

from . import report
from .cluster import Cluster, await_long, peak_resident_bytes, rows
from .options import BESIDE_TRAFFIC, NEEDS, REGIONS, RESULTS, SMALLER
from .steps import Outcome, Steps
from .tables import ROW_BYTES, Tables
from .traffic import Latency, Traffic

STATEMENTS_PER_SECOND = 400


def operate(run: Run) -> None:
    for name in run.workloads:
        if NEEDS.get(name, name) not in run.workloads:
            raise Failure(f"the step {name} needs the step {NEEDS[name]} in the same run")
    smaller = report.read(file) if (file := run[SMALLER]) else {}
    run.require_disk(6e9 * run[SCALE])
    gc.disable()  # its pauses would count as latency
    operation = Operation(run)
    operation.run_steps()
    report.judge(operation.results, smaller)


class Operation:
    def __init__(self, run: Run) -> None:
        self.run = run
        self.cluster = Cluster(run.start_quorate())
        self.tables = Tables(run[SCALE])
        self.traffic: Traffic | None = None
        self.results: dict[str, report.Result] = {}

    def run_steps(self) -> None:
        run = self.run
        self.cluster.await_health()
        self.measure("load", self.load)
        if "idle" in run.workloads:
            self.settle()
            self.measure("idle", self.idle)
        self.traffic = traffic = Traffic(self.cluster.running(), self.tables.kept.numbers, STATEMENTS_PER_SECOND)
        time.sleep(run[WARM_UP])
        self.measure("quiet", lambda _: time.sleep(run[SECONDS]))
        steps = Steps(run, self.cluster, self.tables, traffic)
        for name in BESIDE_TRAFFIC:
            if name in run.workloads:
                self.measure(name, getattr(steps, name))
        traffic.stop()
        self.traffic = None
        if "check" in run.workloads:
            self.measure("check", partial(self.check, range(traffic.committed(), traffic.sent() + 1)))

    def load(self, outcome: Outcome) -> None:
        before = self.cluster.usage()
        self.tables.load(self.cluster.leading())
        self.settle()
        written = (self.cluster.usage().written_bytes - before.written_bytes) / (3 * self.tables.bytes)
        outcome.notes += [f"{self.tables.bytes // ROW_BYTES:,} rows", f"{written:.1f} bytes written for each byte on each replica",
                          f"{min(stored_bytes(node.data) for node in self.cluster.running()) / 1e9:.1f} GB on each disk"]
        self.tables.split(self.cluster.leading(), self.run[REGIONS])

    def settle(self) -> None:
        """Waits until the nodes together use less than a quarter of a core."""
        await_long("background work ends", lambda: self.cores(5) < 0.25)

    def cores(self, seconds: float) -> float:
        before = self.cluster.usage()
        time.sleep(seconds)
        return (self.cluster.usage().cpu_seconds - before.cpu_seconds) / seconds

    def idle(self, outcome: Outcome) -> None:
        regions = len(rows(self.cluster.leading(), "show regions"))
        outcome.notes.append(f"{regions:,} regions take {60 * self.cores(self.run[SECONDS]) / 3:.1f} CPU seconds a minute on each node")

    def check(self, amounts: range, outcome: Outcome) -> None:
        node = self.cluster.leading()
        found = self.tables.check(node)
        if found not in amounts:
            raise Failure(f"the amounts sum to {found}, which is not in {amounts}")
        rows(node, "admin check table item")
        replicas = rows(node, "admin check replicas")
        problems = [row for row in replicas if row["result"] != "consistent"]
        if problems:
            raise Failure(f"the check of the replicas reports {problems[:5]}")
        outcome.notes.append(f"rows, amounts, indexes and the replicas of {len(replicas):,} regions are right")

    def latency(self) -> Latency:
        return self.traffic.take() if self.traffic else Latency(0, 0, 0, [])

    def peak_bytes(self) -> int:
        return max(map(peak_resident_bytes, self.cluster.running()))

    def measure(self, name: str, step: Callable[[Outcome], None]) -> None:
        progress(f"{time.strftime('%T')} {name}")
        outcome = Outcome()
        self.peak_bytes()
        errors = self.latency().errors  # of the warm-up, or between two steps
        began, before = time.monotonic(), self.cluster.usage()
        step(outcome)
        seconds, after = time.monotonic() - began - outcome.waited_seconds, self.cluster.usage()
        for node in self.cluster.running():
            if self.traffic and node not in self.traffic.gateways:
                self.traffic.admit(node)
        latency = self.latency()
        quiet = self.results.get("quiet", latency)
        self.results[name] = report.Result(
            self.tables.bytes, seconds, after.read_bytes - before.read_bytes + outcome.usage.read_bytes,
            after.written_bytes - before.written_bytes + outcome.usage.written_bytes, max(self.peak_bytes(), outcome.peak_bytes),
            latency.p99_millis, quiet.p99_millis, latency.max_millis, errors + latency.errors, outcome.notes, outcome.missed)
        progress(" | ".join(report.row(name, self.results[name])))
        if file := self.run[RESULTS]:
            report.write(file, self.results)
