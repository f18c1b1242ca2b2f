"""The steps of bench/sustained.sh, which starts and stops the servers. Ports are lists, and FOLDER holds the nodes' data.

    validate | probe NODE_PORTS FOLDER | load PORTS | measure NODE_PORTS PG_PORTS FOLDER RESULTS | judge RESULTS
"""

import json
import os
import shutil
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import gauges
import settings
import workload
from processes import Failure, paused
from servers import System
from verdict import FULL_MINUTES, Minute, Node, Phases, Run
from workload import Clients, Slice

MINUTES_MIN = 9
ROUND_SECONDS = 30  # each system has one slice in a round
POSTGRES_SHARE = 0.2
SETTLING_SECONDS = 1  # after a pause, under load but not measured


def minutes() -> int:
    text = os.environ.get("MINUTES") or str(FULL_MINUTES)
    if not text.isdecimal() or int(text) < MINUTES_MIN:
        raise Failure(f"MINUTES is a whole number of {MINUTES_MIN} or more, not '{text}'")
    return int(text)


def validate() -> None:
    minutes()
    if settings.CLIENTS < 3:
        raise Failure("CLIENTS is 3 or more, so that each node has one")
    if not shutil.which("ss"):
        raise Failure("ss is not installed")


def read_nodes(node_ports: str, folder: str) -> list[Node]:
    return [gauges.read_node(int(port), Path(folder, f"q{n}")) for n, port in enumerate(node_ports.split(), 1)]


def measure(node_ports: str, pg_ports: str, folder: str, results: str) -> None:
    """Appends each minute to the results. The minutes follow the clock, as the history window does."""
    with tempfile.TemporaryDirectory() as scripts, open(results, "a", encoding="utf-8") as file:
        quorate, postgres = Clients(System(node_ports), Path(scripts)), Clients(System(pg_ports), Path(scripts))

        def record(number: int) -> None:
            rates = run_minute(quorate, postgres, began + number * settings.MINUTE_SECONDS)
            with paused(postgres.system.pids):
                minute = rates._replace(nodes=read_nodes(node_ports, folder))
            print(json.dumps(minute), file=file, flush=True)
            print(row(number, minute), file=sys.stderr, flush=True)

        held = Phases(minutes()).held
        print(HEADER, file=sys.stderr)
        with workload.open_transaction(quorate.system):
            began = time.monotonic()
            for number in held:
                record(number)
        for number in range(held.stop, minutes() + 1):
            record(number)
        quorate.check()
        postgres.check()


def run_minute(quorate: Clients, postgres: Clients, end: float) -> Minute:
    """Alternates between the systems until the time `end`. The result has no nodes yet."""
    rounds = max(1, settings.MINUTE_SECONDS // ROUND_SECONDS)
    round_seconds = settings.MINUTE_SECONDS / rounds
    ours: list[Slice] = []
    theirs: list[Slice] = []
    unmeasured = 0
    for rounds_left in reversed(range(rounds)):
        with paused(quorate.system.pids):
            postgres.run(SETTLING_SECONDS)
            theirs.append(postgres.run(max(1, round(POSTGRES_SHARE * round_seconds))))
        with paused(postgres.system.pids):
            unmeasured += quorate.run(SETTLING_SECONDS).transactions
            ours.append(quorate.run(max(1, round(end - rounds_left * round_seconds - time.monotonic()))))
    millis = sum((each.millis for each in ours), Counter())
    counts = sum((each.counts for each in ours), Counter())
    return Minute(rate(ours), rate(theirs), unmeasured + sum(each.transactions for each in ours),
                  {kind: millis[kind] / max(1, counts[kind]) for kind in workload.SCRIPTS}, [])


def rate(slices: list[Slice]) -> float:
    return sum(each.transactions for each in slices) / sum(each.seconds for each in slices)


HEADER = (f"| Minute | Quorate, tps | PostgreSQL, tps | Ratio | ms for {' / '.join(workload.SCRIPTS)} "
          "| Stored versions, MB | Sweep lag, s | Disk, MB | Outside the heap, MB | Live heap, MB | Resident heap, MB |\n"
          + "|---" * 11 + "|")


def row(number: int, minute: Minute) -> str:
    def by_node(field: str, unit: float) -> str:
        return " / ".join(f"{getattr(node, field) / unit:.0f}" for node in minute.nodes)

    cells = [number, f"{minute.quorate_per_second:.0f}", f"{minute.postgres_per_second:.0f}",
             f"{minute.quorate_per_second / minute.postgres_per_second:.2f}",
             " / ".join(f"{millis:.1f}" for millis in minute.latency_millis.values()),
             by_node("history_bytes", 1e6), by_node("sweep_lag_seconds", 1), by_node("disk_bytes", 1e6),
             by_node("native_bytes", 1e6), by_node("live_heap_bytes", 1e6), by_node("resident_heap_bytes", 1e6)]
    return f"| {' | '.join(map(str, cells))} |"


def judge(results: str) -> None:
    lines = map(json.loads, Path(results).read_text(encoding="utf-8").splitlines())
    recorded = [Minute(*rates, [Node(*node) for node in nodes]) for *rates, nodes in lines]
    if len(recorded) != minutes():
        raise Failure(f"{results} has {len(recorded)} minutes, but MINUTES is {minutes()}")
    run = Run(recorded)
    print(HEADER, *(row(number, minute) for number, minute in run.minutes.items()), sep="\n")
    print("\n| Minutes | Quorate, tps | PostgreSQL, tps | Ratio |\n|---|---|---|---|")
    for phase in (range(1, 2), run.phases.early, run.phases.middle, run.phases.last):
        quorate, postgres = run.rates(phase)
        print(f"| {phase.start - 1} to {phase[-1]} | {quorate:.0f} | {postgres:.0f} | {run.ratio(phase):.2f} |")
    print(f"\n| In the last {len(run.phases.last)} minutes | Found | Verdict |\n|---|---|---|")
    checks = run.checks()
    for check in checks:
        print(f"| {check.condition} | {check.found} | {'holds' if check.holds else 'FAILS'} |")
    failures = sum(not check.holds for check in checks)
    if failures:
        raise Failure(f"no steady state: {failures} of {len(checks)} conditions fail")


STEPS: dict[str, Callable[..., object]] = {
    "validate": validate,
    "probe": read_nodes,
    "load": lambda ports: workload.load(System(ports)),
    "measure": measure,
    "judge": judge,
}

if __name__ == "__main__":
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)  # so that paused servers are resumed
    try:
        STEPS[sys.argv[1]](*sys.argv[2:])
    except Failure as failure:
        sys.exit(f"sustained.sh: {failure}")
