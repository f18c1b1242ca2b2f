"""Prints the busiest threads of running nodes: threads.py SECONDS PID:HTTP_PORT...

Operating-system threads come from /proc. Event loops, Raft loops and appliers move between those, so their CPU time
comes from the node's metrics. JIT compilers count neither as threads nor in the total: their work ends after warm-up, and
would make the other shares look smaller. Garbage collectors count.
"""

import os
import re
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple
from urllib.request import urlopen

PERCENT_MAX = 15
SHOWN = 4
LOOP = re.compile(r'^quorate_server_loop_cpu_seconds_total\{[^}]*loop="([^"]+)"[^}]*\} (\S+)', re.MULTILINE)


class Reading(NamedTuple):
    """CPU seconds so far."""

    process: float
    threads: dict[str, float]
    loops: dict[str, float]


def stat(folder: Path) -> tuple[str, float]:
    """The name and CPU seconds of a process or thread."""
    name, _, rest = (folder / "stat").read_text().partition("(")[2].rpartition(")")
    user, system = rest.split()[11:13]
    return f"{name}/{folder.name}", (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def read(node: str) -> Reading:
    pid, port = node.split(":")
    with urlopen(f"http://127.0.0.1:{port}/metrics") as reply:
        loops = {name: float(seconds) for name, seconds in LOOP.findall(reply.read().decode())}
    if "client-io-0" not in loops:
        sys.exit(f"process {pid} does not measure its event loops")
    threads = []
    for task in Path("/proc", pid, "task").iterdir():
        with suppress(FileNotFoundError, ProcessLookupError):  # The thread has just ended.
            threads.append(stat(task))
    return Reading(stat(Path("/proc", pid))[1], dict(threads), loops)


def used(before: dict[str, float], after: dict[str, float]) -> dict[str, float]:
    return {name: seconds - before.get(name, 0) for name, seconds in after.items()}


def report(number: int, before: Reading, after: Reading) -> float:
    """Returns the greatest share, in percent."""
    threads, loops = used(before.threads, after.threads), used(before.loops, after.loops)
    jit = sum(threads.pop(name) for name in list(threads) if "CompilerThre" in name)
    total = after.process - before.process - jit
    print(f"node {number}: {total:.1f} s of CPU, and {jit:.1f} s in the JIT")
    for kind, times in ("threads", threads), ("loops", loops):
        busiest = sorted(times.items(), key=lambda each: -each[1])[:SHOWN]
        print(f"  {kind:8}", ", ".join(f"{name} {100 * seconds / total:.1f} %" for name, seconds in busiest))
    return 100 * max(*threads.values(), *loops.values()) / total


def main() -> None:
    nodes = sys.argv[2:]
    before = [read(node) for node in nodes]
    time.sleep(float(sys.argv[1]))
    after = [read(node) for node in nodes]
    most = max(report(number, *pair) for number, pair in enumerate(zip(before, after, strict=True), 1))
    print(f"busiest thread: {most:.1f} % (at most {PERCENT_MAX} %)")
    sys.exit(most > PERCENT_MAX)


if __name__ == "__main__":
    main()
