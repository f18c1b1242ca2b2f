"""Prints a benchmark's results as Markdown."""

import statistics
from collections.abc import Iterable, Sequence


def print_paragraph(text: str) -> None:
    print(text, end="\n\n", flush=True)


def print_table(heading: Sequence[str], rows: Iterable[Sequence[str]]) -> None:
    print_paragraph("\n".join(f"| {' | '.join(row)} |" for row in (heading, ["---"] * len(heading), *rows)))


def median_with_range(values: Sequence[float], form: str = ",.0f") -> str:
    """Formats the median of the rounds, with the lowest and the highest if there are several."""
    spread = f" ({min(values):{form}} to {max(values):{form}})" if len(values) > 1 else ""
    return f"{statistics.median(values):{form}}{spread}"
