"""Tests the verdict on made-up runs. The benchmark runs it first."""

import unittest
from collections.abc import Callable

from .verdict import Minute, Node, Phases, Series

MB = 1_000_000
VERSION_BYTES = 1_000


def sawtooth(minute: int, period: int = 5, phase: int = 0) -> int:
    """The minutes whose versions are stored: all until the transaction ends, and then ten to about fifteen."""
    return minute if minute <= 20 else 10 + (minute + phase) % period


def made_up(kept: Callable[[int], float] = sawtooth, speed: Callable[[int], float] = lambda _: 1,
            ratio: Callable[[int], float] = lambda _: 0.5,
            third: Callable[[int, Node], Node] = lambda _, node: node) -> Series:
    """A run of 45 minutes on a machine of varying speed. `third` changes the figures of one node."""
    minutes: list[Minute] = []
    counts: list[int] = []
    for n in range(1, 46):
        postgres = 600 * speed(n)
        counts.append(round(40 * postgres * ratio(n)))
        history = VERSION_BYTES * sum(counts[-round(kept(n)):])
        node = Node(history, 30, 60 * MB + history // 2, 900 * MB, (100 + n % 3 * 5) * MB)
        minutes.append(Minute(postgres * ratio(n), postgres, counts[-1], [node, node, third(n, node)]))
    return Series(minutes)


def failed(run: Series) -> list[str]:
    """The first word or two of each condition that fails."""
    return [" ".join(check.condition.split()[:2]).removesuffix(" must").rstrip(",")
            for check in run.checks() if not check.holds]


class VerdictTest(unittest.TestCase):
    def test_a_flat_sawtooth_passes_at_any_phase(self) -> None:
        for period in (4, 5, 6, 7):
            for phase in range(period):
                with self.subTest(period=period, phase=phase):
                    self.assertEqual(failed(made_up(lambda n, p=period, f=phase: sawtooth(n, p, f))), [])

    def test_a_machine_whose_speed_changes_passes(self) -> None:
        for factor in (0.5, 2):
            for start in (15, 25, 35):
                with self.subTest(factor=factor, start=start):
                    self.assertEqual(failed(made_up(speed=lambda n, f=factor, s=start: f if n > s else 1)), [])

    def test_versions_that_are_never_collected_fail(self) -> None:
        self.assertEqual(failed(made_up(lambda n: n)), ["Stored versions", "Disk", "Collection"])

    def test_versions_that_leak_under_the_sawtooth_fail(self) -> None:
        self.assertEqual(failed(made_up(lambda n: sawtooth(n) + max(0, n - 30) / 5))[0], "Stored versions")

    def test_collection_that_only_keeps_pace_after_the_transaction_fails(self) -> None:
        self.assertEqual(failed(made_up(lambda n: n if n <= 20 else sawtooth(n) + 10)), ["Collection"])

    def test_a_gauge_that_shows_nothing_fails(self) -> None:
        self.assertEqual(failed(made_up(third=lambda _, node: node._replace(history_bytes=0))), ["Collection"])

    def test_growth_on_one_node_fails(self) -> None:
        for field, megabytes, name in (("disk_bytes", 5, "Disk"), ("native_bytes", 10, "Resident memory"),
                                       ("live_heap_bytes", 3, "Live heap")):
            def growing(n: int, node: Node, field: str = field, step: int = megabytes * MB) -> Node:
                return node._replace(**{field: getattr(node, field) + n * step})

            with self.subTest(field=field):
                self.assertEqual(failed(made_up(third=growing)), [name])

    def test_one_compaction_is_no_growth(self) -> None:
        self.assertEqual(failed(made_up(
            third=lambda n, node: node._replace(disk_bytes=node.disk_bytes * (2 if n == 44 else 1)))), [])

    def test_a_slower_end_fails(self) -> None:
        self.assertEqual(failed(made_up(ratio=lambda n: 0.44 if n > 30 else 0.5)), ["The ratio"])
        self.assertEqual(failed(made_up(ratio=lambda n: 0.46 if n > 30 else 0.5)), [])

    def test_the_warm_up_does_not_lower_the_early_ratio(self) -> None:
        self.assertEqual(failed(made_up(ratio=lambda n: 0.1 if n <= 5 else 0.5 if n <= 10 else 0.4)), ["The ratio"])

    def test_a_lagging_sweep_fails(self) -> None:
        self.assertEqual(failed(made_up(third=lambda n, node: node._replace(sweep_lag_seconds=20 * n))), ["The sweep"])

    def test_the_phases_of_the_shortest_run_are_not_empty(self) -> None:
        phases = Phases(9)
        self.assertEqual([list(phase) for phase in (phases.early, phases.middle, phases.before, phases.after)],
                         [[2], [5, 6], [7], [9]])
