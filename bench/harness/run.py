"""What a benchmark declares, and what it gets while it runs."""

import os
import shutil
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple, TypeVar, cast

from .options import POSTGRES, POSTGRES_SETTINGS, QUORATE, Option
from .processes import (
    CHECKOUT,
    Command,
    Environment,
    Failure,
    Process,
    execute,
    paused,
    progress,
)
from .report import print_paragraph
from .systems import Postgres, Quorate, System

HARMLESS_PAUSE_SECONDS = 1
RECOVERY_SECONDS = 3  # after a longer pause, while timers catch up and standbys reconnect

T = TypeVar("T")
S = TypeVar("S", bound=System)


class Run:
    """One run of a benchmark. `run[CLIENTS]` is the value of an option. All that it starts is killed at its end."""

    def __init__(self, values: Mapping[Option[Any], object], workloads: list[str], folder: Path) -> None:
        self.workloads = workloads  # those that the user has chosen
        self.folder = folder  # for the servers' data and the benchmark's files; it is deleted at the end
        self._values = values
        self._systems: list[System] = []
        self._helpers: list[Process] = []
        programs = self[POSTGRES] or execute([CHECKOUT / "tests/provide", "postgres18"]).strip()
        if not Path(programs, "initdb").exists():
            raise Failure(f"{programs} does not have PostgreSQL's programs")
        os.environ["PATH"] = f"{programs}{os.pathsep}{os.environ['PATH']}"

    def __getitem__(self, option: Option[T]) -> T:
        return cast(T, self._values[option])

    @property
    def launcher(self) -> Path:
        """The command `quorate` of the build to measure."""
        return self[QUORATE] or CHECKOUT / "quorate"

    def start_quorate(self, nodes: int = 3, arguments: Sequence[str] = (), environment: Environment | None = None) -> Quorate:
        progress("Starting Quorate")
        # Builds and trains on first use, so that neither happens during a measurement.
        execute([self.launcher, "--version"], environment={"QUORATE_AOT": os.environ.get("QUORATE_AOT", "wait")})
        quorate = self.add(Quorate(self.launcher, self.folder / f"quorate{len(self._systems)}", nodes, environment or {}))
        quorate.start(arguments)
        return quorate

    def start_postgres(self, settings: Mapping[str, str] | None = None, environment: Environment | None = None) -> Postgres:
        """Starts PostgreSQL, and reports its version and each setting that is not its default."""
        progress("Starting PostgreSQL")
        changed = {**(settings or {}), **self[POSTGRES_SETTINGS]}
        postgres = self.add(Postgres(self.folder / f"postgres{len(self._systems)}"))
        postgres.start(changed, environment or {})
        listed = ", ".join(f"`{name} = {value}`" for name, value in changed.items()) or "its default settings"
        print_paragraph(f"PostgreSQL {postgres.sql('show server_version')} has two synchronous standbys and {listed}.")
        return postgres

    def add(self, system: S) -> S:
        """Has `alone` pause a system, and the end of the run kill it. Call it before the system starts."""
        self._systems.append(system)
        return system

    def spawn(self, name: str, command: Command, environment: Environment | None = None) -> Process:
        """Starts a further program, such as a proxy, which is never paused."""
        self._helpers.append(Process(command, self.folder / f"{name}.log", environment))
        return self._helpers[-1]

    @contextmanager
    def alone(self, system: System) -> Iterator[None]:
        """Pauses all other systems, and gives them time to recover after a long pause."""
        others = self.others(system)
        start = time.monotonic()
        with paused(others):
            yield
        if others and time.monotonic() - start > HARMLESS_PAUSE_SECONDS:
            time.sleep(RECOVERY_SECONDS)

    def others(self, system: System) -> set[int]:
        """Returns the processes of all other systems."""
        return {pid for other in self._systems if other is not system for pid in other.pids}

    def write(self, name: str, text: str) -> Path:
        """Writes a file of the run, such as a script of pgbench."""
        (self.folder / name).write_text(text + "\n", encoding="utf-8")
        return self.folder / name

    def require_disk(self, needed_bytes: float) -> None:
        free = shutil.disk_usage(self.folder).free
        if free < needed_bytes:
            raise Failure(f"this run needs {needed_bytes / 1e9:.1f} GB in {self.folder.parent}, which has {free / 1e9:.1f}; "
                          "set TMPDIR or lower --scale")

    def processes(self) -> list[Process]:
        return [*self._helpers, *(process for system in self._systems for process in system.processes)]


class Benchmark(NamedTuple):
    summary: str  # one line, for the list
    description: str | None  # for its --help: the method, what it needs, and what a scale of 1 is
    workloads: Sequence[str]  # what --workloads chooses from; if empty, there is no such option
    options: Mapping[Option[Any], str | None]  # each with its default as a user would type it, or None if it is required
    measure: Callable[[Run], None]  # prints the report, and raises Failure if a check fails
    needs_psycopg: bool = False  # if so, it runs with the Python of `tests/provide python`
