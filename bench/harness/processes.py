"""Runs programs, reads what processes consume, and pauses them."""

import os
import random
import re
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
HOST = "127.0.0.1"
TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
STOP_SECONDS_MAX = 120
LOG_LINES_SHOWN = 20

STOPPED_SECONDS = 0.3  # a quarter of a leader's lease
RENEWAL_SECONDS = 0.01
RENEWAL_STEPS_MAX = 6  # of that length in one burst
RENEWING_THREADS = re.compile(r"\((carrier|raft-liveness|GC Thread#\d+|VM Thread)\) R ")

Command = Sequence[str | Path]
Environment = Mapping[str, str]  # added to this process's own

_given_ports: set[int] = set()


class Failure(Exception):
    """A server or a client failed, or a check did."""


class Process:
    """A program in the background, whose output goes to a log."""

    def __init__(self, command: Command, log: Path, environment: Environment | None = None, user: str | None = None,
                 closing_signal: signal.Signals | None = None) -> None:
        self.log = log
        self._closing_signal = closing_signal
        # A group of its own keeps Ctrl-C away. A session would not do: Linux schedules each as a whole, so that one
        # node's compactions would not yield to the others.
        with log.open("a") as output:
            self._child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, user=user,
                                           env={**os.environ, **(environment or {})}, cwd=log.parent, process_group=0)
        self.pid = self._child.pid

    def is_running(self) -> bool:
        return self._child.poll() is None

    def check_running(self) -> None:
        if not self.is_running():
            raise Failure(f"a process has ended with status {self._child.returncode}. {self.log_end()}")

    def await_success(self) -> None:
        if self._child.wait() != 0:
            self.check_running()

    def log_end(self) -> str:
        lines = self.log.read_text(errors="replace").splitlines()
        return "\n".join([f"{self.log.name} ends with:", *lines[-LOG_LINES_SHOWN:]])

    def stop(self) -> None:
        self._child.terminate()
        try:
            self._child.wait(STOP_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            self.kill()
            raise Failure(f"a process does not stop within {STOP_SECONDS_MAX} s. {self.log_end()}") from None

    def close(self) -> None:
        """Ends a process whose data is no longer needed. It is killed unless it has a signal for that."""
        if self._closing_signal:
            self._child.send_signal(self._closing_signal)
            with suppress(subprocess.TimeoutExpired):
                self._child.wait(STOP_SECONDS_MAX)
        self.kill()

    def kill(self) -> None:
        if self.is_running():
            kill_family(self.pid)
        self._child.wait()


def kill_family(pid: int) -> None:
    """Kills a process and its children at once, as the loss of a machine does."""
    os.kill(pid, signal.SIGSTOP)  # so that no child starts later
    _signal(set(family_ticks({pid})), signal.SIGKILL)


def execute(command: Command, stdin: str = "", environment: Environment | None = None, user: str | None = None,
            folder: Path | None = None) -> str:
    """Runs a program to its end, and returns its standard output. Fails if the program does."""
    done = subprocess.run(command, input=stdin, env={**os.environ, **(environment or {})}, user=user, cwd=folder,
                          text=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise Failure(f"{' '.join(map(str, command))}\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done.stdout


def execute_together(commands: Sequence[Command], environment: Environment | None = None) -> list[str]:
    with ThreadPoolExecutor(len(commands)) as threads:
        return list(threads.map(lambda command: execute(command, environment=environment), commands))


def progress(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


def wait_until(what: str, condition: Callable[[], object], seconds_max: float = 180, pause_seconds: float = 0.2) -> None:
    deadline = time.monotonic() + seconds_max
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"not within {seconds_max} s: {what}")
        time.sleep(pause_seconds)


def free_ports(count: int) -> list[int]:
    """Returns loopback ports below the ephemeral range, so that no client takes that of a stopped server."""
    while True:
        ports = random.sample(sorted(set(range(20000, 30000)) - _given_ports), count)
        with suppress(OSError), ExitStack() as sockets:
            for port in ports:
                sockets.enter_context(socket.socket()).bind((HOST, port))
            _given_ports.update(ports)
            return ports


def cpu_seconds(pids: set[int]) -> float:
    """Returns the CPU time of these processes and their children, running or ended."""
    before = family_ticks(pids)
    while True:  # a child that ends during a scan would count twice or not at all
        now = family_ticks(pids)
        if now.keys() == before.keys():
            return sum(now.values()) / TICKS_PER_SECOND
        before = now


def machine_cpu_seconds() -> float:
    user, nice, system, _, _, irq, softirq, steal = map(int, Path("/proc/stat").read_text().split()[1:9])
    return (user + nice + system + irq + softirq + steal) / TICKS_PER_SECOND


def thread_seconds(pids: set[int]) -> dict[str, float]:
    """Returns the CPU time of each thread of these processes, by its name and id."""
    seconds = {}
    for stat in (path for pid in pids for path in Path(f"/proc/{pid}/task").glob("*/stat")):
        with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            name, _, rest = stat.read_text().partition("(")[2].rpartition(")")
            seconds[f"{name}/{stat.parent.name}"] = sum(map(int, rest.split()[11:13])) / TICKS_PER_SECOND
    return seconds


def compiler_seconds(pids: set[int]) -> float:
    """Returns the CPU time of the JIT's threads in these processes."""
    return sum(seconds for name, seconds in thread_seconds(pids).items() if "CompilerThre" in name)


def io_bytes(pids: set[int], counter: str) -> int:
    """Sums a counter of /proc/PID/io, such as write_bytes, over these processes and their children."""
    total = 0
    for pid in family_ticks(pids):
        with suppress(FileNotFoundError, ProcessLookupError):  # the child has ended, and its parent counts it
            total += int(dict(line.split(": ") for line in Path(f"/proc/{pid}/io").read_text().splitlines())[counter])
    return total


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


def _signal(pids: set[int], number: signal.Signals) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):  # a backend whose client has left
            os.kill(pid, number)
