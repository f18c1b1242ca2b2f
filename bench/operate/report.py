"""Keeps the result of each step's last run, and judges them."""

import json
from pathlib import Path
from typing import NamedTuple

LATENCY_FACTOR_MAX = 5
RESIDENT_BYTES_MAX = 3 << 30  # what the manual states for the default heap and storage memory on loopback
GROWTH_FACTOR_MAX = 1.5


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


def read(folder: Path) -> dict[str, Result]:
    file = folder / "results.json"
    return {name: Result(**values) for name, values in json.loads(file.read_text()).items()} if file.exists() else {}


def save(folder: Path, name: str, result: Result) -> None:
    results = read(folder) | {name: result}
    (folder / "results.json").write_text(json.dumps({name: each._asdict() for name, each in results.items()}, indent=1))


def row(name: str, result: Result) -> str:
    latency = "| |"
    if result.p99_millis:
        latency = f"{result.p99_millis:.1f} ({result.p99_millis / result.quiet_p99_millis:.1f} ×) | {result.max_millis:,.0f} |"
    return (f"| {name} | {result.seconds:,.0f} | {result.read_bytes / 1e9:.2f} | {result.written_bytes / 1e9:.2f} "
            f"| {result.peak_bytes / 2**30:.2f} | {latency} {'; '.join(result.notes)} |")


def table(results: dict[str, Result]) -> str:
    return "\n".join(["| Step | Seconds | GB read | GB written | Peak GiB | p99, ms | Slowest, ms | Observed |",
                      "|---|---|---|---|---|---|---|---|", *(row(name, result) for name, result in results.items())])


def misses(result: Result, smaller: Result | None) -> list[str]:
    """Returns the requirements that a step missed. `smaller` is the same step with less data."""
    found = list(result.missed)
    if result.errors:
        found.append(f"{len(result.errors)} statements failed, the first with {result.errors[0]}")
    if result.p99_millis > LATENCY_FACTOR_MAX * result.quiet_p99_millis:
        found.append(f"the p99 is {result.p99_millis / result.quiet_p99_millis:.1f} times its quiet value")
    if result.peak_bytes > RESIDENT_BYTES_MAX:
        found.append(f"a node took {result.peak_bytes / 2**30:.2f} GiB")
    if smaller:
        limit = GROWTH_FACTOR_MAX * result.data_bytes / smaller.data_bytes
        for figure in ("seconds", "read_bytes", "written_bytes"):
            if getattr(result, figure) > limit * getattr(smaller, figure):
                found.append(f"{figure} grew from {getattr(smaller, figure):,.0f} to {getattr(result, figure):,.0f}, "
                             f"which is more than {limit:.1f} times")
    return found
