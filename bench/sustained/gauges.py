"""Reads what a node stores and holds in memory."""

import os
import re
from contextlib import suppress
from pathlib import Path

from processes import Failure, listener
from servers import psql, run
from verdict import Node

HISTORY = "quorate_region_history_bytes"
SWEEP_LAG = "quorate_region_sweep_lag_seconds"
RESERVE = "quorate_raftstore_disk_reserve_bytes"
BLOCK_BYTES = 512


def read_node(port: int, data: Path) -> Node:
    metrics = dict(row.rsplit("|", 1) for row in psql(port, "select name, value from quorate_internal.metrics").splitlines())
    missing = [name for name in (HISTORY, SWEEP_LAG, RESERVE) if name not in metrics]
    if missing:
        raise Failure(f"the node on port {port} lacks the metric {', '.join(missing)}; measure a build that has it")
    pid = listener(port)
    live_bytes, addresses = _heap(pid)
    heap_bytes, native_bytes = _resident_bytes(pid, addresses)
    # The reserve is a file of constant size, which would make any growth look small.
    return Node(int(metrics[HISTORY]), int(metrics[SWEEP_LAG]), _disk_bytes(data) - int(metrics[RESERVE]),
                native_bytes, live_bytes, heap_bytes)


def _disk_bytes(data: Path) -> int:
    if not data.is_dir():
        raise Failure(f"{data} is not a node's data directory")
    blocks = 0
    for folder, _, names in os.walk(data):
        for name in names:
            with suppress(FileNotFoundError):  # a compaction has deleted it
                blocks += os.stat(Path(folder, name)).st_blocks
    return blocks * BLOCK_BYTES


def _resident_bytes(pid: int, heap: range) -> tuple[int, int]:
    """Returns the resident memory inside and outside the heap."""
    sums = {True: 0, False: 0}
    mappings = Path(f"/proc/{pid}/smaps").read_text()
    for start, kilobytes in re.findall(r"^([0-9a-f]+)-.*?^Rss: +(\d+)", mappings, re.MULTILINE | re.DOTALL):
        sums[int(start, 16) in heap] += 1024 * int(kilobytes)
    return sums[True], sums[False]


def _heap(pid: int) -> tuple[int, range]:
    """Returns the heap in use after a full collection, and the heap's addresses."""
    jcmd = Path(f"/proc/{pid}/exe").resolve().with_name("jcmd")
    if not jcmd.exists():
        raise Failure(f"{jcmd} is missing; set JAVA_HOME to a JDK")
    output = run([str(jcmd), str(pid), "-f", "/dev/stdin"], "GC.run\nGC.heap_info\n")
    used = re.search(r"garbage-first heap.* used (\d+)K \[(0x\w+), (0x\w+)\)", output)
    if not used:
        raise Failure(f"jcmd shows no heap of the default collector, G1:\n{output}")
    return int(used[1]) * 1024, range(int(used[2], 16), int(used[3], 16))
