"""Runs the faults of bench/failover.sh and prints a row for each."""

import os
import random
import shutil
import signal
import sys
import tempfile
import threading
import time
from collections import Counter
from contextlib import ExitStack, closing
from pathlib import Path

import workload
from clusters import NODES, Cluster, Failure, Patroni, Quorate, wait_until

CLIENTS_PER_NODE = 2
BEFORE_SECONDS = 10
AFTER_SECONDS = 60  # from the fault on, so the pause is part of it


def measure(cluster: Cluster, fault: str, warmup_seconds: int) -> str:
    cluster.heal()
    stopped = threading.Event()
    clients = [workload.Client(cluster, node, stopped) for node in NODES for _ in range(CLIENTS_PER_NODE)]
    try:
        for client in clients:
            client.start()
        await_commits(clients)
        time.sleep(warmup_seconds + BEFORE_SECONDS + random.random())  # at any phase of the heartbeats
        victim = cluster.leader()
        survivors = [client for client in clients if client.node != victim]
        began = time.monotonic()
        (cluster.kill if fault == "kill" else cluster.drain)(victim)
        await_commits(survivors)
        time.sleep(max(0, began + AFTER_SECONDS - time.monotonic()))
        await_commits(survivors)
    finally:
        stopped.set()
    for client in clients:
        client.join()
    workload.check(cluster, survivors[0].node, clients)

    commits = [commit for client in survivors for commit in client.commits]
    before = [each.ended - each.began for each in commits if began - BEFORE_SECONDS < each.ended < began]
    after = sum(began <= each.ended < began + AFTER_SECONDS for each in commits)
    longest = max((each for each in commits if each.ended >= began), key=lambda each: each.ended - each.began)
    errors = Counter(error for client in survivors for error in client.errors)
    listed = ", ".join(f"{count} × {error}" for error, count in errors.most_common()) or "0"
    return (f"| {fault} | {cluster.name} | {1000 * (longest.ended - longest.began):,.0f} | {longest.began - began:.1f} "
            f"| {listed} | {1000 * max(before, default=float('nan')):,.0f} "
            f"| {len(before) / BEFORE_SECONDS:,.0f} | {after / AFTER_SECONDS:,.0f} |")


def await_commits(clients: list[workload.Client]) -> None:
    since = time.monotonic()
    wait_until("all clients commit", lambda: all(client.commits and client.commits[-1].began > since for client in clients))


def number(name: str, default: int) -> int:
    text = os.environ.get(name, str(default))
    if not text.isdecimal():
        raise Failure(f"{name} is a whole number, not '{text}'")
    return int(text)


def keep_logs(work: Path, target: Path) -> None:
    target.mkdir(parents=True, exist_ok=True)
    for log in work.glob("*/*.log"):
        shutil.copy(log, target / f"{log.parent.name}-{log.name}")


def main() -> None:
    rounds, warmup_seconds, faults = number("ROUNDS", 2), number("WARMUP", 8), os.environ.get("FAULTS", "kill drain").split()
    if sys.argv[1:] or not set(faults) <= {"kill", "drain"}:
        raise Failure("there are no arguments, and FAULTS is kill, drain or both")
    systems = [Quorate, Patroni] if number("PATRONI", 1) else [Quorate]
    if Patroni in systems and not (shutil.which("patroni") and shutil.which("etcd")):
        raise Failure("install patroni, python3-etcd and etcd-server, or set PATRONI=0")

    with ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="quorate-bench.")))
        work.chmod(0o755)
        if "LOGS" in os.environ:
            cleanup.callback(keep_logs, work, Path(os.environ["LOGS"]))
        clusters = []
        for system in systems:
            clusters.append(cleanup.enter_context(closing(system(work))))
            clusters[-1].heal()
            workload.load(clusters[-1])
        print("| Fault | System | Longest pause, ms | It began after, s | Failed transactions | Longest before the fault, ms "
              "| Orders a second before | In the minute after |")
        print("|---" * 8 + "|")
        for fault in faults * rounds:
            for cluster in clusters:
                print(measure(cluster, fault, warmup_seconds if isinstance(cluster, Quorate) else 0), flush=True)


signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
try:
    main()
except Failure as failure:
    sys.exit(f"failover: {failure}")
