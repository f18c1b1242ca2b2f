"""Checks that throughput holds under overload. Three nodes with heaps of 512 MB run statements of a few megabytes each.

The clients are spread over the nodes. Each round runs 6 clients, 48, and then --clients. A run lasts until the last
client has its answer, so waiting statements count in full.

Fails if a statement does, or if the most clients keep less than 0.8 of the best rate.
"""

import statistics
import time

from harness.clients import pgbench
from harness.options import CLIENTS, ROUNDS, SECONDS, WARM_UP
from harness.processes import Failure, progress
from harness.report import median_with_range, print_table
from harness.run import Benchmark, Run

SHARE_MIN = 0.8
WARM_UP_CLIENTS = 24
SCRIPTS = {
    "search": """\\set id random(1, 600)
        select count(e) from (select e from item order by e <-> (select e from item where id = :id) limit 200) nearest""",
    "sort": "select body from doc order by body offset 1499",
    "aggregate": "select count(*) from (select body from doc group by body) groups",
    "write": """\\set batch random(1, 1000000000000000)
        insert into wide select cast(:batch as bigint), id, body from doc where id <= 100""",
}
SCHEMA = """
    create extension vector;
    create table item (id int primary key, e vector(1536));
    insert into item
      select i, (select array_agg(sin(i * d)::real) from generate_series(1, 1536) d)::vector from generate_series(1, 600) i;
    create index on item using hnsw (e vector_l2_ops);
    create table doc (id int primary key, body text);
    insert into doc select i, repeat(md5(i::text), 62) from generate_series(1, 1500) i;
    create table wide (batch bigint, id int, body text, primary key (batch, id));
    analyze"""


def measure(run: Run) -> None:
    quorate = run.start_quorate(environment={"QUORATE_HEAP": "512m"})
    quorate.sql(SCHEMA)
    scripts = [f"--file={run.write(f'{name}.sql', SCRIPTS[name])}" for name in run.workloads]

    def rate(clients: int, seconds: int) -> float:
        start = time.monotonic()
        sample = pgbench(quorate.spread(clients), seconds, *scripts)
        if sample.retries:
            raise Failure(f"{sample.retries} transactions failed and were repeated")
        return sample.transactions / (time.monotonic() - start)

    if run[WARM_UP]:
        rate(WARM_UP_CLIENTS, run[WARM_UP])
    rates: dict[int, list[float]] = {clients: [] for clients in (6, 48, run[CLIENTS]) if clients <= run[CLIENTS]}
    for _ in range(run[ROUNDS]):
        for clients, rounds in rates.items():
            rounds.append(rate(clients, run[SECONDS]))
            progress(f"{clients} clients: {rounds[-1]:.1f} a second")
    best = max(map(statistics.median, rates.values()))
    print_table(["Clients", "Transactions a second", "Share of the best"],
                ([str(clients), median_with_range(rounds, ".1f"), f"{statistics.median(rounds) / best:.2f}"]
                 for clients, rounds in rates.items()))
    if statistics.median(rates[run[CLIENTS]]) < SHARE_MIN * best:
        raise Failure(f"{run[CLIENTS]} clients keep less than {SHARE_MIN} of the best rate")


BENCHMARK = Benchmark("large statements from more clients than the memory holds", __doc__, list(SCRIPTS),
                      {WARM_UP: "40", SECONDS: "20", ROUNDS: "3", CLIENTS: "501"}, measure)
