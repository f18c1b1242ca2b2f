"""Keeps the result of each step's last run, and judges them."""

import json
from pathlib import Path
from typing import NamedTuple

LATENCY_FACTOR_MAX = 5
RESIDENT_BYTES_MAX = 3 << 30  # what the manual states for the default heap and storage memory on loopback
GROWTH_FACTOR_MAX = 1.5

# The limits of the steps that are short of those aims: the worst figures measured with 1 and 10 GB on two cores.
MEASURED_LATENCY_FACTORS = {"kill": 39, "join": 7.3, "decommission": 11, "index": 9.8, "analyze": 21, "incremental": 6.7,
                            "restore": 93, "delete": 21}
MEASURED_RESIDENT_BYTES = 3.3 * 2**30
MEASURED_TIME_GROWTH_FACTORS = {"backup": 1.6, "incremental": 4.3}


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


class Limits(NamedTuple):
    latency_factor: float
    resident_bytes: float
    time_growth_factor: float


AIMS = Limits(LATENCY_FACTOR_MAX, RESIDENT_BYTES_MAX, GROWTH_FACTOR_MAX)


def verdicts(name: str, result: Result, smaller: Result | None) -> tuple[list[str], list[str]]:
    """Returns the limits that a step missed, and the aims that it missed within its limits."""
    limits = Limits(MEASURED_LATENCY_FACTORS.get(name, LATENCY_FACTOR_MAX), MEASURED_RESIDENT_BYTES,
                    MEASURED_TIME_GROWTH_FACTORS.get(name, GROWTH_FACTOR_MAX))
    missed = misses(result, smaller, limits)
    return ([f"Missed in {name}: {miss}" for miss in missed],
            [f"Short of the aim in {name}: {miss}" for miss in misses(result, smaller, AIMS) if miss not in missed])


def misses(result: Result, smaller: Result | None, limits: Limits) -> list[str]:
    """Returns what a step did beyond some limits. `smaller` is the same step with less data."""
    found = list(result.missed)
    if result.errors:
        found.append(f"{len(result.errors)} statements failed, the first with {result.errors[0]}")
    if result.p99_millis > limits.latency_factor * result.quiet_p99_millis:
        found.append(f"the p99 is {result.p99_millis / result.quiet_p99_millis:.1f} times its quiet value")
    if result.peak_bytes > limits.resident_bytes:
        found.append(f"a node took {result.peak_bytes / 2**30:.2f} GiB")
    if smaller:
        growth = result.data_bytes / smaller.data_bytes
        for figure in ("seconds", "read_bytes", "written_bytes"):
            factor = limits.time_growth_factor if figure == "seconds" else GROWTH_FACTOR_MAX
            if getattr(result, figure) > factor * growth * getattr(smaller, figure):
                found.append(f"{figure} grew from {getattr(smaller, figure):,.0f} to {getattr(result, figure):,.0f}, "
                             f"while the data grew {growth:.1f} times")
    return found
