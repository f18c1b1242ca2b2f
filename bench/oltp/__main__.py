"""The steps of bench/oltp.sh, which starts and stops the servers. Ports are lists; an empty one means no system.

    validate | load PORTS | measure NODE_PORTS PG_PORTS RESULTS | report RESULTS
"""

import json
import shutil
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import clients
import datasets
import scenarios
import settings
from clients import Sample
from report import Record, Report
from scenarios import Figure
from servers import Failure, System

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


def measure(node_ports: str, pg_ports: str, results: str) -> None:
    """Appends a workload's figures to the results once its data has passed the checks."""
    systems = [System(ports) for ports in (pg_ports, node_ports) if ports]
    if not systems[-1].is_quorate or any(system.is_quorate for system in systems[:-1]):
        raise Failure("NODE_PORTS must be Quorate's and PG_PORTS PostgreSQL's")
    processes = len(systems[-1].pids)
    topology = {1: "one process", 3: "three processes"}.get(processes, f"{processes} processes")
    for workload in settings.WORKLOADS:
        records = []
        for system, figures in rounds(workload, systems):
            records += [Record(topology, workload, system.name, *figure) for figure in figures]
            progress(f"{topology}, {workload}, {system.name}: "
                     + "; ".join(f"{figure.label} {round(figure.value, 2)}" for figure in figures))
        if workload in datasets.OF_WORKLOAD:
            for system in systems:
                datasets.OF_WORKLOAD[workload].check(system)
        with open(results, "a", encoding="utf-8") as file:
            file.writelines(json.dumps(record) + "\n" for record in records)


def rounds(workload: str, systems: list[System]) -> Iterator[tuple[System, list[Figure]]]:
    if workload in SCENARIOS:
        scenario, count = SCENARIOS[workload]
        yield from ((system, scenario(system, n)) for n in range(count) for system in systems)
        return
    for system in reversed(systems):
        yield system, [Figure("warm-up s", warm_up(workload, system), "not compared")]
    for _ in range(settings.ROUNDS):
        for system in systems:
            yield system, figures_of(RATES[workload](system, settings.SECONDS))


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


STEPS: dict[str, Callable[..., None]] = {"validate": validate, "load": load, "measure": measure, "report": report}

if __name__ == "__main__":
    try:
        STEPS[sys.argv[1]](*sys.argv[2:])
    except Failure as failure:
        sys.exit(f"oltp.sh: {failure}")
