"""Gives JVMs an equal CPU quota, with a control group for each."""

import os
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

# Shorter than Linux's default, because a throttled node keeps its row locks until the period ends.
PERIOD_MICROS = 40_000


class Jvm:
    """A running JVM with a fixed number of compiler threads."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self._compilers = []
        for task in Path(f"/proc/{pid}/task").iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):  # The thread has just ended.
                if "CompilerThre" in (task / "comm").read_text():
                    self._compilers.append(os.open(task / "schedstat", os.O_RDONLY))

    def jit_seconds(self) -> float:
        return sum(int(os.pread(compiler, 64, 0).split()[0]) for compiler in self._compilers) / 1e9

    def work_seconds(self) -> float:
        """Its CPU time without the JIT compilers."""
        clock = ~self.pid << 3 | 2  # what clock_getcpuclockid(3) returns on Linux
        return time.clock_gettime(clock) - self.jit_seconds()


@contextmanager
def limited(jvms: list[Jvm], cores: float) -> Iterator[None]:
    """Creates the groups below the folder CGROUP, and afterwards moves the JVMs into that folder's group."""
    parent = Path(os.environ["CGROUP"])
    micros = round(cores * PERIOD_MICROS)
    with ExitStack() as stack:
        for jvm in jvms:
            group = parent / f"quorate-bench-{jvm.pid}"
            group.mkdir()
            stack.callback(group.rmdir)
            if (group / "cpu.max").exists():
                (group / "cpu.max").write_text(f"{micros} {PERIOD_MICROS}")
            else:
                (group / "cpu.cfs_period_us").write_text(str(PERIOD_MICROS))
                (group / "cpu.cfs_quota_us").write_text(str(micros))
            (group / "cgroup.procs").write_text(str(jvm.pid))
            stack.callback((parent / "cgroup.procs").write_text, str(jvm.pid))
        yield
