"""The workloads that measure something other than a steady rate. Each makes its own tables and returns its figures."""

import re
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from typing import Literal, NamedTuple

import clients
import settings
from processes import Failure
from servers import System, login, psql, run

ROWS_LEFT = 10
READS = 20
BACKLOG = 1000
CHURN_SCRIPTS = {
    "job queue": """
        INSERT INTO churn_job (payload) VALUES (repeat('x', 100));
        DELETE FROM churn_job WHERE id = (SELECT id FROM churn_job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
            RETURNING id \\gset
        """,
    "hot counter": "UPDATE churn_counter SET n = n + 1 WHERE id = 1;\n",
}


class Figure(NamedTuple):
    label: str
    value: float
    better: Literal["higher", "lower", "not compared"]


def first_row(system: System, round_number: int) -> list[Figure]:
    """The reads before the deletion leave the statement planned. Each round asks another node."""
    deleted = settings.TABLE_ROWS - ROWS_LEFT
    reads = "select id from first_row order by id limit 1;\n" * READS
    output = psql(system.ports[round_number % len(system.ports)], f"""
        drop table if exists first_row;
        create table first_row (id int primary key, payload text not null);
        insert into first_row select id, repeat('x', 100) from generate_series(1, {settings.TABLE_ROWS}) as s (id);
        analyze first_row;
        {reads}
        delete from first_row where id <= {deleted};
        \\timing on
        {reads}
        \\timing off
        drop table first_row;""")
    if re.findall(r"(?m)^\d+$", output) != ["1"] * READS + [str(deleted + 1)] * READS:
        raise Failure(f"{system.name} gives a wrong first row:\n{output}")
    first, *later = (float(millis.replace(",", ".")) for millis in re.findall(r"Time: ([\d.,]+) ms", output))
    return [Figure("first read after the deletion, ms", first, "lower"),
            Figure(f"median of the next {len(later)} reads, ms", statistics.median(later), "lower")]


def churn(system: System, _: int) -> list[Figure]:
    """The minutes follow each other without a pause, in which a system could clean up."""
    system.sql(f"""
        drop table if exists churn_job, churn_counter;
        create table churn_job (id bigserial primary key, payload text not null);
        insert into churn_job (payload) select repeat('x', 100) from generate_series(1, {BACKLOG});
        create table churn_counter (id int primary key, n bigint not null);
        insert into churn_counter values (1, 0);
        analyze churn_job, churn_counter;""")
    shares = system.spread(max(1, settings.CLIENTS // len(CHURN_SCRIPTS)))
    minutes: dict[str, list[tuple[int, float]]] = {name: [] for name in CHURN_SCRIPTS}
    with tempfile.TemporaryDirectory() as folder:
        for name, script in CHURN_SCRIPTS.items():
            Path(folder, name).write_text(script)
        commands = [clients.pgbench_command(port, count, settings.MINUTE_SECONDS, "-f", f"{folder}/{name}")
                    for name in CHURN_SCRIPTS for port, count in shares]
        for _ in range(settings.CHURN_MINUTES):
            outputs = clients.run_together(commands)
            for n, name in enumerate(CHURN_SCRIPTS):
                minutes[name].append(clients.pgbench_totals(outputs[n * len(shares):(n + 1) * len(shares)]))
    system.expect("select count(*) from churn_job", BACKLOG)
    system.expect("select n from churn_counter", sum(count for count, _ in minutes["hot counter"]))
    system.sql("drop table churn_job, churn_counter")
    figures = []
    for name, totals in minutes.items():
        rates = [rate for _, rate in totals]
        figures += [Figure(f"{name}, minute {n}, tps", rate, "higher") for n, rate in enumerate(rates, 1)]
        figures.append(Figure(f"{name}, minute {len(rates)} against minute 2", rates[-1] / rates[1], "not compared"))
    return figures


def load(system: System, _: int) -> list[Figure]:
    """In a database of its own, so that the tables of tpcb-like stay."""
    system.sql("drop database if exists bench_load; create database bench_load;")
    command = ["pgbench", *login(system.ports[0]), "-i", "-q", "-s", str(settings.LOAD_SCALE), "bench_load"]
    resident = []
    with ThreadPoolExecutor(1) as thread:
        loading = thread.submit(_timed, command)
        while wait([loading], timeout=0.2).not_done:
            resident.append(system.resident_bytes())
        resident.append(system.resident_bytes())
        figures = [Figure(f"`pgbench -i -s {settings.LOAD_SCALE}`, s", loading.result(), "lower")]
    system.sql("drop database bench_load")
    if system.is_quorate:
        figures += [Figure("peak resident memory of all nodes, MB", max(resident) / 1e6, "not compared"),
                    Figure("final resident memory of all nodes, MB", resident[-1] / 1e6, "not compared")]
    return figures


def _timed(command: list[str]) -> float:
    start = time.monotonic()
    run(command)
    return time.monotonic() - start
