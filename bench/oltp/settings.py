"""The variables that bench/oltp.sh documents. Importing this module ends the program if one is invalid."""

import os
import sys

STANDARD = ("point_select", "read_only", "read_write", "write_only", "insert", "tpcb-like")
DEFAULT = (*STANDARD, "tpcc-like")
ALL = (*DEFAULT, "bank", "first-row", "churn", "load")


def _number(name: str, default: int, least: int = 1) -> int:
    text = os.environ.get(name) or str(default)
    if not text.isdecimal() or int(text) < least:
        sys.exit(f"oltp.sh: {name} is a whole number of {least} or more, not '{text}'")
    return int(text)


def _one_of(name: str, word: str, allowed: tuple[str, ...]) -> str:
    if word not in allowed:
        sys.exit(f"oltp.sh: {name} takes {', '.join(allowed)}, not '{word}'")
    return word


_chosen = [_one_of("WORKLOADS", word, ALL) for word in os.environ.get("WORKLOADS", "").split()] or DEFAULT

# Always in this order: the workloads that only read come before those that change their tables.
WORKLOADS = [name for name in ALL if name in _chosen]
RESTART_FOR = [_one_of("RESTART_FOR", word, ALL) for word in os.environ.get("RESTART_FOR", " ".join(ALL)).split()]
LOAD = _one_of("LOAD", os.environ.get("LOAD") or "missing", ("missing", "always", "never"))
ROUNDS = _number("ROUNDS", 5)
SECONDS = _number("SECONDS_PER_RUN", 5)
WARM_UP_SECONDS = _number("WARM_UP_SECONDS", 120, least=0)
FIRST_MINUTE_FROM = _number("FIRST_MINUTE_FROM", 10)
FIRST_MINUTE_TO = _number("FIRST_MINUTE_TO", 40, least=FIRST_MINUTE_FROM + 1)
CLIENTS = _number("CLIENTS", 12)
TABLES = _number("TABLES", 4)
TABLE_ROWS = _number("TABLE_ROWS", 100_000, least=100)
SCALE = _number("SCALE", 10)
TPCC_CLIENTS = _number("TPCC_CLIENTS", 8)
WAREHOUSES = _number("WAREHOUSES", 2)
TPCC_SHRINK = _number("TPCC_SHRINK", 1)
BANK_MODE = _one_of("BANK_MODE", os.environ.get("BANK_MODE") or "both", ("both", "pessimistic", "optimistic"))
CHURN_MINUTES = _number("CHURN_MINUTES", 15, least=3)
MINUTE_SECONDS = _number("MINUTE_SECONDS", 60)
LOAD_SCALE = _number("LOAD_SCALE", 100)
CLIENT = os.environ.get("CLIENT") or "./quorate"
