"""How long does a cancel take? Asks a server statements that compute, write or wait, cancels each at many moments of
its run, and prints the milliseconds from the request until the server is ready again. Every cancel counts, also one
that the statement outran: who ignores it shows up with all the time that he went on for.

    cancel.py PORT TIMES_EACH [PART_OF_A_NAME...]
"""

import select
import socket
import statistics
import struct
import sys
import time
from typing import NamedTuple


class Case(NamedTuple):
    statement: str
    before: str = ""  # in the same session; a transaction that it begins is rolled back afterwards
    other: str = ""  # likewise, in another session
    seconds: float = 20  # cancels come within so many at the most


LOCK = "begin; update product set cat = 0 where id = 1"
CASES = {
    "join of three tables, grouped": Case(
        "select c.region, p.cat, sum(f.qty * f.price) from fact f join customer c on c.id = f.cust "
        "join product p on p.id = f.prod group by 1, 2"),
    "join in stages": Case(
        "select count(*) from fact a join fact b on a.ts = b.ts join fact c on b.id = c.id",
        before="set distributed_queries = on"),
    "join that explodes": Case(
        "select count(*) from fact a, fact b where a.qty + b.qty = 3", before="set distributed_queries = off", seconds=2),
    "sort": Case("select * from fact order by ts, price offset 999999"),
    "grouped by a million": Case("select ts, count(*) from fact group by ts order by 2 desc limit 3"),
    "window": Case("select max(n) from (select row_number() over (partition by grp order by ts) n from fact) x"),
    "median": Case("select percentile_cont(0.5) within group (order by ts) from fact where qty <= 5"),
    "costly rows at the regions": Case("select max(md5(repeat(id::text, 200000))) from fact", seconds=1),
    "costly rows at the gateway": Case(
        "select max(md5(repeat(i::text, 200000))) from generate_series(1, 1000000) i", seconds=1),
    "one regular expression": Case("select repeat('a', 1000000) ~ '(a+)a*b'", seconds=1),
    "rows to the client": Case("select * from fact"),
    "COPY to the client": Case("copy fact to stdout"),
    "waiting for a row": Case("update product set cat = 1 where id = 1", before="begin", other=LOCK, seconds=2),
    "waiting to alter a table": Case("alter table product add note text", other=LOCK, seconds=1),
    "ANALYZE": Case("analyze fact"),
    "CREATE INDEX": Case("create index on fact (ts)", before="begin"),
    "DELETE that locks": Case("delete from fact", before="begin"),
    "UPDATE with its commit": Case("update fact set price = price + 1"),
}
ROUNDS = 5  # each statement comes after all others, the writes above all
READY = b"Z\0\0\0\5"


class Connection:
    """As much of the protocol as it takes to ask, to cancel and to read until the server is ready."""

    def __init__(self, port):
        self.port = port
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        body = struct.pack("!i", 196608) + b"user\0quorate\0database\0quorate\0\0"
        self.socket.sendall(struct.pack("!i", len(body) + 4) + body)
        self.tail = b""  # of the answer so far; to take its rows apart would take longer than to send them
        self.read()
        self.key = self.tail.partition(b"K\0\0\0\x0c")[2][:8]

    def send(self, statement):
        text = statement.encode() + b"\0"
        self.tail = b""
        self.socket.sendall(b"Q" + struct.pack("!i", len(text) + 4) + text)

    def read(self, seconds=3600):
        """Whether ReadyForQuery came in time."""
        end = time.perf_counter() + seconds
        while self.tail[-6:-1] != READY:
            left = end - time.perf_counter()
            if left <= 0 or not select.select([self.socket], [], [], left)[0]:
                return False
            self.tail = self.tail[-1000:] + (self.socket.recv(1 << 20) or sys.exit("the server is gone"))
        return True

    def expect(self, *states):
        """Ends the program at any other error."""
        error = self.tail.partition(b"SERROR\0")[2]
        if error and not any(b"C" + state in error for state in states):
            sys.exit(str(error))

    def ask(self, statement):
        self.send(statement)
        self.read()
        self.expect()

    def cancel_after(self, statement, seconds):
        """The milliseconds that the cancel took; None if the statement was done before."""
        self.send(statement)
        if self.read(seconds):
            return self.expect()
        start = time.perf_counter()
        with socket.create_connection(("127.0.0.1", self.port)) as other:
            other.sendall(struct.pack("!ii", 16, 80877102) + self.key)
        self.read()
        self.expect(b"57014")
        return 1000 * (time.perf_counter() - start)


def run(port, case, seconds):
    """For how many seconds it ran undisturbed, and how many milliseconds its cancel took."""
    own, other = Connection(port), Connection(port)
    other.ask(case.other)
    own.ask(case.before)
    start = time.perf_counter()
    taken = own.cancel_after(case.statement, seconds)
    ran = min(seconds, time.perf_counter() - start)
    other.ask("rollback")
    own.ask("rollback")
    return ran, taken


def main():
    port, times, parts = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:] or [""]
    cases = {name: case for name, case in CASES.items() if any(part in name for part in parts)}
    usual = {}
    taken = {name: [] for name in cases}
    for turn in range(ROUNDS):
        for name, case in cases.items():
            if name not in usual:
                usual[name] = min(run(port, case, case.seconds)[0] for _ in range(2))
            for n in range(turn, times, ROUNDS):
                _, milliseconds = run(port, case, usual[name] * (n + 0.5) / times)
                if milliseconds is not None:
                    taken[name].append(milliseconds)
    print("| Statement | Runs for, ms | Cancels | Median, ms | Longest, ms |")
    print("|---|---|---|---|---|")
    for name, each in taken.items():
        middle = f"{statistics.median(each):.1f} | {max(each):.1f}" if each else "|"
        print(f"| {name} | {1000 * usual[name]:,.0f} | {len(each)} | {middle} |")
    every = [one for each in taken.values() for one in each]
    print(f"\n{len(every)} cancels: {sum(one > 100 for one in every)} took more than 100 ms")


if __name__ == "__main__":
    main()
