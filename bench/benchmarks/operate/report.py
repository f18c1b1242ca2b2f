"""Judges the result of each step."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from harness.processes import Failure
from harness.report import print_paragraph, print_table

LATENCY_FACTOR_MAX = 5
RESIDENT_BYTES_MAX = 3 << 30  # what the manual states for the default heap and storage memory on loopback
GROWTH_FACTOR_MAX = 1.5

# The steps that are known to miss an aim with 1 or 10 GB on two cores. Any other miss fails the run.
KNOWN_MISSES = {
    "latency": {"kill", "join", "decommission", "index", "analyze", "incremental", "restore", "delete"},
    "growth of time": {"backup", "incremental"},
    "growth of bytes": {"index", "analyze"},
}


class Result(NamedTuple):
    data_bytes: int
    seconds: float
    read_bytes: int
    written_bytes: int
    peak_bytes: int
    p99_millis: float
    quiet_p99_millis: float
    max_millis: float
    errors: list[str]
    notes: list[str]
    missed: list[str]


def read(file: Path) -> dict[str, Result]:
    try:
        return {name: Result(**values) for name, values in json.loads(file.read_bytes()).items()}
    except (ValueError, TypeError, AttributeError) as error:
        raise Failure(f"{file} was not written by --results: {error}") from error


def write(file: Path, results: dict[str, Result]) -> None:
    file.write_text(json.dumps({name: each._asdict() for name, each in results.items()}, indent=1))


def row(name: str, result: Result) -> list[str]:
    latency = ["", ""]
    if result.p99_millis:
        latency = [f"{result.p99_millis:.1f} ({result.p99_millis / result.quiet_p99_millis:.1f} ×)", f"{result.max_millis:,.0f}"]
    return [name, f"{result.seconds:,.0f}", f"{result.read_bytes / 1e9:.2f}", f"{result.written_bytes / 1e9:.2f}",
            f"{result.peak_bytes / 2**30:.2f}", *latency, "; ".join(result.notes)]


def judge(results: dict[str, Result], smaller: dict[str, Result]) -> None:
    """Prints the results and their misses, and fails for a miss that is not known."""
    print_table(["Step", "Seconds", "GB read", "GB written", "Peak GiB", "p99, ms", "Slowest, ms", "Observed"],
                (row(name, result) for name, result in results.items()))
    unknown = []
    for name, result in results.items():
        for aim, found in misses(result, smaller.get(name)):
            if name in KNOWN_MISSES.get(aim, ()):
                print_paragraph(f"A known miss in {name}: {found}.")
            else:
                unknown.append(f"{name}: {found}")
    if unknown:
        raise Failure("\n  ".join(["these aims are missed:", *unknown]))


def misses(result: Result, smaller: Result | None) -> Iterator[tuple[str, str]]:
    """Yields each aim that a step misses, with what was found. `smaller` is the same step with less data."""
    for found in result.missed:
        yield "the step's own", found
    if result.errors:
        yield "errors", f"{len(result.errors)} statements failed, the first with {result.errors[0]}"
    if result.p99_millis > LATENCY_FACTOR_MAX * result.quiet_p99_millis:
        yield "latency", f"the p99 is {result.p99_millis / result.quiet_p99_millis:.1f} times its quiet value"
    if result.peak_bytes > RESIDENT_BYTES_MAX:
        yield "memory", f"a node took {result.peak_bytes / 2**30:.2f} GiB"
    if smaller:
        growth = result.data_bytes / smaller.data_bytes
        for aim, figure, before, after in (("growth of time", "seconds", smaller.seconds, result.seconds),
                                           ("growth of bytes", "bytes read", smaller.read_bytes, result.read_bytes),
                                           ("growth of bytes", "bytes written", smaller.written_bytes, result.written_bytes)):
            if after > GROWTH_FACTOR_MAX * growth * before:
                yield aim, f"the {figure} grew from {before:,.0f} to {after:,.0f}, while the data grew {growth:.1f} times"
