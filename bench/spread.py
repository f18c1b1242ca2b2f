"""The steps of spread.sh: `spread.py measure LAYOUT "PORT..." "PID..."` prints a line of JSON, and `report` reads such lines."""

import json
import os
import subprocess
import sys
import time
from collections import Counter
from contextlib import suppress
from pathlib import Path

from threads import stat

ONE_LEADER = "one leader"
WAREHOUSES = int(os.environ["WAREHOUSES"])
CLIENTS = int(os.environ.get("CLIENTS", "12"))
POLL_SECONDS = 2
STEADY_POLLS = 3


def ask(port: str, statement: str) -> list[list[str]]:
    command = ["psql", "-qXAt", "-h", "127.0.0.1", "-p", port, "-U", "quorate", "-d", "quorate", "-c", statement]
    return [line.split("|") for line in subprocess.check_output(command, text=True).splitlines()]


def layout_of(port: str) -> list[list[str]]:
    """The slice, leader and replicas of the regions of the warehouses' group, each combination once."""
    return ask(
        port,
        "select distinct slice, leader, array_to_string(replicas, ',') from quorate_internal.table_regions"
        " where colocation_group = 'tpcc_warehouse' order by 1, 2, 3",
    )


def replicas_per_node(layout: list[list[str]], nodes: int) -> list[int]:
    counts = Counter(node for _, _, replicas in layout for node in replicas.split(","))
    return [counts[str(node)] for node in range(1, nodes + 1)]


def fault_of(name: str, layout: list[list[str]], port: str, nodes: int) -> str | None:
    """Why the regions are not yet where the layout wants them."""
    if name == ONE_LEADER:
        leaders = ask(port, "select distinct leader from quorate_internal.table_regions")
        return None if len(leaders) == 1 and leaders[0] != [""] else f"the leaders are {leaders}"
    if len(layout) != WAREHOUSES or len({each[0] for each in layout}) != WAREHOUSES:
        return f"the regions of some slices are on different nodes: {layout}"
    leaders = Counter(leader for _, leader, _ in layout)
    if any(leaders[str(node)] != WAREHOUSES // nodes for node in range(1, nodes + 1)):
        return f"the nodes lead {dict(leaders)} slices"
    replicas = replicas_per_node(layout, nodes)
    if sum(replicas) != 3 * WAREHOUSES or any(abs(count - 3 * WAREHOUSES // nodes) > 1 for count in replicas):
        return f"the nodes hold {replicas} slices"
    return None


def settle(name: str, port: str, nodes: int) -> list[list[str]]:
    """Waits until the layout is reached, and nothing moves any more."""
    deadline = time.monotonic() + int(os.environ.get("SETTLE_SECONDS", "180"))
    if name != ONE_LEADER:
        # SCATTER deals to the nodes that its gateway knows to be live.
        while sum("live" in node for node in ask(port, "show nodes")) < nodes:
            if time.monotonic() > deadline:
                sys.exit(f"{name}: not all nodes are live")
            time.sleep(POLL_SECONDS)
        ask(port, "alter table tpcc_warehouse scatter")
    previous, steady = None, 0
    while True:
        layout = layout_of(port)
        fault = fault_of(name, layout, port, nodes)
        steady = steady + 1 if fault is None and layout == previous else 0
        if steady == STEADY_POLLS:
            return layout
        if time.monotonic() > deadline:
            sys.exit(f"{name}: {fault or 'regions keep moving'}")
        previous = layout
        time.sleep(POLL_SECONDS)


def gateway_of(client: int, nodes: int) -> int:
    """Both clients and SCATTER take warehouses in turn, so dealing clients out in turn would put each on its leader.
    Instead one client of each round stays there, and the others rotate."""
    stays, leader = client // nodes % nodes, client % nodes
    others = [node for node in range(nodes) if node != stays]
    return leader if leader == stays else others[(others.index(leader) + 1) % len(others)]


def cpu_seconds(pid: str) -> tuple[float, float]:
    """Of a process, and of its JIT compilers."""
    jit = 0.0
    for task in Path("/proc", pid, "task").iterdir():
        with suppress(FileNotFoundError, ProcessLookupError):  # The thread has just ended.
            name, seconds = stat(task)
            jit += seconds if "CompilerThre" in name else 0
    return stat(Path("/proc", pid))[1], jit


def measure(name: str, ports: list[str], pids: list[str]) -> None:
    print(f"{name}: placing", file=sys.stderr)
    layout = settle(name, ports[0], len(ports))
    hosts = ",".join(f"127.0.0.1:{ports[gateway_of(client, len(ports))]}" for client in range(CLIENTS))
    command = [
        *(os.environ["QUORATE"], "tpcc", "run", "--url", f"postgresql://quorate@{hosts}/quorate"),
        *("--clients", str(CLIENTS), "--warm-up", os.environ.get("WARM_UP_SECONDS", "75")),
        *("--seconds", os.environ.get("SECONDS_PER_RUN", "30")),
    ]
    readings, totals = [], []
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as run:
        for line in run.stdout:
            if line.startswith(("Measuring", "transaction")):
                readings.append([cpu_seconds(pid) for pid in pids])
            if line.startswith("all "):
                totals = line.split()
            print(line, end="", file=sys.stderr)
    if run.returncode != 0:
        sys.exit(f"{name}: the workload failed")
    used = [(after[0] - before[0], after[1] - before[1]) for before, after in zip(*readings, strict=True)]
    result = {
        "name": name,
        "rate": float(totals[2]),
        "millis": [1000 * (process - jit) / int(totals[1]) for process, jit in used],
        "jit": sum(jit for _, jit in used),
        "slices": replicas_per_node(layout, len(ports)),
        "moved": layout_of(ports[0]) != layout,
    }
    print(json.dumps(result))


def report() -> None:
    one, three, six = results = [json.loads(line) for line in sys.stdin]
    print("| Layout | Transactions/s | CPU ms per transaction | Busiest node | By node | Slices by node | JIT s |")
    print("|---|---|---|---|---|---|---|")
    for each in results:
        millis = each["millis"]
        print(
            f"| {each['name']}{' (regions moved during the run)' if each['moved'] else ''} | {each['rate']:.0f}"
            f" | {sum(millis):.2f} | {max(millis):.2f} | {', '.join(f'{node:.2f}' for node in millis)}"
            f" | {', '.join(map(str, each['slices']))} | {each['jit']:.0f} |"
        )
    print(f"\nSpread over three nodes, a transaction takes {sum(three['millis']) / sum(one['millis']):.2f} × the CPU time.")
    print(f"From three to six nodes, the busiest node's falls by {max(three['millis']) / max(six['millis']):.2f} ×.")


if __name__ == "__main__":
    if sys.argv[1] == "measure":
        measure(sys.argv[2], sys.argv[3].split(), sys.argv[4].split())
    else:
        report()
