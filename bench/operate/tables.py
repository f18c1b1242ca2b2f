"""Loads, deletes and checks the rows.

The tables `item` and `draft` have a random key and two indexes. The key of a row is the MD5 of its number, ten rows share an
account, and `digest` is the MD5 of the row's random text. The table `loaded` records how much of each part is there, so that an
interrupted load goes on, and a later run replaces what an earlier one deleted.
"""

import base64
import hashlib
import random
import sys
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import psycopg
from clusters import Failure
from nodes import Node

ROW_BYTES = 1500
NOTE_BYTES = ROW_BYTES - 16 - 8 - 16 - 4
ROWS_PER_ACCOUNT = 10
ROWS_PER_COPY = 5_000
ACCOUNTS_PER_BATCH = 100
SPLITS_PER_SESSION = 1_000
DELETING = -1  # in `loaded`, while a part is being deleted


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
        self.parts = (self.kept, self.deleted, self.dropped)
        self.bytes = 5 * fifth * ROW_BYTES

    def load(self, node: Node) -> int:
        """Loads the rows that are missing, and returns their number."""
        node.rows("create table if not exists loaded (part text primary key, rows bigint not null)")
        for table in ("item", "draft"):
            node.rows(f"""create table if not exists {table} (id uuid primary key, account bigint not null, digest uuid not null,
                              amount int not null, note text not null);
                          create index if not exists {table}_account on {table} (account);
                          create index if not exists {table}_digest on {table} (digest)""")
        if self._loaded(node, self.deleted) == DELETING:
            self.delete_half(node)
        with ThreadPoolExecutor() as pool:
            return sum(pool.map(lambda part: self._load(node, part), self.parts))

    def _load(self, node: Node, part: Part) -> int:
        first = self._loaded(node, part)
        with node.connect() as connection:
            for done in range(first, len(part.numbers), ROWS_PER_COPY):
                numbers = part.numbers[done : done + ROWS_PER_COPY]
                with connection.transaction():
                    with connection.cursor().copy(f"copy {part.table} from stdin") as copy:
                        copy.write(_rows(part, numbers))
                    _record(connection, part, done + len(numbers))
                if done % (40 * ROWS_PER_COPY) == 0:
                    print(f"{part.name}: {done:,} of {len(part.numbers):,} rows", file=sys.stderr, flush=True)
        return len(part.numbers) - first

    def split(self, node: Node, regions: int) -> None:
        """Splits `item` evenly, unless it has that many regions."""
        if len(node.rows("show regions from table item")) >= regions:
            return

        def split_from(first: int) -> None:
            with node.connect() as connection:
                for n in reversed(range(first, min(regions, first + SPLITS_PER_SESSION))):
                    connection.execute(f"alter table item split at ('{uuid.UUID(int=(n << 128) // regions)}')")

        with ThreadPoolExecutor(10) as pool:
            list(pool.map(split_from, range(1, regions, SPLITS_PER_SESSION)))

    def change_one_percent(self, node: Node) -> int:
        """Gives the rows of every hundredth account of `item` a new text, and returns the number of rows."""
        accounts = range(0, self.deleted.accounts().stop, 100)
        with node.connect() as connection:
            return sum(connection.execute("update item set note = reverse(note), digest = md5(reverse(note))::uuid where account = %s",
                                          (account,)).rowcount for account in accounts)

    def delete_half(self, node: Node) -> int:
        """Deletes half of `item` in batches, and returns the number of rows."""
        with node.connect() as connection:
            _record(connection, self.deleted, DELETING)
            rows = sum(connection.execute("delete from item where account >= %s and account < %s",
                                          (first, first + ACCOUNTS_PER_BATCH)).rowcount
                       for first in self.deleted.accounts()[::ACCOUNTS_PER_BATCH])
            _record(connection, self.deleted, 0)
        return rows

    def drop(self, node: Node) -> None:
        with node.connect() as connection, connection.transaction():
            connection.execute("drop table draft")
            _record(connection, self.dropped, 0)

    def check(self, node: Node) -> int:
        """Checks the number of rows, their accounts, and each text against its digest. Returns the sum of the amounts."""
        amounts = 0
        for table in ("item", "draft"):
            parts = [part for part in self.parts if part.table == table and self._loaded(node, part) > 0]
            if not parts:
                continue
            found = node.rows(f"""select count(*) as rows, sum(account) as accounts, sum(amount) as amounts,
                                      count(*) filter (where md5(note)::uuid <> digest) as damaged from {table}""")[0]
            amounts += found.pop("amounts")
            expected = {"rows": sum(len(part.numbers) for part in parts), "damaged": 0,
                        "accounts": ROWS_PER_ACCOUNT * sum(sum(part.accounts()) for part in parts)}
            if found != expected:
                raise Failure(f"{table} has {found} instead of {expected}")
        return amounts

    @staticmethod
    def _loaded(node: Node, part: Part) -> int:
        return sum(row["rows"] for row in node.rows(f"select rows from loaded where part = '{part.name}'"))


def _record(connection: psycopg.Connection, part: Part, rows: int) -> None:
    connection.execute("insert into loaded values (%s, %s) on conflict (part) do update set rows = excluded.rows", (part.name, rows))


def _rows(part: Part, numbers: range) -> bytes:
    text = base64.b64encode(random.Random(numbers.start).randbytes(len(numbers) * NOTE_BYTES * 3 // 4 + 3))
    accounts = part.accounts()
    lines = []
    for place, number in enumerate(numbers):
        note = text[place * NOTE_BYTES : (place + 1) * NOTE_BYTES]
        lines.append(b"%b\t%d\t%b\t0\t%b\n" % (key(number).encode(), accounts[number % len(accounts)],
                                               hashlib.md5(note).hexdigest().encode(), note))
    return b"".join(lines)
