"""Gives JVMs an equal CPU quota, by pausing each according to its CPU time. Unlike a control group, this needs no privileges."""

import os
import signal
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

POLL_SECONDS = 0.005
SAVED_SECONDS_MAX = 0.1  # for which unused quota is kept; the default period of cpu.max


class Jvm:
    """A running JVM with a fixed number of compiler threads."""

    def __init__(self, pid: int) -> None:
        self._pid = pid
        self._compilers = []
        for task in Path(f"/proc/{pid}/task").iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):  # The thread has just ended.
                if "CompilerThre" in (task / "comm").read_text():
                    self._compilers.append(os.open(task / "schedstat", os.O_RDONLY))

    def jit_seconds(self) -> float:
        return sum(int(os.pread(compiler, 64, 0).split()[0]) for compiler in self._compilers) / 1e9

    def work_seconds(self) -> float:
        """Its CPU time without the JIT compilers."""
        clock = ~self._pid << 3 | 2  # what clock_getcpuclockid(3) returns on Linux
        return time.clock_gettime(clock) - self.jit_seconds()

    def set_paused(self, is_paused: bool) -> None:
        with suppress(ProcessLookupError):  # The next reading fails.
            os.kill(self._pid, signal.SIGSTOP if is_paused else signal.SIGCONT)


@contextmanager
def limited(jvms: list[Jvm], cores: float) -> Iterator[None]:
    ended = threading.Event()
    with ThreadPoolExecutor(1) as thread:
        enforcing = thread.submit(_enforce, jvms, cores, ended)
        try:
            yield
        finally:
            ended.set()
        enforcing.result()


def _enforce(jvms: list[Jvm], cores: float, ended: threading.Event) -> None:
    """A token bucket for each JVM. What one overdraws between two polls lengthens its pause."""
    allowed = {jvm: jvm.work_seconds() for jvm in jvms}
    paused = dict.fromkeys(jvms, False)
    last = time.monotonic()
    try:
        while not ended.wait(POLL_SECONDS):
            now = time.monotonic()
            for jvm in jvms:
                used = jvm.work_seconds()
                allowed[jvm] = min(allowed[jvm] + cores * (now - last), used + cores * SAVED_SECONDS_MAX)
                if paused[jvm] != (used > allowed[jvm]):
                    paused[jvm] = not paused[jvm]
                    jvm.set_paused(paused[jvm])
            last = now
    finally:
        for jvm in jvms:
            jvm.set_paused(False)
