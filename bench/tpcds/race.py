"""Times the statements of TPC-DS on two servers, and compares their answers.

    race.py QUORATE_PORT POSTGRESQL_PORT WARM_UP_ROUNDS ROUNDS TIMEOUT_SECONDS FOLDER QUERY...

Each port is the first of three, and the resting side is paused. In each round both sides run all statements once. A
side does not repeat a statement that has timed out there.
"""

import re
import statistics
import sys
from pathlib import Path

from compare import QueryFailed, run, same
from processes import resting

SLOW_MILLIS = 100  # the lowest ratio counts only among the statements that take either side longer
UNNAMED = re.compile(r"\s*([),]|$|(where|group|order|limit)\b)", re.IGNORECASE)
MISMATCHES = ("OTHER ORDER", "DIFFERENT")


def statements_of(folder: Path, numbers: list[str]) -> dict[str, str]:
    """Returns the statements by name, in PostgreSQL's dialect. Four queries have two."""
    found = {}
    for number in numbers:
        text = re.sub(r"--.*", "", (folder / f"{number}.sql").read_text(encoding="utf-8"))
        parts = [part for part in text.split(";") if part.strip()]
        for letter, part in zip("ab", parts):
            found[number + (letter if len(parts) > 1 else "")] = with_aliases(in_dialect(part)) + ";"
    return found


def in_dialect(statement: str) -> str:
    statement = re.sub(r"([-+])\s*(\d+) days", r"\1 \2", statement)
    # An expression in ORDER BY cannot name an output column.
    level = re.search(r"(grouping\(\w+\)\s*\+\s*grouping\(\w+\)) as lochierarchy", statement)
    return statement.replace("when lochierarchy", f"when {level[1]}") if level else statement


def with_aliases(statement: str) -> str:
    """Names the subqueries in FROM that have no alias, as PostgreSQL 15 requires."""
    opened, ends = [], []
    for found in re.finditer(r"(\bfrom\s*(?:\w+,\s*)?)?\(|\)", statement, re.IGNORECASE):
        if found[0] != ")":
            opened.append(bool(found[1]))
        elif opened.pop() and UNNAMED.match(statement, found.end()):
            ends.append(found.end())
    for end in reversed(ends):
        statement = f"{statement[:end]} unnamed{statement[end:]}"
    return statement


def answer(port: str, statement: str, timeout: int) -> tuple[list[str] | None, float]:
    """Returns the rows and their milliseconds. An error is compared like a row, and counts as a timeout."""
    try:
        return run(port, statement, timeout)
    except QueryFailed as failure:
        print(f"port {port}: {failure.first_line}", file=sys.stderr)
        return [failure.first_line], timeout * 1000.0


def verdict(ours: list[str] | None, theirs: list[str] | None) -> str:
    if ours is None or theirs is None:
        return "too late: " + ", ".join(side for side, rows in (("Quorate", ours), ("PostgreSQL", theirs)) if rows is None)
    if same(ours, theirs):
        return "equal"
    return "OTHER ORDER" if same(sorted(ours), sorted(theirs)) else "DIFFERENT"


def main() -> None:
    ports = sys.argv[1:3]
    warm_up_rounds, rounds, timeout = map(int, sys.argv[3:6])
    statements = statements_of(Path(sys.argv[6]), sys.argv[7:])
    answers, verdicts = {}, {}
    millis = {(port, name): [] for port in ports for name in statements}
    for _ in range(warm_up_rounds + rounds):
        for port, other in (ports, ports[::-1]):
            with resting(int(other) + n for n in range(3)):
                for name, statement in statements.items():
                    is_late = answers.get((port, name), []) is None
                    answers[port, name], took = (None, timeout * 1000.0) if is_late else answer(port, statement, timeout)
                    millis[port, name].append(took)
        for name in statements:  # a round's mismatch stays in the report
            if verdicts.get(name) not in MISMATCHES:
                verdicts[name] = verdict(*(answers[port, name] for port in ports))

    print("| Query | Quorate, ms | PostgreSQL, ms | Times as fast | Answers |\n" + "|---" * 5 + "|")
    ratios, slow = [], {}
    for name in statements:
        ours, theirs = (statistics.median(millis[port, name][warm_up_rounds:]) for port in ports)
        if theirs < timeout * 1000:  # or else the mean would grow with the timeout
            ratios.append(theirs / ours)
            if max(ours, theirs) > SLOW_MILLIS:
                slow[name] = theirs / ours
        print(f"| {name} | {ours:,.0f} | {theirs:,.0f} | {theirs / ours:.2f} | {verdicts[name]} |")
    if ratios:
        print(f"\nTimes as fast, over the {len(ratios)} statements that PostgreSQL answered: "
              f"geometric mean {statistics.geometric_mean(ratios):.2f}")
    if slow:
        name = min(slow, key=slow.__getitem__)
        print(f"The lowest ratio above {SLOW_MILLIS} ms is {slow[name]:.2f}, for query {name}")
    if any(each in MISMATCHES for each in verdicts.values()):
        sys.exit("tpcds.sh: the answers differ")
    if "too late: Quorate" in verdicts.values():
        sys.exit("tpcds.sh: Quorate timed out where PostgreSQL did not, so the mean is too high")


if __name__ == "__main__":
    main()
