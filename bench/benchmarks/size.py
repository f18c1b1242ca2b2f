"""Measures a table that is larger than the cache. It has a random UUID key, two indexes and random text.

COPY loads it in statements of 10,000 rows. Ten scattered rows share each value of the first index. Both systems get the
same cache, as --storage-memory and shared_buffers. Quorate's memtables take part of that, and its row and column caches
come on top, in a heap of 1 GiB. Clients connect to the leading node, and the resting system is paused.

slow-disk has one node, and delays each read of a data file by 1 ms, whatever its length. It needs a C compiler.
beyond-memory has three nodes, and evicts the data files from the page cache twice a second.

Fails if an answer is wrong. Scale 1 is 1 GB of rows, and needs 15 GB of free disk.
"""

import base64
import glob
import hashlib
import os
import random
import statistics
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

from harness.clients import pgbench
from harness.options import ROUNDS, SCALE, SECONDS, WARM_UP, Option, at_least
from harness.processes import Failure, cpu_seconds, execute, io_bytes, progress
from harness.report import print_paragraph, print_table
from harness.run import Benchmark, Run
from harness.systems import Postgres, Quorate, System, psql, psql_command
from harness.tools import preload

CACHE = Option("--cache", at_least(16), "MB", "the cache of each server")
ROW_BYTES = Option("--row-bytes", at_least(40), "N", "the size of a row")
FIXED_BYTES = 16 + 8 + 8 + 4  # of a row without its text
ROWS_PER_COPY = 10_000
LOAD_TURNS = 8
SETTLE_SECONDS_MAX = 30
EVICTION_PAUSE_SECONDS = 0.5
CATALOG_BYTES_MAX = 1 << 20  # PostgreSQL's smaller files are not evicted

# The rates of each turn, by the title of a row of the report and by the system's name.
Rates = dict[str, dict[str, list[float]]]


class Table:
    """The table `item` on both systems. The key of a row is the MD5 of its number."""

    def __init__(self, run: Run, quorate: Quorate, postgres: Postgres) -> None:
        self.run = run
        self.systems = (quorate, postgres)
        self.accounts = max(2, int(run[SCALE] * 1e9 / run[ROW_BYTES] / 10))
        self.rows = 10 * self.accounts
        self.rates: Rates = defaultdict(lambda: defaultdict(list))
        self._updates: Counter[System] = Counter()
        by_key = "select * from item where id = md5(:n::text)::uuid \\gset"  # \gset fails unless there is one row
        any_row = f"\\set n random(1, {self.rows})"
        for name, script in {
            "key": f"{any_row}\n{by_key}",
            "cached": f"\\set n 1\n{by_key}",
            "page": f"\\set n random(0, {self.accounts - 1})\nselect * from item where account = :n",
            "update": f"{any_row}\nupdate item set amount = amount + 1 where id = md5(:n::text)::uuid",
        }.items():
            run.write(f"{name}.sql", script)

    def load(self, turns: int) -> None:
        """Copies the rows into both systems in turn, and records the rate of each turn as `COPY`."""
        file = self.run.folder / "rows.sql"
        for system in self.systems:
            system.sql("""create table item (id uuid primary key, account bigint not null, reference bigint not null,
                            amount int not null, note text not null);
                          create index on item (account); create index on item (reference)""")
        for turn in range(turns):
            numbers = range(self.rows * turn // turns + 1, self.rows * (turn + 1) // turns + 1)
            self._write_rows(file, numbers)
            self.in_turn({"COPY": partial(self._copy, file, len(numbers))})
        file.unlink()
        for port in self.systems[1].server_ports:
            psql(port, "checkpoint")
        self.settle()

    def settle(self) -> None:
        """Waits until the background work of the servers takes less than half a core."""
        pids = {pid for system in self.systems for pid in system.pids}
        os.sync()
        for _ in range(SETTLE_SECONDS_MAX):
            before = cpu_seconds(pids)
            time.sleep(1)
            if cpu_seconds(pids) - before < 0.5:
                return

    def warm_up(self, scripts: list[str]) -> None:
        quorate, postgres = self.systems
        postgres.sql("vacuum analyze item")
        quorate.sql("analyze item")
        for system, seconds in ((quorate, self.run[WARM_UP] // len(scripts) + 1), (postgres, 1)):
            with self.run.alone(system):
                for script in scripts if self.run[WARM_UP] else []:
                    self.rate(script, 8, system, seconds)

    def in_turn(self, cases: dict[str, Callable[[System], float]]) -> None:
        for system in self.systems:
            with self.run.alone(system):
                for title, case in cases.items():
                    self.rates[title][system.name].append(rate := case(system))
                    progress(f"{system.name}, {title}: {rate:,.0f} a second")

    def rate(self, script: str, clients: int, system: System, seconds: int | None = None) -> float:
        sample = pgbench([(system.leading_port(), clients)], seconds or self.run[SECONDS], "-f", f"{self.run.folder / script}.sql")
        self._updates[system] += sample.transactions if script == "update" else 0
        return sample.per_second

    def cached_rate(self, script_beside: str, system: System) -> float:
        """Returns the rate at which one client reads a cached row, while 16 others run a script."""
        with ThreadPoolExecutor(1) as thread:
            others = thread.submit(self.rate, script_beside, 16, system, self.run[SECONDS] + 1)
            time.sleep(0.5)
            rate = self.rate("cached", 1, system)
            others.result()
        return rate

    def scan_rate(self, system: System) -> float:
        """Checks the totals of the table, and returns the rows that this reads in a second."""
        port, start = system.leading_port(), time.monotonic()
        answer = psql(port, "select count(*), sum(length(note)), sum(amount) from item")
        seconds = time.monotonic() - start
        expected = f"{self.rows}|{self.rows * (self.run[ROW_BYTES] - FIXED_BYTES)}|{self._updates[system]}"
        if answer != expected:
            raise Failure(f"the totals of {system.name} are {answer} instead of {expected}")
        return self.rows / seconds

    def index_rate(self, system: System) -> float:
        port, start = system.leading_port(), time.monotonic()
        psql(port, "create index built on item (reference, account)")
        seconds = time.monotonic() - start
        psql(port, "drop index built")
        return self.rows / seconds

    def check(self) -> None:
        """Checks the totals, and compares some rows of both kinds of read."""
        quorate, postgres = self.systems
        for system in self.systems:
            self.scan_rate(system)
        script = "".join(f"select id, account, reference, md5(note) from item where {condition} order by id;"
                         for n in random.choices(range(1, self.accounts), k=10)
                         for condition in (f"id = md5('{n}')::uuid", f"account = {n}"))
        quorate.expect(script, postgres.sql(script))

    def print_rates(self) -> None:
        def row(title: str, ours: list[float], theirs: list[float]) -> list[str]:
            ratios = [mine / other for mine, other in zip(ours, theirs)]
            return [title, f"{statistics.mean(ours):,.0f}", f"{statistics.mean(theirs):,.0f}",
                    f"{sum(ours) / sum(theirs):.2f}", f"{min(ratios):.2f} to {max(ratios):.2f}"]

        print_paragraph(f"{self.rows:,} rows of {self.run[ROW_BYTES]} bytes, with {self.run[CACHE]} MB of cache.")
        print_table(["A second", "Quorate", "PostgreSQL", "× PostgreSQL", "Of single rounds"],
                    (row(title, *(rates[system.name] for system in self.systems)) for title, rates in self.rates.items()))

    def _copy(self, file: Path, rows: int, system: System) -> float:
        port, start = system.leading_port(), time.monotonic()
        execute(psql_command(port, "-f", str(file)))
        return rows / (time.monotonic() - start)

    def _write_rows(self, file: Path, numbers: range) -> None:
        width = self.run[ROW_BYTES] - FIXED_BYTES
        source = random.Random(numbers.start)
        with file.open("wb") as script:
            for first in range(0, len(numbers), ROWS_PER_COPY):
                batch = numbers[first : first + ROWS_PER_COPY]
                text = base64.b64encode(source.randbytes(len(batch) * width * 3 // 4 + 3))
                script.write(b"copy item from stdin;\n")
                for place, number in enumerate(batch):
                    script.write(b"%b\t%d\t%d\t0\t%b\n" % (
                        hashlib.md5(b"%d" % number).hexdigest().encode(), number % self.accounts,
                        number * 2654435761 % 1000000007, text[place * width : (place + 1) * width]))
                script.write(b"\\.\n")


def start(run: Run, nodes: int, environment: dict[str, str]) -> Table:
    run.require_disk(15e9 * run[SCALE])
    postgres = run.start_postgres({"shared_buffers": f"{run[CACHE]}MB"}, environment)
    heap = {"QUORATE_HEAP": os.environ.get("QUORATE_HEAP") or "1g"}
    return Table(run, run.start_quorate(nodes, [f"--storage-memory={run[CACHE]}MB"], {**environment, **heap}), postgres)


def measure_slow_disk(run: Run) -> None:
    switch = run.folder / "delayed"
    table = start(run, 1, {**preload(Path(__file__).with_name("slow-reads.c"), run.folder),
                           "READ_DELAY_MICROS": "1000", "READ_DELAY_WHILE": str(switch)})
    cases: dict[str, tuple[str, Callable[[System], float]]] = {
        "key": ("32 clients: a row by key", partial(table.rate, "key", 32)),
        "page": ("32 clients: ten rows by index", partial(table.rate, "page", 32)),
        "page-alone": ("One client: ten rows by index", partial(table.rate, "page", 1)),
        "cached-row": ("A cached row beside 16 clients that read ten rows by index", partial(table.cached_rate, "page")),
        "cached-row-beside-keys": ("A cached row beside 16 clients that read by key", partial(table.cached_rate, "key")),
    }
    table.load(1)
    table.rates.clear()  # one node's load does not compare with that of three servers
    table.warm_up(["key", "page"])
    switch.touch()
    for _ in range(run[ROUNDS]):
        table.in_turn(dict(cases[name] for name in run.workloads))
    switch.unlink()
    table.check()
    table.print_rates()


def measure_beyond_memory(run: Run) -> None:
    table = start(run, 3, {})
    cases: dict[str, tuple[str, Callable[[System], float]]] = {
        "key": ("8 clients: a row by key", partial(table.rate, "key", 8)),
        "page": ("8 clients: ten rows by index", partial(table.rate, "page", 8)),
        "update": ("8 clients: an update by key", partial(table.rate, "update", 8)),
        "scan": ("Rows of a scan", table.scan_rate),
        "create-index": ("Rows of CREATE INDEX", table.index_rate),
    }
    with evicting(run.folder):
        before = [io_bytes(system.pids, "write_bytes") for system in table.systems]
        table.load(LOAD_TURNS)
        ours, theirs = ((io_bytes(system.pids, "write_bytes") - earlier) / (3 * table.rows * run[ROW_BYTES])
                        for system, earlier in zip(table.systems, before))
        copied = table.rates.pop("COPY")
        if "copy" in run.workloads:
            for quarter in range(4):
                table.rates[f"Rows of COPY, up to {run[SCALE] * (quarter + 1) / 4:.3g} GB"] = {
                    name: rates[2 * quarter : 2 * quarter + 2] for name, rates in copied.items()}
        if chosen := dict(cases[name] for name in run.workloads if name in cases):
            table.warm_up(["key", "page", "update"])
            for _ in range(run[ROUNDS]):
                table.in_turn(chosen)
    table.check()
    table.print_rates()
    print_paragraph(f"For each byte of the load, a replica of Quorate wrote {ours:.1f} with its log, and one of PostgreSQL {theirs:.1f}.")


@contextmanager
def evicting(folder: Path) -> Iterator[None]:
    """Keeps dropping the data files of both systems from the page cache."""
    ended = threading.Event()

    def evict() -> None:
        while not ended.wait(EVICTION_PAUSE_SECONDS):
            for pattern, bytes_min in (("quorate*/**/*.sst", 0), ("postgres*/*/base/[0-9]*/[0-9]*", CATALOG_BYTES_MAX)):
                for path in glob.glob(pattern, root_dir=folder, recursive=True):
                    with suppress(FileNotFoundError):  # a compaction has replaced it
                        if (folder / path).stat().st_size > bytes_min:
                            with (folder / path).open("rb", buffering=0) as file:
                                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    with ThreadPoolExecutor(1) as thread:
        evictions = thread.submit(evict)
        try:
            yield
        finally:
            ended.set()
        evictions.result()


DEFAULTS = {WARM_UP: "30", SECONDS: "5", ROUNDS: "3", ROW_BYTES: "1500"}
SLOW_DISK = Benchmark("reads on one node whose disk is slow", __doc__,
                      ["key", "page", "page-alone", "cached-row", "cached-row-beside-keys"],
                      {**DEFAULTS, SCALE: "0.4", CACHE: "64"}, measure_slow_disk)
BEYOND_MEMORY = Benchmark("a load, reads, updates and an index build on more rows than the cache holds", __doc__,
                          ["copy", "key", "page", "update", "scan", "create-index"],
                          {**DEFAULTS, SCALE: "1.6", CACHE: "512"}, measure_beyond_memory)
