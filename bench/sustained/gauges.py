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
    resident_bytes = int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    # The reserve is a file of constant size, which would make any growth look small.
    return Node(int(metrics[HISTORY]), int(metrics[SWEEP_LAG]), _disk_bytes(data) - int(metrics[RESERVE]),
                resident_bytes, _live_heap_bytes(pid))


def _disk_bytes(data: Path) -> int:
    if not data.is_dir():
        raise Failure(f"{data} is not a node's data directory")
    blocks = 0
    for folder, _, names in os.walk(data):
        for name in names:
            with suppress(FileNotFoundError):  # a compaction has deleted it
                blocks += os.stat(Path(folder, name)).st_blocks
    return blocks * BLOCK_BYTES


def _live_heap_bytes(pid: int) -> int:
    """The heap in use after a full collection."""
    jcmd = Path(f"/proc/{pid}/exe").resolve().with_name("jcmd")
    if not jcmd.exists():
        raise Failure(f"{jcmd} is missing; set JAVA_HOME to a JDK")
    output = run([str(jcmd), str(pid), "-f", "/dev/stdin"], "GC.run\nGC.heap_info\n")
    used = re.search(r"garbage-first heap.* used (\d+)K", output)
    if not used:
        raise Failure(f"jcmd shows no heap of the default collector, G1:\n{output}")
    return int(used[1]) * 1024
