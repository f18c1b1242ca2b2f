"""Drops the data files of Quorate and PostgreSQL from the page cache twice a second, until its parent ends.

    evict.py FOLDER
"""

import os
import sys
import time
from contextlib import suppress
from glob import glob

PAUSE_SECONDS = 0.5
DATA_FILES = ("q*/**/*.sst", "*/base/[0-9]*/[0-9]*")
SMALL_BYTES = 1 << 20  # PostgreSQL's catalogs


def evict(path: str) -> None:
    with suppress(FileNotFoundError):  # a compaction has replaced it
        if os.path.getsize(path) > SMALL_BYTES or path.endswith(".sst"):
            with open(path, "rb", buffering=0) as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def main() -> None:
    parent = os.getppid()
    while os.getppid() == parent:
        for pattern in DATA_FILES:
            for path in glob(os.path.join(sys.argv[1], pattern), recursive=True):
                evict(path)
        time.sleep(PAUSE_SECONDS)


main()
