"""Operates a loaded cluster beside a steady load. bench/size.sh lists the options, and docs/internals/benchmarks.md has the method."""

import gc
import os
import signal
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import report
from clusters import Failure
from nodes import Cluster, Usage, command, stored_bytes, wait_until
from steps import Outcome, Steps
from tables import ROW_BYTES, Tables
from traffic import Latency, Traffic

GIGABYTES = float(os.environ["GIGABYTES"])
REGIONS = int(os.environ["REGIONS"])
STEPS = os.environ.get("STEPS", " ".join(["idle", *Steps.NAMES, "check"])).split()
PER_SECOND = float(os.environ.get("STATEMENTS_PER_SECOND", "400"))
WARM_UP_SECONDS = float(os.environ.get("WARM_UP_SECONDS", "90"))
QUIET_SECONDS = 60
IDLE_SECONDS = float(os.environ.get("IDLE_SECONDS", "60"))
NEEDS = {"decommission": "join", "incremental": "backup", "restore": "backup", "space": "delete"}


class Run:
    def __init__(self, folder: Path) -> None:
        self.cluster = Cluster(folder)
        self.tables = Tables(GIGABYTES)
        self.traffic: Traffic | None = None
        self.quiet_p99_millis = 0.0

    def run(self) -> None:
        self.cluster.start(3)
        node = self.cluster.leading()
        node.rows("drop index if exists item_amount")
        self.measure("load", self.load)
        if "idle" in STEPS:
            self.settle()
            self.measure("idle", self.idle)
        amounts = int(node.rows("select sum(amount) from item")[0]["sum"])
        self.traffic = traffic = Traffic(self.cluster.running(), self.tables.kept.numbers, PER_SECOND)
        time.sleep(WARM_UP_SECONDS)
        self.measure("quiet", lambda _: time.sleep(QUIET_SECONDS))
        steps = Steps(self.cluster, self.tables, traffic, amounts)
        for name in Steps.NAMES:
            if name in STEPS:
                self.measure(name, getattr(steps, name))
        traffic.stop()
        self.traffic = None
        if "check" in STEPS:
            self.measure("check", partial(self.check, range(amounts + traffic.committed(), amounts + traffic.sent() + 1)))

    def load(self, outcome: Outcome) -> bool:
        """Loads what is missing. Returns False unless that was everything, so that the figures of the whole load stay."""
        before = self.usage()
        rows = self.tables.load(self.cluster.leading())
        if rows:
            self.settle()
            written = (self.usage().written_bytes - before.written_bytes) / (3 * rows * ROW_BYTES)
            outcome.notes += [f"{rows:,} rows", f"{written:.1f} bytes written for each byte on each replica",
                              f"{min(stored_bytes(node.data) for node in self.cluster.running()) / 1e9:.1f} GB on each disk"]
        if REGIONS:
            self.tables.split(self.cluster.leading(), REGIONS)
        return rows * ROW_BYTES == self.tables.bytes

    def settle(self) -> None:
        """Waits until the nodes together use less than a quarter of a core."""
        wait_until("background work ends", lambda: self.cores(5) < 0.25)

    def cores(self, seconds: float) -> float:
        before = self.usage()
        time.sleep(seconds)
        return (self.usage().cpu_seconds - before.cpu_seconds) / seconds

    def idle(self, outcome: Outcome) -> None:
        regions = len(self.cluster.leading().rows("show regions"))
        outcome.notes.append(f"{regions:,} regions take {60 * self.cores(IDLE_SECONDS) / 3:.1f} CPU seconds a minute on each node")

    def check(self, amounts: range, outcome: Outcome) -> None:
        node = self.cluster.leading()
        found = self.tables.check(node)
        if found not in amounts:
            raise Failure(f"the amounts sum to {found}, which is not in {amounts}")
        node.rows("admin check table item")
        replicas = node.rows("admin check replicas")
        problems = [row for row in replicas if row["result"] != "consistent"]
        if problems:
            raise Failure(f"the check of the replicas reports {problems[:5]}")
        outcome.notes.append(f"rows, amounts, indexes and the replicas of {len(replicas):,} regions are right")

    def usage(self) -> Usage:
        return Usage(*map(sum, zip(*(node.usage() for node in self.cluster.slots))))

    def latency(self) -> Latency:
        return self.traffic.take() if self.traffic else Latency(0, 0, 0, [])

    def peak_bytes(self) -> int:
        return max(node.peak_resident_bytes() for node in self.cluster.running())

    def measure(self, name: str, step: Callable[[Outcome], bool | None]) -> None:
        print(f"{time.strftime('%T')} {name}", file=sys.stderr, flush=True)
        outcome = Outcome()
        self.peak_bytes()
        errors = self.latency().errors  # of the warm-up, or between two steps
        began, before = time.monotonic(), self.usage()
        if step(outcome) is False:
            return
        seconds, after = time.monotonic() - began - outcome.waited_seconds, self.usage()
        for node in self.cluster.running():
            if self.traffic and node not in self.traffic.gateways:
                self.traffic.admit(node)
        latency = self.latency()
        if name == "quiet":
            self.quiet_p99_millis = latency.p99_millis
        result = report.Result(self.tables.bytes, seconds, after.read_bytes - before.read_bytes + outcome.usage.read_bytes,
                               after.written_bytes - before.written_bytes + outcome.usage.written_bytes,
                               max(self.peak_bytes(), outcome.peak_bytes),
                               latency.p99_millis, self.quiet_p99_millis, latency.max_millis, errors + latency.errors,
                               outcome.notes, outcome.missed)
        report.save(self.cluster.folder, name, result)
        missed, short = report.verdicts(name, result, None)
        print(report.row(name, result), *missed, *short, sep="\n", file=sys.stderr, flush=True)


def operate(folder: Path) -> bool:
    """Runs the steps, prints the results that the folder has, and returns whether they meet all requirements."""
    if STEPS:
        run = Run(folder)
        try:
            run.run()
        finally:
            run.cluster.stop()
    results = report.read(folder)
    smaller = report.read(Path(os.environ["SMALLER"])) if "SMALLER" in os.environ else {}
    print(f"{GIGABYTES:g} GB of rows on each of three nodes, {PER_SECOND:g} statements a second, {os.cpu_count()} cores\n")
    print(report.table(results), end="\n\n")
    verdicts = [report.verdicts(name, result, smaller.get(name)) for name, result in results.items()]
    lines = [line for missed, short in verdicts for line in missed + short]
    print("\n".join(lines or ["These steps meet their requirements."]))
    return not any(missed for missed, _ in verdicts)


def main() -> bool:
    for name in STEPS:
        if name not in ("idle", *Steps.NAMES, "check"):
            raise Failure(f"STEPS has the unknown step {name}")
        if NEEDS.get(name, name) not in STEPS:
            raise Failure(f"the step {name} needs the step {NEEDS[name]} in the same run")
    if "SMALLER" in os.environ and not report.read(Path(os.environ["SMALLER"])):
        raise Failure(f"SMALLER names {os.environ['SMALLER']}, which has no results")
    os.environ.setdefault("QUORATE_AOT", "wait")
    command("--version")  # builds and trains on first use
    gc.disable()  # its pauses would count as latency
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the nodes are stopped
    if "KEPT" in os.environ:
        return operate(Path(os.environ["KEPT"]))
    with tempfile.TemporaryDirectory(prefix="quorate-bench.") as folder:
        return operate(Path(folder))


try:
    sys.exit(0 if main() else 1)
except Failure as failure:
    sys.exit(f"size.sh: {failure}")
