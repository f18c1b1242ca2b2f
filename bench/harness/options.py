"""The options of bench/run. A benchmark lists those that it takes, with its defaults, and may define further ones."""

import math
import os
import re
from argparse import ArgumentTypeError
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Generic, TypeVar

T = TypeVar("T")


@dataclass(frozen=True)
class Option(Generic[T]):
    flag: str  # one without dashes is a positional argument
    parse: Callable[[str], T]  # raises ArgumentTypeError for a wrong text
    metavar: str
    help: str


def at_least(least: int) -> Callable[[str], int]:
    def number(text: str) -> int:
        if not text.isdecimal() or int(text) < least:
            raise ArgumentTypeError(f"'{text}' is no whole number of {least} or more")
        return int(text)

    return number


def positive(text: str) -> float:
    if not re.fullmatch(r"\d*\.?\d+", text) or not 0 < float(text) < math.inf:
        raise ArgumentTypeError(f"'{text}' is no number above 0")
    return float(text)


def list_of(parse: Callable[[str], T]) -> Callable[[str], list[T]]:
    """Reads values with commas between them, each once."""
    return lambda text: list(dict.fromkeys(parse(word.strip()) for word in text.split(",")))


def one_of(*names: str) -> Callable[[str], str]:
    def name(text: str) -> str:
        if text not in names:
            raise ArgumentTypeError(f"'{text}' is none of {', '.join(names)}")
        return text

    return name


def optional(parse: Callable[[str], T]) -> Callable[[str], T | None]:
    """Reads the empty text, which suits a default, as None."""
    return lambda text: parse(text) if text else None


def existing_path(text: str) -> Path:
    if not Path(text).exists():
        raise ArgumentTypeError(f"'{text}' does not exist")
    return Path(text).absolute()


def launcher(text: str) -> Path:
    path = Path(text).absolute()
    for candidate in (path / "bin/quorate", path / "quorate", path):
        if candidate.is_file() and os.access(candidate, os.X_OK):
            return candidate
    raise ArgumentTypeError(f"'{text}' is no installation, checkout or launcher")


def settings(text: str) -> dict[str, str]:
    pairs = [word.strip().partition("=") for word in text.split(",") if word.strip()]
    if not all(name and value for name, _, value in pairs):
        raise ArgumentTypeError(f"'{text}' is no list of NAME=VALUE")
    return {name: value for name, _, value in pairs}


WARM_UP = Option("--warm-up", at_least(0), "SECONDS", "unmeasured work before the first round")
EARLY_FROM = Option("--early-from", at_least(1), "SECONDS", "the work since a restart after which the first minute is measured")
SECONDS = Option("--seconds", at_least(1), "N", "the length of each measured run")
ROUNDS = Option("--rounds", at_least(1), "N", "the runs behind each figure")
CLIENTS = Option("--clients", at_least(1), "N", "connections that work at once")
SCALE = Option("--scale", positive, "FACTOR", "the size of the data; the description says what 1 is")

QUORATE = Option("--quorate", optional(launcher), "PATH", "an installation, a checkout or a launcher (default: this checkout)")
POSTGRES = Option("--postgres", optional(existing_path), "DIR",
                  "the folder of PostgreSQL's programs (default: that of `tests/provide postgres18`)")
POSTGRES_SETTINGS = Option("--postgres-settings", settings, "NAME=VALUE,…", "settings of PostgreSQL other than its defaults")
