"""Reads what a node stores and holds in memory."""

import re
from pathlib import Path

from harness import systems
from harness.processes import Failure, execute

from .verdict import Node

HISTORY = "quorate_region_history_bytes"
SWEEP_LAG = "quorate_region_sweep_lag_seconds"
RESERVE = "quorate_raftstore_disk_reserve_bytes"


def read_node(node: systems.Node) -> Node:
    assert node.process
    live_bytes, addresses = _heap(node.process.pid)
    # The reserve is a file of constant size, which would make any growth look small.
    return Node(int(node.metric(HISTORY)), int(node.metric(SWEEP_LAG)), systems.stored_bytes(node.data) - int(node.metric(RESERVE)),
                _native_bytes(node.process.pid, addresses), live_bytes)


def _native_bytes(pid: int, heap: range) -> int:
    """Returns the resident memory outside the heap."""
    mappings = re.findall(r"^([0-9a-f]+)-.*?^Rss: +(\d+)", Path(f"/proc/{pid}/smaps").read_text(), re.MULTILINE | re.DOTALL)
    return sum(1024 * int(kilobytes) for start, kilobytes in mappings if int(start, 16) not in heap)


def _heap(pid: int) -> tuple[int, range]:
    """Returns the heap in use after a full collection, and the heap's addresses."""
    jcmd = Path(f"/proc/{pid}/exe").resolve().with_name("jcmd")
    if not jcmd.exists():
        raise Failure(f"{jcmd} is missing; set JAVA_HOME to a JDK")
    output = execute([str(jcmd), str(pid), "-f", "/dev/stdin"], "GC.run\nGC.heap_info\n")
    used = re.search(r"garbage-first heap.* used (\d+)K \[(0x\w+), (0x\w+)\)", output)
    if not used:
        raise Failure(f"jcmd shows no heap of the default collector, G1:\n{output}")
    return int(used[1]) * 1024, range(int(used[2], 16), int(used[3], 16))
