"""Checks that three nodes reach a steady state under 45 minutes of writes to a constant amount of live data.

With equal chances, clients on all nodes update one of 50,000 rows (at scale 1), replace one of 10,000 under a new random
key, or pass a job through a queue of 1,000. Quorate is restarted after the load. In each half minute, PostgreSQL then
runs for a fifth of the time and Quorate for the rest, while the other is paused. A transaction on Quorate keeps its
snapshot until minute 20, and must then still read the tables as they were loaded. PostgreSQL has no such transaction.

Fails if the tables do not hold what was committed, or if a node breaks one of these conditions in the last 15 minutes:

- Stored versions, resident memory outside the heap and live heap rise by at most 5 %, and disk by at most 10 %.
- The ratio to PostgreSQL is at least 0.9 of that in minutes 5 to 10.
- At their lowest, the stored versions are at most those of 15 minutes of transactions.
- The sweep never lags by more than five minutes.

A round is one minute, and all phases scale with their number. The history window does not, so the verdict on a shorter
run means nothing. The rules are first tested on made-up runs.
"""

import time
import unittest

from harness.clients import Sample
from harness.options import CLIENTS, SCALE, SECONDS, Option, at_least
from harness.processes import Failure, paused, progress
from harness.report import print_table
from harness.run import Benchmark, Run

from .gauges import read_node
from .test_verdict import VerdictTest
from .verdict import FULL_MINUTES, Minute, Phases, Series
from .workload import Clients

MINUTES = Option("--rounds", at_least(9), "N", "the number of minutes, each of --seconds")
TURN_SECONDS = 30  # each system has one slice in a turn
POSTGRES_SHARE = 0.2
SETTLING_SECONDS = 1  # after a pause, under load but not measured
HEADING = ["Minute", "Quorate, tps", "PostgreSQL, tps", "Ratio", "Stored versions, MB", "Sweep lag, s", "Disk, MB",
           "Outside the heap, MB", "Live heap, MB"]


def measure(run: Run) -> None:
    if not unittest.TextTestRunner().run(unittest.defaultTestLoader.loadTestsFromTestCase(VerdictTest)).wasSuccessful():
        raise Failure("the verdict is wrong on made-up runs")
    peer, cluster = run.start_postgres(), run.start_quorate()
    quorate, postgres = Clients(run, cluster), Clients(run, peer)
    for clients in (quorate, postgres):
        clients.load()
    cluster.restart()
    minutes: list[Minute] = []

    def record_until(last: int) -> None:
        """Follows the clock, as the history window does."""
        while len(minutes) < last:
            rates = run_minute(run[SECONDS], quorate, postgres, began + (len(minutes) + 1) * run[SECONDS])
            with paused(peer.pids):
                minutes.append(rates._replace(nodes=[read_node(node) for node in cluster.nodes]))
            progress(" | ".join(row(len(minutes), minutes[-1])))

    with quorate.open_transaction():
        began = time.monotonic()
        record_until(Phases(run[MINUTES]).held[-1])
    record_until(run[MINUTES])
    for clients in (quorate, postgres):
        clients.check()
    judge(Series(minutes))


def run_minute(seconds: int, quorate: Clients, postgres: Clients, end: float) -> Minute:
    """Alternates between the systems until the time `end`. The result has no nodes yet."""
    turns = max(1, seconds // TURN_SECONDS)
    ours: list[Sample] = []
    theirs: list[Sample] = []
    unmeasured = 0
    for turns_left in reversed(range(turns)):
        with paused(quorate.system.pids):
            postgres.run(SETTLING_SECONDS)
            theirs.append(postgres.run(max(1, round(POSTGRES_SHARE * seconds / turns))))
        with paused(postgres.system.pids):
            unmeasured += quorate.run(SETTLING_SECONDS).transactions
            ours.append(quorate.run(max(1, round(end - turns_left * seconds / turns - time.monotonic()))))
    return Minute(rate(ours), rate(theirs), unmeasured + sum(each.transactions for each in ours), [])


def rate(samples: list[Sample]) -> float:
    return sum(each.transactions for each in samples) / sum(each.transactions / each.per_second for each in samples)


def row(number: int, minute: Minute) -> list[str]:
    return [str(number), f"{minute.quorate_per_second:.0f}", f"{minute.postgres_per_second:.0f}",
            f"{minute.quorate_per_second / minute.postgres_per_second:.2f}",
            *(" / ".join(f"{value / unit:.0f}" for value in values)
              for values, unit in zip(zip(*minute.nodes), (1e6, 1, 1e6, 1e6, 1e6), strict=True))]


def judge(series: Series) -> None:
    phases, checks = series.phases, series.checks()
    print_table(HEADING, (row(number, minute) for number, minute in series.minutes.items()))
    print_table(["Minutes", *HEADING[1:4]],
                ([f"{phase.start - 1} to {phase[-1]}", *(f"{each:.0f}" for each in series.rates(phase)), f"{series.ratio(phase):.2f}"]
                 for phase in (range(1, 2), phases.early, phases.middle, phases.last)))
    print_table([f"In the last {len(phases.last)} minutes", "Found", "Verdict"],
                ([check.condition, check.found, "holds" if check.holds else "FAILS"] for check in checks))
    if failures := sum(not check.holds for check in checks):
        raise Failure(f"no steady state: {failures} of {len(checks)} conditions fail")


BENCHMARK = Benchmark("whether 45 minutes of writes reach a steady state", __doc__, [],
                      {SECONDS: "60", MINUTES: str(FULL_MINUTES), CLIENTS: "12", SCALE: "1"}, measure)
