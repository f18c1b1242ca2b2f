"""Measures standard transactions, with clients on all nodes. The resting system is paused.

point_select, read_only and write_only are sysbench's oltp_* scripts, on 4 tables of 100,000 rows at scale 1. tpcb-like is
pgbench's, with 10 branches. tpcc-like is `quorate tpcc` on 2 warehouses, with two thirds of the clients; it is no TPC
result. The data is checked after each workload.

Quorate is restarted before each workload. The rate of its first minute is measured from the second --early-from on, for
three times as long. The warm-up then lasts until the JIT is nearly idle, or until its time is over. Each run of a round
follows three unmeasured seconds. CPU time is that of all servers, with standbys and followers. Needs sysbench.
"""

import random
import statistics
import subprocess
import time
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from harness.clients import find, pgbench, total
from harness.options import CLIENTS, EARLY_FROM, ROUNDS, SCALE, SECONDS, WARM_UP
from harness.processes import (
    HOST,
    Failure,
    compiler_seconds,
    cpu_seconds,
    execute,
    execute_together,
    paused,
    progress,
)
from harness.report import median_with_range, print_paragraph, print_table
from harness.run import RECOVERY_SECONDS, Benchmark, Run
from harness.systems import Postgres, Quorate, System, login

WARM_UP_STEP_SECONDS = 8
WARM_COMPILER_CORES = 0.15
SYSBENCH_TABLES = ["sbtest1", "sbtest2", "sbtest3", "sbtest4"]


class Timed(NamedTuple):
    per_second: float
    cpu_micros: float  # for each transaction
    compiler_cores: float


class Meter:
    """Measures what a system uses from now on."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._start = self._clocks()

    def stop(self, transactions: float, per_second: float) -> Timed:
        if not transactions:
            raise Failure(f"{self._system.name} ended no transaction in a run")
        seconds, cpu, compiler = (now - before for now, before in zip(self._clocks(), self._start))
        return Timed(per_second, 1e6 * cpu / transactions, max(0.0, compiler) / seconds)

    def _clocks(self) -> tuple[float, float, float]:
        return time.monotonic(), cpu_seconds(self._system.pids), compiler_seconds(self._system.pids)


class Sysbench:
    def __init__(self, run: Run, script: str) -> None:
        self._run, self._script = run, script
        self._rows = max(100, round(100_000 * run[SCALE]))

    def load(self, system: System) -> None:
        if not system.sql("select 1 from pg_tables where tablename = 'sbtest1'"):  # the scripts share their tables
            execute(self._command(system.ports[0], 1, "prepare"))
            system.sql(f"vacuum analyze {', '.join(SYSBENCH_TABLES)}")

    def time(self, system: System, seconds: int) -> Timed:
        meter = Meter(system)
        # The default seed is the current second, so all processes would ask for the same rows.
        outputs = execute_together([self._command(port, threads, f"--time={seconds}", f"--rand-seed={random.randrange(1, 2**31)}", "run")
                                    for port, threads in system.spread(self._run[CLIENTS])])
        return meter.stop(total(outputs, r"transactions: +(\d+)"), total(outputs, r"transactions: +\d+ +\(([\d.]+)"))

    def check(self, system: System) -> None:
        for table in SYSBENCH_TABLES:  # a transaction that deletes a row inserts it again
            system.expect(f"select count(*) from {table}", self._rows)

    def _command(self, port: int, threads: int, *arguments: str) -> list[str]:
        return ["sysbench", f"oltp_{self._script}", "--db-driver=pgsql", f"--pgsql-host={HOST}", f"--pgsql-port={port}",
                "--pgsql-user=quorate", "--pgsql-db=quorate", f"--tables={len(SYSBENCH_TABLES)}",
                f"--table-size={self._rows}", f"--threads={threads}", *arguments]


class Tpcb:
    def __init__(self, run: Run) -> None:
        self._run = run

    def load(self, system: System) -> None:
        execute(["pgbench", *login(system.ports[0]), "-i", "-q", "-s", str(max(1, round(10 * self._run[SCALE]))), "quorate"])

    def time(self, system: System, seconds: int) -> Timed:
        meter = Meter(system)
        sample = pgbench(system.spread(self._run[CLIENTS]), seconds, "-b", "tpcb-like")
        return meter.stop(sample.transactions, sample.per_second)

    def check(self, system: System) -> None:
        moved = system.sql("select coalesce(sum(delta), 0) from pgbench_history")
        for table in ("accounts", "tellers", "branches"):
            system.expect(f"select sum({table[0]}balance) from pgbench_{table}", moved)


class Tpcc:
    def __init__(self, run: Run) -> None:
        self._run = run

    def load(self, system: System) -> None:
        warehouses = 2 * self._run[SCALE]
        execute(self._command(system, "load", f"--warehouses={max(1, round(warehouses))}", f"--shrink={max(1, round(1 / warehouses))}"))

    def time(self, system: System, seconds: int) -> Timed:
        """Meters the system only after the client's own warm-up, for its JVM and its connections."""
        command = self._command(system, "run", f"--clients={max(1, 2 * self._run[CLIENTS] // 3)}", "--warm-up=2", f"--seconds={seconds}")
        output, meter = "", None
        with subprocess.Popen(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as client:
            for line in client.stdout or []:
                output += line
                if line.startswith("Measuring"):
                    meter = Meter(system)
        if client.returncode != 0 or meter is None:
            raise Failure(f"{' '.join(command)}\n{output}")
        transactions, per_second = find(output, r"(?m)^all (.*)").split()[:2]
        return meter.stop(int(transactions), float(per_second))

    def check(self, system: System) -> None:
        execute(self._command(system, "check"))

    def _command(self, system: System, *arguments: str) -> list[str]:
        """A short-lived client would spend the servers' processors on its optimizing compiler."""
        return ["env", "QUORATE_HEAP=", "QUORATE_GC=parallel", "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1", str(self._run.launcher),
                "tpcc", *arguments, f"--url=postgresql://quorate@{system.hosts()}/quorate"]


Workload = Sysbench | Tpcb | Tpcc

# Those that only read come before those that change their tables.
WORKLOADS: dict[str, Callable[[Run], Workload]] = {
    **{script: partial(Sysbench, script=script) for script in ("point_select", "read_only", "write_only")},
    "tpcb-like": Tpcb,
    "tpcc-like": Tpcc,
}


def measure(run: Run) -> None:
    postgres, quorate = run.start_postgres(), run.start_quorate()
    rows = [[name, *compare(run, create(run), name, quorate, postgres)] for name, create in WORKLOADS.items() if name in run.workloads]
    print_table(["Transactions a second", "PostgreSQL", "Quorate, warm", "× PostgreSQL", "Quorate, first minute", "× PostgreSQL",
                 "CPU time, × PostgreSQL", "JIT cores"], rows)
    print_paragraph(f"Above {WARM_COMPILER_CORES} cores of the JIT, Quorate's rate is still rising.")


def compare(run: Run, workload: Workload, name: str, quorate: Quorate, postgres: Postgres) -> list[str]:
    progress(f"Loading {name}")
    systems = (postgres, quorate)
    for system in systems:
        workload.load(system)
    quorate.restart()
    with run.alone(quorate):
        workload.time(quorate, run[EARLY_FROM])
        early = workload.time(quorate, 3 * run[EARLY_FROM]).per_second
        for done in range(0, run[WARM_UP], WARM_UP_STEP_SECONDS):
            if workload.time(quorate, min(WARM_UP_STEP_SECONDS, run[WARM_UP] - done)).compiler_cores < WARM_COMPILER_CORES:
                break
    theirs: list[Timed] = []
    ours: list[Timed] = []
    for _ in range(run[ROUNDS]):
        for system, timings in zip(systems, (theirs, ours)):
            with paused(run.others(system)):
                workload.time(system, RECOVERY_SECONDS)
                timings.append(workload.time(system, run[SECONDS]))
            progress(f"{name}, {system.name}: {timings[-1].per_second:,.0f} a second")
    for system in systems:
        workload.check(system)
    other, mine = (Timed(*map(statistics.median, zip(*timings))) for timings in (theirs, ours))
    return [f"{other.per_second:,.0f}", f"{mine.per_second:,.0f}",
            median_with_range([our.per_second / their.per_second for our, their in zip(ours, theirs)], ".2f"),
            f"{early:,.0f}", f"{early / other.per_second:.2f}", f"{mine.cpu_micros / other.cpu_micros:.1f}", f"{mine.compiler_cores:.2f}"]


BENCHMARK = Benchmark("sysbench, pgbench and a TPC-C-like workload, warm and in the first minute", __doc__, list(WORKLOADS),
                      {WARM_UP: "120", EARLY_FROM: "10", SECONDS: "5", ROUNDS: "5", CLIENTS: "12", SCALE: "1"}, measure)
