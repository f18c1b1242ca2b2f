"""Causes each fault on each system, beside the clients."""

import random
import shutil
import threading
import time
from collections import Counter

from harness.options import ROUNDS, SECONDS, WARM_UP
from harness.processes import Failure, progress, wait_until
from harness.report import print_table
from harness.run import Run

from . import workload
from .clusters import NODES, Cluster, Patroni, QuorateCluster, heal, leader

CLIENTS_PER_NODE = 2
BEFORE_SECONDS = 10


def compare(run: Run, has_peer: bool) -> None:
    if has_peer and not (shutil.which("patroni") and shutil.which("etcd")):
        raise Failure("install patroni with its client for etcd, and etcd, or pass --peer none")
    warm_ups: dict[Cluster, int] = {QuorateCluster(run.start_quorate()): run[WARM_UP]}
    if has_peer:
        warm_ups[run.add(Patroni(run))] = 0
    for cluster in warm_ups:
        heal(cluster)
        workload.load(cluster)
    print_table(["Fault", "System", "Longest pause, ms", "It began after, s", "Failed transactions", "Longest before the fault, ms",
                 "Orders a second before", "After"],
                [[fault, cluster.name, *measure(cluster, fault, warm_up, run[SECONDS])]
                 for fault in run.workloads * run[ROUNDS] for cluster, warm_up in warm_ups.items()])


def measure(cluster: Cluster, fault: str, warm_up_seconds: int, after_seconds: int) -> list[str]:
    progress(f"{cluster.name}: {fault}")
    heal(cluster)
    stopped = threading.Event()
    clients = [workload.Client(cluster, node, stopped) for node in NODES for _ in range(CLIENTS_PER_NODE)]
    try:
        for client in clients:
            client.start()
        await_commits(clients)
        time.sleep(warm_up_seconds + BEFORE_SECONDS + random.random())  # at any phase of the heartbeats
        victim = leader(cluster)
        survivors = [client for client in clients if client.node != victim]
        began = time.monotonic()
        (cluster.kill if fault == "kill" else cluster.drain)(victim)
        await_commits(survivors)
        time.sleep(max(0, began + after_seconds - time.monotonic()))
        await_commits(survivors)
    finally:
        stopped.set()
    for client in clients:
        client.join()
    workload.check(cluster, survivors[0].node, clients)

    commits = [commit for client in survivors for commit in client.commits]
    before = [each.ended - each.began for each in commits if began - BEFORE_SECONDS < each.ended < began]
    after = sum(began <= each.ended < began + after_seconds for each in commits)
    longest = max((each for each in commits if each.ended >= began), key=lambda each: each.ended - each.began)
    errors = Counter(error for client in survivors for error in client.errors)
    return [f"{1000 * (longest.ended - longest.began):,.0f}", f"{longest.began - began:.1f}",
            ", ".join(f"{count} × {error}" for error, count in errors.most_common()) or "0",
            f"{1000 * max(before, default=float('nan')):,.0f}", f"{len(before) / BEFORE_SECONDS:,.0f}", f"{after / after_seconds:,.0f}"]


def await_commits(clients: list[workload.Client]) -> None:
    since = time.monotonic()
    wait_until("all clients commit", lambda: all(client.commits and client.commits[-1].began > since for client in clients))
