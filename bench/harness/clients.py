"""Runs pgbench, and reads the figures that client programs print."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from .processes import Environment, Failure, execute_together
from .systems import login


class Sample(NamedTuple):
    transactions: int
    per_second: float
    retries: int
    outputs: list[str]


def pgbench(spread: Sequence[tuple[int, int]], seconds: int, *arguments: str, environment: Environment | None = None) -> Sample:
    """Runs a pgbench for each port and number of clients, with prepared statements. It repeats serialization failures.

    In a script, `:first_client + :client_id` numbers the clients of all processes.
    """
    outputs = execute_together([["pgbench", *login(port), "-n", "-M", "prepared", "--max-tries=1000", "-c", str(clients),
                                 "-T", str(seconds), "-D", f"first_client={sum(count for _, count in spread[:n])}", *arguments, "quorate"]
                                for n, (port, clients) in enumerate(spread)], environment)
    # A transaction whose retry is cut off by the end of the run counts as failed; it is rolled back.
    if total(outputs, r"failed transactions: (\d+)") > total(outputs, r"number of clients: (\d+)"):
        raise Failure("\n".join(outputs))
    return Sample(int(total(outputs, r"actually processed: (\d+)")), total(outputs, r"tps = ([\d.]+)"),
                  int(total(outputs, r"number of retries: (\d+)")), outputs)


def total(outputs: Sequence[str], pattern: str) -> float:
    return sum(float(find(output, pattern)) for output in outputs)


def find(output: str, pattern: str) -> str:
    """Returns the pattern's first group."""
    found = re.search(pattern, output)
    if not found:
        raise Failure(f"nothing matches '{pattern}' in:\n{output}")
    return found[1]
