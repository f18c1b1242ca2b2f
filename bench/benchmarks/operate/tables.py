"""Loads, deletes and checks the rows.

The tables `item` and `draft` have a random key and two indexes. The key of a row is the MD5 of its number, ten rows share an
account, and `digest` is the MD5 of the row's random text.
"""

import base64
import hashlib
import random
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from harness.processes import Failure
from harness.systems import Node

from .cluster import connect, rows

ROW_BYTES = 1500
NOTE_BYTES = ROW_BYTES - 16 - 8 - 16 - 4
ROWS_PER_ACCOUNT = 10
ROWS_PER_COPY = 5_000
ACCOUNTS_PER_BATCH = 100
SPLITS_PER_SESSION = 1_000


class Part(NamedTuple):
    name: str
    table: str
    numbers: range

    def accounts(self) -> range:
        return range(self.numbers.start // ROWS_PER_ACCOUNT, self.numbers.stop // ROWS_PER_ACCOUNT)


def key(number: int) -> str:
    return hashlib.md5(b"%d" % number).hexdigest()


class Tables:
    """Two fifths of the rows are the half of `item` that stays, two fifths the half that is deleted, and one fifth is `draft`."""

    def __init__(self, gigabytes: float) -> None:
        fifth = -int(-gigabytes * 1e9 // (5 * ROW_BYTES * ROWS_PER_ACCOUNT)) * ROWS_PER_ACCOUNT
        self.kept = Part("kept", "item", range(2 * fifth))
        self.deleted = Part("deleted", "item", range(2 * fifth, 4 * fifth))
        self.dropped = Part("dropped", "draft", range(4 * fifth, 5 * fifth))
        self.parts = [self.kept, self.deleted, self.dropped]  # those that the tables hold
        self.bytes = 5 * fifth * ROW_BYTES

    def load(self, node: Node) -> None:
        for table in ("item", "draft"):
            rows(node, f"""create table {table} (id uuid primary key, account bigint not null, digest uuid not null,
                             amount int not null, note text not null);
                           create index on {table} (account); create index on {table} (digest)""")

        def copy_part(part: Part) -> None:
            with connect(node) as connection:
                for done in range(0, len(part.numbers), ROWS_PER_COPY):
                    with connection.cursor().copy(f"copy {part.table} from stdin") as copy:
                        copy.write(_lines(part, part.numbers[done : done + ROWS_PER_COPY]))

        with ThreadPoolExecutor() as pool:
            list(pool.map(copy_part, self.parts))

    def split(self, node: Node, regions: int) -> None:
        """Splits `item` evenly."""

        def split_from(first: int) -> None:
            with connect(node) as connection:
                for n in reversed(range(first, min(regions, first + SPLITS_PER_SESSION))):
                    connection.execute(f"alter table item split at ('{uuid.UUID(int=(n << 128) // regions)}')")

        with ThreadPoolExecutor(10) as pool:
            list(pool.map(split_from, range(1, regions, SPLITS_PER_SESSION)))

    def change_one_percent(self, node: Node) -> int:
        """Gives the rows of every hundredth account of `item` a new text, and returns the number of rows."""
        accounts = range(0, self.deleted.accounts().stop, 100)
        with connect(node) as connection:
            return sum(connection.execute("update item set note = reverse(note), digest = md5(reverse(note))::uuid where account = %s",
                                          (account,)).rowcount for account in accounts)

    def delete(self, node: Node) -> int:
        """Drops `draft`, deletes half of `item` in batches, and returns the number of deleted rows."""
        self.parts = [self.kept]
        with connect(node) as connection:
            connection.execute("drop table draft")
            return sum(connection.execute("delete from item where account >= %s and account < %s",
                                          (first, first + ACCOUNTS_PER_BATCH)).rowcount
                       for first in self.deleted.accounts()[::ACCOUNTS_PER_BATCH])

    def check(self, node: Node) -> int:
        """Checks the number of rows, their accounts, and each text against its digest. Returns the sum of the amounts."""
        amounts = 0
        for table in ("item", "draft"):
            parts = [part for part in self.parts if part.table == table]
            if not parts:
                continue
            found = rows(node, f"""select count(*) as rows, sum(account) as accounts, sum(amount) as amounts,
                                      count(*) filter (where md5(note)::uuid <> digest) as damaged from {table}""")[0]
            amounts += found.pop("amounts")
            expected = {"rows": sum(len(part.numbers) for part in parts), "damaged": 0,
                        "accounts": ROWS_PER_ACCOUNT * sum(sum(part.accounts()) for part in parts)}
            if found != expected:
                raise Failure(f"{table} has {found} instead of {expected}")
        return amounts


def _lines(part: Part, numbers: range) -> bytes:
    text = base64.b64encode(random.Random(numbers.start).randbytes(len(numbers) * NOTE_BYTES * 3 // 4 + 3))
    accounts = part.accounts()
    lines = []
    for place, number in enumerate(numbers):
        note = text[place * NOTE_BYTES : (place + 1) * NOTE_BYTES]
        lines.append(b"%b\t%d\t%b\t0\t%b\n" % (key(number).encode(), accounts[number % len(accounts)],
                                               hashlib.md5(note).hexdigest().encode(), note))
    return b"".join(lines)
