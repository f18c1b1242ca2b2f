"""The steps of spread.sh. A CLUSTER is one argument, with PID:SQL_PORT:HTTP_PORT of each node in the order of their ids.

    prepare CLUSTER              loads, scatters and warms up
    measure PART...              alternates the parts, each NAME,CLUSTER[,CLUSTER], and prints a line of JSON for each run
    oracle CLUSTER               prints a line of JSON for each number of clients
    report                       turns those lines into Markdown
"""

import json
import math
import os
import re
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple
from urllib.request import urlopen

from quota import Jvm, limited

QUOTA = float(os.environ.get("QUOTA", "0.2"))
CLIENTS_PER_NODE = int(os.environ.get("CLIENTS_PER_NODE", "8"))
WAREHOUSES_PER_NODE = int(os.environ.get("WAREHOUSES_PER_NODE", "4"))
SHRINK = int(os.environ.get("TPCC_SHRINK", "20"))
ROUNDS = int(os.environ.get("ROUNDS", "3"))
SECONDS_PER_RUN = int(os.environ.get("SECONDS_PER_RUN", "30"))
WARM_UP_SECONDS = int(os.environ.get("WARM_UP_SECONDS", "60"))
SETTLE_SECONDS = int(os.environ.get("SETTLE_SECONDS", "180"))

SHORT_RUN_SECONDS = max(1, SECONDS_PER_RUN // 3)
ORACLE_CLIENTS_PER_NODE = (1, 32)
POLL_SECONDS = 2
STEADY_POLLS = 3
WARM_JIT_SHARE = 0.03

# A run beyond one of these limits is marked in the report.
JIT_SHARE_MAX = 0.1
QUOTA_USE_MIN = 0.9
IDLE_CORES_MIN = 0.1


class Node:
    def __init__(self, text: str) -> None:
        pid, self.port, self.http_port = text.split(":")
        self.jvm = Jvm(int(pid))

    def ask(self, statement: str) -> list[list[str]]:
        output = subprocess.check_output(["psql", "-qXAt", "-c", statement, url_of([self])], text=True)
        return [line.split("|") for line in output.splitlines()]

    def timestamps(self) -> float:
        """How many it has handed out as the oracle's leader."""
        with urlopen(f"http://127.0.0.1:{self.http_port}/metrics") as page:
            return float(re.search(r"^quorate_tso_timestamps_total\S* (\S+)", page.read().decode(), re.MULTILINE)[1])


Cluster = list[Node]


class Use(NamedTuple):
    """Rates over a time. The lists are by node."""

    cores: list[float]
    timestamps: list[float]
    jit_cores: float
    idle_cores: float


def url_of(nodes: list[Node]) -> str:
    return "postgresql://quorate@" + ",".join(f"127.0.0.1:{node.port}" for node in nodes) + "/quorate"


def tpcc_command(step: str, nodes: list[Node], *options: object) -> list[str]:
    """A client lives for one run, in which its optimizing compiler would take more CPU time than it saves."""
    java = f"QUORATE_JAVA_OPTS={os.environ['QUORATE_JAVA_OPTS']} -XX:TieredStopAtLevel=1"
    return ["env", java, os.environ["QUORATE"], "tpcc", step, "--url", url_of(nodes), *map(str, options)]


def layout_of(cluster: Cluster) -> list[list[str]]:
    """The slice, leader and replicas of the regions of the warehouses' group, each combination once."""
    return cluster[0].ask(
        "select distinct slice, leader, array_to_string(replicas, ',') from quorate_internal.table_regions"
        " where colocation_group = 'tpcc_warehouse' order by 1, 2, 3"
    )


def fault_of(layout: list[list[str]], nodes: int) -> str | None:
    """Why the slices are not yet spread evenly."""
    warehouses = WAREHOUSES_PER_NODE * nodes
    if len(layout) != warehouses or len({each[0] for each in layout}) != warehouses:
        return "the regions of some slices are on different nodes"
    leaders = Counter(leader for _, leader, _ in layout)
    if any(leaders[str(node)] != WAREHOUSES_PER_NODE for node in range(1, nodes + 1)):
        return f"the nodes lead {dict(leaders)} slices"
    replicas = Counter(node for _, _, members in layout for node in members.split(","))
    if replicas.total() != 3 * warehouses or any(abs(count - 3 * WAREHOUSES_PER_NODE) > 1 for count in replicas.values()):
        return f"the nodes hold {dict(replicas)} slices"
    return None


def settle(cluster: Cluster) -> None:
    """Waits until the slices are spread evenly and nothing moves any more, or the time is up."""
    deadline = time.monotonic() + SETTLE_SECONDS
    previous, steady = None, 0
    while True:
        layout = layout_of(cluster)
        fault = fault_of(layout, len(cluster))
        steady = steady + 1 if layout == previous else 0
        if (fault is None and steady >= STEADY_POLLS) or time.monotonic() > deadline:
            print(f"layout: {fault or 'even'}:", *map(":".join, layout), file=sys.stderr)
            return
        previous = layout
        time.sleep(POLL_SECONDS)


def scatter(cluster: Cluster) -> None:
    gateway = cluster[0]
    deadline = time.monotonic() + SETTLE_SECONDS
    # SCATTER deals to the nodes that its gateway knows to be live.
    while sum("live" in node for node in gateway.ask("show nodes")) < len(cluster):
        if time.monotonic() > deadline:
            sys.exit("spread.py: not all nodes are live")
        time.sleep(POLL_SECONDS)
    cuts = ",".join(f"({warehouse})" for warehouse in range(2, WAREHOUSES_PER_NODE * len(cluster) + 1))
    gateway.ask(f"alter table tpcc_warehouse split at {cuts}")
    gateway.ask("alter table tpcc_warehouse scatter")


def watch(nodes: list[Node], seconds: int) -> Use:
    def read() -> list[float]:
        _, _, _, _, idle, iowait, *_ = Path("/proc/stat").read_text().split()
        return [
            time.monotonic(),
            sum(node.jvm.jit_seconds() for node in nodes),
            (int(idle) + int(iowait)) / os.sysconf("SC_CLK_TCK"),
            *(node.jvm.work_seconds() for node in nodes),
            *(node.timestamps() for node in nodes),
        ]

    first = read()
    time.sleep(max(0, first[0] + seconds - time.monotonic()))
    elapsed, *counts = (after - before for before, after in zip(first, read(), strict=True))
    jit, idle, *by_node = (count / elapsed for count in counts)
    return Use(by_node[: len(nodes)], by_node[len(nodes) :], jit, idle)


@contextmanager
def running(commands: list[list[str]]) -> Iterator[list[subprocess.Popen]]:
    with ExitStack() as stack:
        clients = []
        for command in commands:
            clients.append(stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)))
            stack.callback(clients[-1].kill)
        yield clients


def rate_of(client: subprocess.Popen, pattern: str) -> float:
    """Not a number if the client failed, as it does when cold nodes end no transaction in time."""
    output = client.stdout.read()
    if client.wait() != 0:
        print(f"{output}spread.py: a client failed: {' '.join(client.args)}", file=sys.stderr)
        return math.nan
    return float(re.search(pattern, output, re.MULTILINE)[1])


def gateway_of(client: int, nodes: int) -> int:
    """Both clients and SCATTER take warehouses in turn, so dealing clients out in turn would put each on its leader.
    Instead one client of each round stays there, and the others rotate."""
    stays, leader = client // nodes % nodes, client % nodes
    others = [node for node in range(nodes) if node != stays]
    return leader if leader == stays else others[(others.index(leader) + 1) % len(others)]


def tpcc(clusters: list[Cluster], seconds: int) -> tuple[float, Use]:
    commands = []
    for cluster in clusters:
        gateways = [cluster[gateway_of(client, len(cluster))] for client in range(CLIENTS_PER_NODE * len(cluster))]
        commands.append(tpcc_command("run", gateways, "--clients", len(gateways), "--warm-up", SHORT_RUN_SECONDS, "--seconds", seconds))
    with running(commands) as clients:
        for client in clients:
            next((line for line in client.stdout if line.startswith("Measuring")), None)
        use = watch(sum(clusters, []), seconds)
        return sum(rate_of(client, r"^all +\d+ +(\S+)") for client in clients), use


def pgbench(script: str, gateways: list[Node], clients_each: int, watched: list[Node], seconds: int) -> tuple[float, Use]:
    command = ["pgbench", "-n", "-M", "prepared", "-f", "-", "-c", str(clients_each), "-T", str(seconds)]
    with running([[*command, url_of([gateway])] for gateway in gateways]) as clients:
        for client in clients:
            client.stdin.write(script)
            client.stdin.close()
        use = watch(watched, seconds)
        return sum(rate_of(client, r"^tps = (\S+)") for client in clients), use


def point_reads(clusters: list[Cluster], seconds: int) -> tuple[float, Use]:
    script = (
        f"\\set warehouse random(1, {WAREHOUSES_PER_NODE * len(clusters[0])})\n"
        f"\\set item random(1, {100_000 // SHRINK})\n"
        "select s_quantity, s_data from tpcc_stock where s_w_id = :warehouse and s_i_id = :item;\n"
    )
    nodes = sum(clusters, [])
    return pgbench(script, nodes, CLIENTS_PER_NODE, nodes, seconds)


WORKLOADS = {name: {"tpcc": tpcc, "point_reads": point_reads}[name] for name in os.environ["WORKLOADS"].split()}


def warm_up(runs: list[Callable[[], tuple[float, Use]]], seconds: int) -> None:
    """Repeats the runs in turn, without quotas, until the JIT is idle in all of them or the time is up."""
    deadline = time.monotonic() + seconds
    while True:
        results = [run() for run in runs]
        print("warming up:", "; ".join(f"{rate:.0f}/s, JIT {use.jit_cores:.2f} cores" for rate, use in results), file=sys.stderr)
        if time.monotonic() > deadline or all(rate > 0 and use.jit_cores <= WARM_JIT_SHARE * sum(use.cores) for rate, use in results):
            return


def prepare(cluster: Cluster) -> None:
    load = tpcc_command("load", cluster[:1], "--warehouses", WAREHOUSES_PER_NODE * len(cluster), "--shrink", SHRINK)
    subprocess.run(load, stdout=sys.stderr, check=True)
    scatter(cluster)
    runs = [partial(run, [cluster], 2 * SECONDS_PER_RUN if run is tpcc else SHORT_RUN_SECONDS) for run in WORKLOADS.values()]
    warm_up(runs, WARM_UP_SECONDS * len(cluster))
    settle(cluster)


def record(**result: object) -> None:
    """Also on stderr, so that a later failure loses no result."""
    for stream in (sys.stdout, sys.stderr):
        print(json.dumps(result), file=stream)


def require_rates(rates: list[float]) -> None:
    if any(map(math.isnan, rates)):
        sys.exit("spread.py: a client failed in a measured run")


def measure_once(part: str, workload: str, clusters: list[Cluster]) -> float:
    layouts = [layout_of(cluster) for cluster in clusters]
    faults = [fault for layout in layouts if (fault := fault_of(layout, len(clusters[0])))]
    with limited([node.jvm for cluster in clusters for node in cluster], QUOTA):
        rate, use = WORKLOADS[workload](clusters, SECONDS_PER_RUN if workload == "tpcc" else SHORT_RUN_SECONDS)
    moved = [layout_of(cluster) for cluster in clusters] != layouts
    record(part=part, workload=workload, rate=rate, moved=moved, faults=faults, **use._asdict())
    return rate


def measure(parts: dict[str, list[Cluster]]) -> None:
    rates = [measure_once(part, workload, clusters) for workload in WORKLOADS for _ in range(ROUNDS) for part, clusters in parts.items()]
    if "tpcc" in WORKLOADS:
        for cluster in {cluster[0].port: cluster for clusters in parts.values() for cluster in clusters}.values():
            subprocess.run(tpcc_command("check", cluster[:1]), stdout=sys.stderr, check=True)
    require_rates(rates)


def oracle(cluster: Cluster) -> None:
    """Clients on the other nodes draw timestamps, so that the oracle's node does nothing else."""

    def draw(clients: int) -> tuple[float, Use]:
        idle = watch(cluster, POLL_SECONDS).timestamps
        host = cluster[idle.index(max(idle))]
        gateways = [node for node in cluster if node is not host]
        return pgbench("select txid_current();\n", gateways, clients, [host, *gateways], SHORT_RUN_SECONDS)

    # READ COMMITTED may take a timestamp that was fetched ahead.
    os.environ["PGOPTIONS"] = r"-c default_transaction_isolation=repeatable\ read"
    warm_up([partial(draw, CLIENTS_PER_NODE)], WARM_UP_SECONDS)
    rates = []
    for clients in ORACLE_CLIENTS_PER_NODE:
        rate, use = draw(clients)
        record(part="oracle", clients=clients, rate=rate, moved=any(use.timestamps[1:]), faults=[], **use._asdict())
        rates.append(rate)
    require_rates(rates)


def doubts_of(result: dict) -> str:
    has_quota = result["part"] != "oracle"
    doubts = {
        "JIT busy": result["jit_cores"] > JIT_SHARE_MAX * sum(result["cores"]),
        "quota unused": has_quota and min(result["cores"]) < QUOTA_USE_MIN * QUOTA,
        "machine saturated": has_quota and result["idle_cores"] < IDLE_CORES_MIN,
        "placement changed": result["moved"],
        f"uneven layout ({'; '.join(result['faults'])})": result["faults"],
        "client failed": math.isnan(result["rate"]),
    }
    return ", ".join(doubt for doubt, applies in doubts.items() if applies)


def print_table(rows: list[dict[str, str]]) -> None:
    if rows:
        for cells in (rows[0], ["---"] * len(rows[0]), *(row.values() for row in rows)):
            print("|", " | ".join(cells), "|")
        print()


def report() -> None:
    results = [json.loads(line) for line in sys.stdin]
    runs = [each for workload in WORKLOADS for each in results if each.get("workload") == workload]
    rates: dict[tuple[str, str], list[float]] = {}
    for each in runs:
        rates.setdefault((each["workload"], each["part"]), []).append(each["rate"])
    ratios = {
        (workload, part): [rate / three for rate, three in zip(own, rates.get((workload, "three"), []))]
        for (workload, part), own in rates.items()
    }
    print_table([
        {
            "Workload": workload,
            "Part": part,
            "Median transactions/s": f"{median(rates[workload, part]):.0f}",
            "× three (lowest round)": f"{median(rounds):.2f} ({min(rounds):.2f})" if rounds else "",
        }
        for (workload, part), rounds in ratios.items()
    ])
    print_table([
        {
            "Workload": each["workload"],
            "Part": each["part"],
            "Transactions/s": f"{each['rate']:.0f}",
            "CPU ms each": f"{1000 * sum(each['cores']) / each['rate']:.2f}",
            "Timestamps each": f"{sum(each['timestamps']) / each['rate']:.1f}",
            f"% of {QUOTA} cores, by node": ", ".join(f"{100 * cores / QUOTA:.0f}" for cores in each["cores"]),
            "JIT cores": f"{each['jit_cores']:.2f}",
            "Idle cores": f"{each['idle_cores']:.2f}",
            "Doubts": doubts_of(each),
        }
        for each in runs
    ])
    print_table([
        {
            "Clients per gateway": str(each["clients"]),
            "Statements/s": f"{each['rate']:.0f}",
            "Timestamps/s": f"{each['timestamps'][0]:.0f}",
            "Cores of the oracle's node": f"{each['cores'][0]:.2f}",
            "Timestamps/s per core": f"{each['timestamps'][0] / each['cores'][0]:.0f}",
            "Doubts": doubts_of(each),
        }
        for each in results
        if each["part"] == "oracle"
    ])


def cluster_of(text: str) -> Cluster:
    return [Node(each) for each in text.split()]


if __name__ == "__main__":
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)  # so that the control groups are removed
    match sys.argv[1:]:
        case ["prepare", text]:
            prepare(cluster_of(text))
        case ["measure", *parts]:
            measure({name: [cluster_of(text) for text in texts] for name, *texts in (part.split(",") for part in parts)})
        case ["oracle", text]:
            oracle(cluster_of(text))
        case ["report"]:
            report()
        case _:
            sys.exit(__doc__)
