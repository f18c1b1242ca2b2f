"""Markdown tables from the recorded rounds, with the topologies side by side."""

import os
import statistics
from collections.abc import Callable, Iterable
from functools import partial
from typing import NamedTuple, TypeVar

import datasets
import settings
from servers import POSTGRES, QUORATE

NONE = "–"
T = TypeVar("T")


class Record(NamedTuple):
    """One figure of one round."""

    topology: str  # of the Quorate cluster that ran at the time
    workload: str
    system: str
    label: str
    value: float
    better: str = "not compared"


class Report:
    def __init__(self, records: list[Record]) -> None:
        self._records = records
        self._topologies = _distinct(record.topology for record in records)
        self._systems = [name for name in (POSTGRES, QUORATE) if any(record.system == name for record in records)]

    def markdown(self) -> str:
        rates = _distinct(record.workload for record in self._records if record.label == "tps")
        others = _distinct((record.workload, record.label) for record in self._records if record.workload not in rates)
        parts = [self._method()]
        if rates:
            parts += ["### Transactions per second",
                      self._comparison([self._compared(name, name, "tps") for name in rates] + self._mean()),
                      *self._first_minute(rates),
                      "### Latency and cost per transaction", self._costs(rates),
                      ("CPU time is that of all server processes, standbys included. Calls and one-way messages go "
                       "from one node to another; fsyncs are those of the three Raft logs. Retries are the errors "
                       "after which a client tried again, in all rounds together. JIT cores is the CPU that the "
                       "compiler threads used; above 0.15, the rate is not yet the warm one. Other load is the most CPU that "
                       "neither the measured server nor its clients used in a round, in cores.")]
        if others:
            parts += ["### Further workloads",
                      self._comparison([self._compared(f"{name}: {label}", name, label) for name, label in others])]
        return "\n\n".join(parts)

    def _method(self) -> str:
        sizes = "".join(f" {dataset.name}: {dataset.size}." for dataset in datasets.NEEDED)
        return (f"{len(os.sched_getaffinity(0))} cores. Medians of {settings.ROUNDS} rounds of {settings.SECONDS} s "
                "after the first minute and a warm-up until the JIT is nearly idle, of at most "
                f"{settings.WARM_UP_SECONDS} s. {settings.CLIENTS} clients "
                f"({settings.TPCC_CLIENTS} for tpcc-like, which is not a TPC result).{sizes} "
                "A ratio above 1 means that Quorate is faster.")

    def _comparison(self, rows: list[list[str]]) -> str:
        head = [""]
        for topology in self._topologies:
            head += [f"Quorate, {topology}"]
            head += [POSTGRES, "Ratio, median", "Ratio, lowest"] if POSTGRES in self._systems else []
        return _table(head, rows)

    def _compared(self, title: str, workload: str, label: str) -> list[str]:
        row = [title]
        for topology in self._topologies:
            row.append(_cell(self._values(topology, workload, QUORATE, label)))
            if POSTGRES in self._systems:
                ratios = self._ratios(topology, workload, label)
                row += [_cell(self._values(topology, workload, POSTGRES, label)), _cell(ratios), _cell(ratios, min)]
        return row

    def _mean(self) -> list[list[str]]:
        """The geometric mean of the standard workloads' ratios, if all of them ran."""
        row = ["**geometric mean of the first six**"]
        for topology in self._topologies:
            ratios = [self._ratios(topology, name, "tps") for name in settings.STANDARD]
            if not all(ratios):
                return []
            median, lowest = (statistics.geometric_mean(map(pick, ratios)) for pick in (statistics.median, min))
            row += ["", "", f"**{_number(median)}**", _number(lowest)]
        return [row]

    def _first_minute(self, workloads: list[str]) -> list[str]:
        rows = []
        for topology in self._topologies:
            for workload in workloads:
                ours = partial(self._values, topology, workload, QUORATE)
                for first in ours("first minute tps"):
                    postgres = self._values(topology, workload, POSTGRES, "tps")
                    rows.append([topology.capitalize(), workload, _number(first), _cell(ours("tps")),
                                 f"**{_number(first / statistics.median(ours('tps')))}**",
                                 _number(first / statistics.median(postgres)) if postgres else NONE,
                                 *(_cell(ours(prefix + label))
                                   for label in ("CPU µs", "JIT cores") for prefix in ("first minute ", "")),
                                 _cell(ours("first minute other load"))])
        if not rows:
            return ["The nodes were already running, so there is no first minute."]
        head = ["", "", "First minute, tps", "Warm, tps", "× warm", "× PostgreSQL", "CPU µs", "CPU µs, warm",
                "JIT cores", "JIT cores, warm", "other load"]
        return [f"### Seconds {settings.FIRST_MINUTE_FROM} to {settings.FIRST_MINUTE_TO} on freshly started processes",
                _table(head, rows)]

    def _costs(self, workloads: list[str]) -> str:
        medians = ("p99 ms", "CPU µs", "calls", "messages", "fsyncs", "warm-up s", "JIT cores")
        rows = [[topology.capitalize(), workload, system,
                 *(_cell(self._values(topology, workload, system, label)) for label in medians),
                 self._retries(topology, workload, system),
                 _cell(self._values(topology, workload, system, "other load"), max)]
                for topology in self._topologies for workload in workloads for system in reversed(self._systems)]
        return _table(["", "", "System", *medians, "retries", "other load"], rows)

    def _retries(self, topology: str, workload: str, system: str) -> str:
        retries, transactions = (sum(self._values(topology, workload, system, label))
                                 for label in ("retries", "transactions"))
        if transactions == 0:
            return NONE
        return f"{retries:,.0f} ({100 * retries / transactions:.2f} %)" if retries else "0"

    def _ratios(self, topology: str, workload: str, label: str) -> list[float]:
        better = next((one.better for one in self._records if (one.workload, one.label) == (workload, label)), "")
        pairs = zip(self._values(topology, workload, QUORATE, label), self._values(topology, workload, POSTGRES, label))
        if better == "higher":
            return [ours / theirs for ours, theirs in pairs]
        return [theirs / ours for ours, theirs in pairs] if better == "lower" else []

    def _values(self, *key: str) -> list[float]:
        """By topology, workload, system and label, in the order of the rounds."""
        return [record.value for record in self._records if record[:4] == key]


def _distinct(values: Iterable[T]) -> list[T]:
    return list(dict.fromkeys(values))


def _cell(values: list[float], pick: Callable[[list[float]], float] = statistics.median) -> str:
    return _number(pick(values)) if values else NONE


def _number(value: float) -> str:
    return f"{value:,.{0 if value >= 100 else 1 if value >= 10 else 2}f}"


def _table(head: list[str], rows: list[list[str]]) -> str:
    return "\n".join(f"| {' | '.join(row)} |" for row in (head, ["---"] * len(head), *rows))
