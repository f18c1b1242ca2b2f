"""Finds a server's processes by its ports, and pauses them while the other system is measured.

    processes.py PORT...    pauses the servers, prints a line, and resumes them when its input ends
"""

import os
import re
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

HARMLESS_PAUSE_SECONDS = 1
RECOVERY_SECONDS = 3  # after a longer pause, while timers catch up and standbys reconnect
STOPPED_SECONDS = 0.3  # a quarter of a leader's lease
RENEWAL_SECONDS = 0.01
RENEWAL_STEPS_MAX = 6  # of that length in one burst
RENEWING_THREADS = re.compile(r"\((carrier|raft-liveness|GC Thread#\d+|VM Thread)\) R ")


class Failure(Exception):
    """A server or a client failed, or a check of the data did."""


def listener(port: int) -> int:
    found = re.search(r"pid=(\d+)", subprocess.check_output(["ss", "-Hltnp", f"sport = :{port}"], text=True))
    if not found:
        raise Failure(f"no process that this user can see listens on port {port}")
    return int(found[1])


def family_ticks(pids: set[int]) -> dict[int, int]:
    """The CPU time of each of these processes and of their children."""
    ticks = {}
    for pid in (int(name) for name in os.listdir("/proc") if name.isdecimal()):
        try:
            fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        except (FileNotFoundError, ProcessLookupError):
            continue
        if pid in pids or int(fields[1]) in pids:
            ticks[pid] = sum(map(int, fields[11:15]))  # utime, stime, cutime, cstime
    if not pids <= ticks.keys():
        raise Failure(f"server process {min(pids - ticks.keys())} has ended")
    return ticks


@contextmanager
def paused(pids: set[int]) -> Iterator[None]:
    """Suspends the processes and their children, so that their background work does not slow the other system."""
    family = set(pids)
    try:
        _signal(pids, signal.SIGSTOP)  # first, so that no child starts later
        family.update(family_ticks(pids))
        _signal(family, signal.SIGSTOP)
        with _renewing_leases({pid for pid in pids if Path(f"/proc/{pid}/comm").read_text() == "java\n"}):
            yield
    finally:
        _signal(family, signal.SIGCONT)


@contextmanager
def _renewing_leases(nodes: set[int]) -> Iterator[None]:
    """Runs paused Quorate nodes in short bursts. An unbroken pause causes elections, and the next round would measure cold leaders."""
    ended = threading.Event()

    def renew() -> None:
        while not ended.wait(STOPPED_SECONDS):
            _signal(nodes, signal.SIGCONT)
            for _ in range(RENEWAL_STEPS_MAX):
                time.sleep(RENEWAL_SECONDS)
                if not any(map(_is_renewing, nodes)):
                    break
            _signal(nodes, signal.SIGSTOP)

    thread = threading.Thread(target=renew)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


def _is_renewing(pid: int) -> bool:
    """Whether a node still runs what its heartbeats wait for. A heap collection over several bursts would outlast a lease."""
    for stat in Path(f"/proc/{pid}/task").glob("*/stat"):
        with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            if RENEWING_THREADS.search(stat.read_text()):
                return True
    return False


@contextmanager
def resting(ports: Iterable[int]) -> Iterator[None]:
    """Pauses the servers at these ports. After a long pause it gives them time to recover."""
    with paused({listener(port) for port in ports}):
        start = time.monotonic()
        yield
    if time.monotonic() - start > HARMLESS_PAUSE_SECONDS:
        time.sleep(RECOVERY_SECONDS)


def _signal(pids: set[int], number: signal.Signals) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):  # a backend whose client has left
            os.kill(pid, number)


if __name__ == "__main__":
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)  # so that the servers are resumed
    try:
        with resting(map(int, sys.argv[1:])):
            print("paused", flush=True)
            sys.stdin.read()
    except Failure as failure:
        sys.exit(f"processes.py: {failure}")
