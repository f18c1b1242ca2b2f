"""The steps of bench/oltp.sh, which starts and stops the servers. Ports are lists; an empty one means no system.

    validate | clusters TOPOLOGY... | workloads | restarts-for WORKLOAD | load PORTS | report RESULTS
    measure WORKLOAD TOPOLOGIES fresh|running NODE_PORTS PG_PORTS RESULTS
"""

import json
import shutil
import signal
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from functools import partial
from pathlib import Path

import clients
import datasets
import scenarios
import settings
import topologies
from clients import Sample
from processes import RECOVERY_SECONDS, Failure, paused
from report import Record, Report
from scenarios import Figure
from servers import System

WARM_UP_STEP_SECONDS = 8
WARM_COMPILER_CORES = 0.15

RATES: dict[str, Callable[[System, int], Sample]] = {
    **{name: partial(clients.sysbench, name) for name in settings.STANDARD},
    "tpcb-like": clients.tpcb,
    "tpcc-like": clients.tpcc,
    "bank": clients.bank,
}

# Each with its number of rounds.
SCENARIOS: dict[str, tuple[Callable[[System, int], list[Figure]], int]] = {
    "first-row": (scenarios.first_row, settings.ROUNDS),
    "churn": (scenarios.churn, 1),
    "load": (scenarios.load, 1),
}


def validate() -> None:
    for program in ["ss"] + (["sysbench"] if datasets.SYSBENCH in datasets.NEEDED else []):
        if not shutil.which(program):
            raise Failure(f"{program} is not installed")


def load(ports: str) -> None:
    if not ports or settings.LOAD == "never":
        return
    system = System(ports)
    for dataset in datasets.NEEDED:
        if not dataset.is_loaded(system) or settings.LOAD == "always":
            start = time.monotonic()
            dataset.replace(system)
            progress(f"{system.name}: loaded {dataset.name} in {time.monotonic() - start:.0f} s")


def measure(workload: str, cluster: str, processes: str, node_ports: str, pg_ports: str, results: str) -> None:
    """Appends the workload's figures to the results once its data has passed the checks."""
    if cluster == "scattered" and workload not in datasets.OF_WORKLOAD:
        return  # it makes its own tables, so they would not be scattered
    quorate = System(node_ports)
    others = [System(pg_ports)] if pg_ports else []
    if not quorate.is_quorate or any(system.is_quorate for system in others):
        raise Failure("NODE_PORTS must be Quorate's and PG_PORTS PostgreSQL's")
    records = []
    for topology, system, figures in rounds(workload, cluster.split(), processes == "fresh", quorate, others):
        title = topologies.title(topology, quorate)
        records += [Record(title, workload, system.name, *figure) for figure in figures]
        progress(f"{title}, {workload}, {system.name}: "
                 + "; ".join(f"{figure.label} {round(figure.value, 2)}" for figure in figures))
    if workload in datasets.OF_WORKLOAD:
        for system in (*others, quorate):
            datasets.OF_WORKLOAD[workload].check(system)
    with open(results, "a", encoding="utf-8") as file:
        file.writelines(json.dumps(record) + "\n" for record in records)


def rounds(workload: str, names: list[str], is_fresh: bool, quorate: System,
           others: list[System]) -> Iterator[tuple[str, System, list[Figure]]]:
    """The first of the named topologies has the first minute and the scenarios."""
    first = names[0]

    def arranged(topology: str, system: System) -> System:
        return topologies.arrange(topology, system, datasets.OF_WORKLOAD.get(workload)) if system.is_quorate else system

    def alone(system: System) -> AbstractContextManager[None]:
        return paused({pid for other in (*others, quorate) if other is not system for pid in other.pids})

    if workload in SCENARIOS:
        scenario, count = SCENARIOS[workload]
        for n in range(count):
            for system in (*others, quorate):
                with alone(system):
                    time.sleep(RECOVERY_SECONDS)
                    figures = scenario(arranged(first, system), n)
                yield first, system, figures
        return
    if is_fresh:
        with alone(quorate):
            figures = first_minute(workload, arranged(first, quorate))
        yield first, quorate, figures
    for system in (quorate, *others):
        for topology in names if system.is_quorate else [first]:
            with alone(system):
                seconds = warm_up(workload, arranged(topology, system))
            yield topology, system, [Figure("warm-up s", seconds, "not compared")]
    for _ in range(settings.ROUNDS):
        for system in (*others, quorate):
            with alone(system):
                RATES[workload](system, RECOVERY_SECONDS)  # not measured
                samples = {topology: RATES[workload](arranged(topology, system), settings.SECONDS)
                           for topology in (names if system.is_quorate else [first])}
            yield from ((topology, system, figures_of(samples.get(topology, samples[first]))) for topology in names)


def first_minute(workload: str, system: System) -> list[Figure]:
    RATES[workload](system, settings.FIRST_MINUTE_FROM)
    sample = RATES[workload](system, settings.FIRST_MINUTE_TO - settings.FIRST_MINUTE_FROM)
    return [Figure(f"first minute {figure.label}", figure.value, "not compared")
            for figure in figures_of(sample) if figure.label in ("tps", "CPU µs", "JIT cores", "other load")]


def warm_up(workload: str, system: System) -> int:
    """Runs the workload until the JIT is nearly idle, which for PostgreSQL is at once. Returns the seconds."""
    seconds = 0
    while seconds < settings.WARM_UP_SECONDS:
        step = min(WARM_UP_STEP_SECONDS, settings.WARM_UP_SECONDS - seconds) if system.is_quorate else settings.SECONDS
        before = system.compiler_seconds()
        RATES[workload](system, step)
        seconds += step
        if system.compiler_seconds() - before < WARM_COMPILER_CORES * step:
            break
    return seconds


def figures_of(sample: Sample) -> list[Figure]:
    if sample.transactions == 0:
        raise Failure("no transaction ended in a round")
    usage = sample.usage
    values = {
        "p99 ms": sample.p99_ms,
        "CPU µs": 1e6 * usage.cpu_seconds / sample.transactions,
        **{name: count / sample.transactions for name, count in usage.counters.items()},
        "transactions": sample.transactions,
        "retries": sample.retries,
        "JIT cores": usage.compiler_seconds / usage.seconds,
        "other load": usage.other_cpu_seconds / usage.seconds,
    }
    return [Figure("tps", sample.per_second, "higher"),
            *(Figure(label, value, "not compared") for label, value in values.items() if value is not None)]


def report(results: str) -> None:
    records = [Record(*json.loads(line)) for line in Path(results).read_text(encoding="utf-8").splitlines()]
    if records:
        print(Report(records).markdown())


def progress(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


STEPS: dict[str, Callable[..., None]] = {
    "validate": validate,
    "clusters": lambda *names: print(*map(" ".join, topologies.clusters(list(names))), sep="\n"),
    "workloads": lambda: print(*settings.WORKLOADS),
    "restarts-for": lambda workload: sys.exit(0 if workload in RATES and workload in settings.RESTART_FOR else 1),
    "load": load,
    "measure": measure,
    "report": report,
}

if __name__ == "__main__":
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)  # so that paused servers are resumed
    try:
        STEPS[sys.argv[1]](*sys.argv[2:])
    except Failure as failure:
        sys.exit(f"oltp.sh: {failure}")
