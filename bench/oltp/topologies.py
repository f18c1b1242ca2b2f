"""Where the regions' leaders and the clients are."""

import re
from collections import Counter

from datasets import Dataset
from processes import Failure
from servers import System

TITLES = {
    "one": "one process",
    "three": "three processes",
    "leading": "three processes, clients on the leading node",
    "scattered": "three processes, tables scattered",
}
SPLITS = 2  # of each table and index, so that every node can lead a part


def clusters(names: list[str]) -> list[list[str]]:
    """Groups the topologies by the cluster on which they are measured."""
    grouped: dict[str, list[str]] = {}
    for name in dict.fromkeys(names):
        if name not in TITLES:
            raise Failure(f"TOPOLOGIES takes {', '.join(TITLES)}, not '{name}'")
        grouped.setdefault("three" if name == "leading" else name, []).append(name)
    return list(grouped.values())


def title(name: str, quorate: System) -> str:
    """Running nodes have no name of a topology."""
    processes = len(quorate.pids)
    return TITLES.get(name) or {1: TITLES["one"], 3: TITLES["three"]}.get(processes, f"{processes} processes")


def arrange(name: str, quorate: System, dataset: Dataset | None) -> System:
    """Prepares the next run, and returns the system as its clients reach it. Leaders may have moved since the last."""
    tables = dataset.tables(quorate) if dataset else []
    if name == "scattered" and tables:
        _scatter(quorate, tables)
    if name == "leading":
        return quorate.with_clients_on(leaders(quorate, tables).most_common(1)[0][0])
    return quorate


def _scatter(quorate: System, tables: list[str]) -> None:
    for table in tables:
        counts = leaders(quorate, [table])
        if counts.total() <= SPLITS:
            quorate.sql(f"alter table {table} split at random {SPLITS} seed 1")
        if len(counts) < len(quorate.ports):
            quorate.sql(f"alter table {table} scatter")
    if len(leaders(quorate, tables)) < len(quorate.ports):
        raise Failure(f"SCATTER left a node without a leader of {', '.join(tables)}")


def leaders(quorate: System, tables: list[str]) -> Counter[int]:
    """How many regions of the tables each node leads; without tables, of all regions."""
    rows = quorate.sql("".join(f"show regions from table {table};" for table in tables) or "show regions")
    # Columns: region, start_key, end_key, leader, replicas and others. Keys may contain the separator.
    by_region = dict(re.findall(r"^(\d+)\|.*\|(\d*)\|\{[\d,]*\}\|", rows, re.MULTILINE))
    counts = Counter(int(node) for node in by_region.values() if node)
    if not counts:
        raise Failure(f"no region has a leader:\n{rows}")
    return counts
