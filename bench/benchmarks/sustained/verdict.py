"""Judges the series of a run. Minutes count from 1, and a node's figures are those at the minute's end."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

FULL_MINUTES = 45
RATIO_SHARE_MIN = 0.9
SWEEP_LAG_SECONDS_MAX = 300  # half a history window, after which the next sweep is due


class Node(NamedTuple):
    history_bytes: int
    sweep_lag_seconds: int
    disk_bytes: int
    native_bytes: int  # resident outside the heap
    live_heap_bytes: int


class Minute(NamedTuple):
    quorate_per_second: float
    postgres_per_second: float
    transactions: int  # all of Quorate's, also those that are not measured
    nodes: list[Node]


class Check(NamedTuple):
    condition: str
    found: str
    holds: bool


class Phases:
    """The phases of a run, each as a range of minutes. The comments give those of a full run."""

    def __init__(self, minutes: int) -> None:
        def scaled(minute: int) -> int:
            return round(minute * minutes / FULL_MINUTES)

        def between(start: int, end: int) -> range:
            return range(scaled(start) + 1, scaled(end) + 1)

        self.early = between(5, 10)
        self.held = between(0, 20)  # a transaction is open; the history window alone would keep the first ten minutes
        self.middle = between(20, 30)
        self.last = between(30, 45)
        half = len(self.last) // 2  # seven minutes, which hold a whole period of a sawtooth
        self.before, self.after = self.last[:half], self.last[-half:]
        self.kept_minutes = scaled(15)  # the longest that a version stays: the window, and the time until the next sweep


class Series:
    def __init__(self, minutes: Sequence[Minute]) -> None:
        self.minutes = dict(enumerate(minutes, 1))
        self.phases = Phases(len(minutes))

    def rates(self, phase: range) -> tuple[float, float]:
        """The mean rates of Quorate and PostgreSQL."""
        return (sum(self.minutes[n].quorate_per_second for n in phase) / len(phase),
                sum(self.minutes[n].postgres_per_second for n in phase) / len(phase))

    def ratio(self, phase: range) -> float:
        quorate, postgres = self.rates(phase)
        return quorate / postgres

    def checks(self) -> list[Check]:
        return [
            self._growth("Stored versions, for each recent transaction,", 0.05,
                         lambda n, node: node.history_bytes / self._recent_transactions(n)),
            self._growth("Disk", 0.1, lambda _, node: node.disk_bytes, follows_writes=True),
            self._growth("Resident memory outside the heap", 0.05, lambda _, node: node.native_bytes),
            self._growth("Live heap", 0.05, lambda _, node: node.live_heap_bytes),
            self._rate(),
            self._catching_up(),
            self._sweep_lag(),
        ]

    def _recent_transactions(self, minute: int) -> int:
        """The transactions whose replaced versions may still be stored. Their number drifts with the machine's speed."""
        first = max(1, minute - self.phases.kept_minutes + 1)
        return sum(self.minutes[n].transactions for n in range(first, minute + 1))

    def _series(self, phase: range, index: int, figure: Callable[[int, Node], float]) -> list[float]:
        return [figure(n, self.minutes[n].nodes[index]) for n in phase]

    def _node_indexes(self) -> range:
        return range(len(self.minutes[1].nodes))

    def _growth(self, name: str, tolerance: float, figure: Callable[[int, Node], float],
                follows_writes: bool = False) -> Check:
        """A leak raises both the peak and the trough of a sawtooth. One late compaction moves only one of them."""
        rises = []
        for index in self._node_indexes():
            before = self._series(self.phases.before, index, figure)
            after = self._series(self.phases.after, index, figure)
            rises.append(min(_quotient(max(after), max(before)), _quotient(min(after), min(before))))
        limit = 1 + tolerance
        if follows_writes:
            limit *= max(1, sum(map(self._recent_transactions, self.phases.after))
                         / sum(map(self._recent_transactions, self.phases.before)))
        return Check(f"{name} must grow at most {limit:.2f} ×", _by_node(rises), max(rises) <= limit)

    def _rate(self) -> Check:
        early, last = self.ratio(self.phases.early), self.ratio(self.phases.last)
        return Check(f"The ratio to PostgreSQL must keep {RATIO_SHARE_MIN} of its early value",
                     f"{last / early:.2f} ({last:.3f} after {early:.3f})", last >= RATIO_SHARE_MIN * early)

    def _catching_up(self) -> Check:
        """Nothing is collected while the transaction is open, so its end tells how many bytes a transaction leaves."""
        transactions = sum(self.minutes[n].transactions for n in self.phases.held)
        kept = []
        for index in self._node_indexes():
            bytes_each = self.minutes[self.phases.held[-1]].nodes[index].history_bytes / transactions
            trough = min(self._series(self.phases.after, index,
                                      lambda n, node: node.history_bytes / self._recent_transactions(n)))
            kept.append(self.phases.kept_minutes * trough / bytes_each if bytes_each else float("inf"))
        return Check(f"Collection must catch up, to the versions of at most {self.phases.kept_minutes} minutes",
                     _by_node(kept), max(kept) <= self.phases.kept_minutes)

    def _sweep_lag(self) -> Check:
        lags = [max(self._series(self.phases.last, index, lambda _, node: node.sweep_lag_seconds))
                for index in self._node_indexes()]
        return Check(f"The sweep must lag at most {SWEEP_LAG_SECONDS_MAX} s", " / ".join(map(str, lags)),
                     max(lags) <= SWEEP_LAG_SECONDS_MAX)


def _quotient(after: float, before: float) -> float:
    if before == 0:
        return 1 if after == 0 else float("inf")
    return after / before


def _by_node(values: list[float]) -> str:
    return " / ".join(f"{value:.2f}" for value in values)
