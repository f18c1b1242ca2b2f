"""What the benchmarks of bench/run share: their options, the running servers, and Markdown tables."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from processes import Failure
from servers import System, run

CHECKOUT = Path(__file__).resolve().parent.parent
SLOW_SYNC_SOURCE = CHECKOUT / "tests/cluster/src/test/resources/slow-sync.c"
PGBIN = os.environ.get("PGBIN") or "/usr/lib/postgresql/15/bin"
LOG_LINES_SHOWN = 20

# Starts both systems, and keeps them until it is terminated or its input ends.
SERVE = """
set -euo pipefail
. bench/servers.sh
start_postgres
start_quorate
echo "$q_port $pg_port $q_folder"
read -r _
"""


class Options(NamedTuple):
    quorate: Path  # the launcher of the build to measure
    workloads: list[str]
    sync_delays_millis: list[int]
    clients: int
    seconds: int  # of one run
    rounds: int
    warm_up_seconds: int


class Servers(NamedTuple):
    """Three Quorate processes, and PostgreSQL with two standbys. All have an empty database and delay their syncs alike."""

    quorate: System
    postgres: System
    folder: Path  # for a benchmark's own files; it is deleted at the end

    def delay_syncs(self, millis: int) -> None:
        """Adds this time to each later sync, and fails unless the commits of both systems then take that long."""
        staged = self.folder / "sync-delay.new"
        staged.write_text(str(millis))
        staged.chmod(0o644)
        staged.replace(self.folder / "sync-delay")
        for system in (self.quorate, self.postgres):
            output = system.sql("create table if not exists sync_probe (n int);\n\\timing on\n"
                                + "insert into sync_probe values (1);\n" * 5)
            fastest = min(float(time.replace(",", ".")) for time in re.findall(r"Time: ([\d.,]+) ms", output))
            if fastest < millis:
                raise Failure(f"{system.name} commits in {fastest} ms, so its syncs are not delayed by {millis} ms")


class Benchmark(NamedTuple):
    summary: str
    workloads: Sequence[str]
    measure: Callable[[Servers, Options], str]  # returns the report


@contextmanager
def started_servers(launcher: Path) -> Iterator[Servers]:
    """Starts both systems on free loopback ports. After a failure it prints the ends of the nodes' logs."""
    os.environ["PATH"] = PGBIN + os.pathsep + os.environ["PATH"]
    for program in ("cc", "ss", "psql", "pgbench", f"{PGBIN}/initdb"):
        if not shutil.which(program):
            raise Failure(f"{program} is not installed")
    with tempfile.TemporaryDirectory(prefix="quorate-bench.") as name:
        folder = Path(name)
        library = folder / "slow-sync.so"
        run(["cc", "-O2", "-shared", "-fPIC", "-o", str(library), str(SLOW_SYNC_SOURCE)])
        for path in (folder, library):
            path.chmod(0o755)  # PostgreSQL may run as another user
        environment = {**os.environ, "TOPOLOGY": "three", "QUORATE": str(launcher), "LD_PRELOAD": str(library),
                       "SYNC_DELAY_FILE": str(folder / "sync-delay")}
        progress("Starting the servers")
        # In a session of its own, so that Ctrl-C does not interrupt the script while it stops the servers.
        with subprocess.Popen(["bash", "-c", SERVE], cwd=CHECKOUT, env=environment, text=True, stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, start_new_session=True) as script:
            logs: list[Path] = []
            try:
                ready = script.stdout.readline().strip() if script.stdout else ""
                if not ready:
                    raise Failure("the servers did not start")
                node_port, pg_port, log_folder = ready.split(maxsplit=2)
                logs = sorted(Path(log_folder).glob("q*.log"))
                yield Servers(_system_at(int(node_port)), _system_at(int(pg_port)), folder)
            except Failure:
                for log in logs:
                    progress("\n".join([f"{log.name} ends with:", *log.read_text().splitlines()[-LOG_LINES_SHOWN:]]))
                raise
            finally:
                script.terminate()
                script.wait()


def table(heading: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return "\n".join(f"| {' | '.join(row)} |" for row in (heading, ["---"] * len(heading), *rows))


def progress(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


def _system_at(first_port: int) -> System:
    return System(" ".join(str(first_port + n) for n in range(3)))
