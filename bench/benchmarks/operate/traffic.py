"""Reads and updates random rows at a fixed rate, and checks each answer."""

import hashlib
import random
import threading
import time
from array import array
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

import psycopg
from harness.processes import Failure
from harness.systems import Node

from .cluster import await_long, connect
from .tables import key

CLIENTS = 36
SLOW_START_SECONDS = 60
READ = "select amount, digest, note from item where id = %s"
UPDATE = "update item set amount = amount + 1 where id = %s returning amount"


class Latency(NamedTuple):
    statements: int
    p99_millis: float
    max_millis: float
    errors: list[str]


class Client(threading.Thread):
    """Alternates reads and updates of rows that no other client uses. A latency counts from the moment at which its statement was
    due, so that a pause also counts for the statements that queue behind it."""

    def __init__(self, traffic: "Traffic", index: int) -> None:
        super().__init__(daemon=True)
        self.traffic, self.index = traffic, index
        self.numbers = traffic.numbers[index::CLIENTS]
        self.wanted = traffic.gateways[index % len(traffic.gateways)]
        self.gateway: Node | None = None
        self.connection: psycopg.Connection | None = None
        self.amounts: dict[int, int] = {}
        self.committed = self.unknown = 0
        self.last_commit_began = 0.0
        self.seconds = array("d")
        self.errors: list[str] = []
        self.fault: str | None = None

    def run(self) -> None:
        traffic = self.traffic
        source = random.Random()
        due = time.monotonic()
        while not traffic.ended.wait(max(0.0, due - time.monotonic())):
            error = None
            try:
                self._send(source.choice(self.numbers), source.random() < 0.5)
            except psycopg.Error as failure:
                error = f"{failure.sqlstate}: {failure}"
            except Failure as failure:
                self.fault = str(failure)
                return
            now = time.monotonic()
            if now < traffic.excused_until:
                due = now
            else:
                self.seconds.append(now - due)
                if error:
                    self.errors.append(error)
            due += source.expovariate(traffic.per_second / CLIENTS)

    def _connected(self) -> psycopg.Connection:
        gateway = self.wanted
        if self.connection is None or self.connection.closed or gateway is not self.gateway:
            if self.connection:
                self.connection.close()
            self.gateway = gateway
            self.connection = connect(gateway)
        return self.connection

    def _send(self, number: int, is_update: bool) -> None:
        connection = self._connected()
        began = time.monotonic()
        expected = self.amounts.pop(number, None)
        self.unknown += is_update
        row = connection.execute(UPDATE if is_update else READ, (key(number),), prepare=True).fetchone()
        if row is None:
            raise Failure(f"row {number} is missing")
        if is_update:
            self.committed += 1
            self.unknown -= 1
            self.last_commit_began = began
        elif hashlib.md5(row[2].encode()).digest() != row[1].bytes:
            raise Failure(f"the text of row {number} does not match its digest")
        if expected is not None and row[0] != expected + is_update:
            raise Failure(f"row {number} has the amount {row[0]} instead of {expected + is_update}")
        self.amounts[number] = row[0]


class Traffic:
    def __init__(self, gateways: Sequence[Node], numbers: range, per_second: float) -> None:
        self.gateways, self.numbers, self.per_second = gateways, numbers, per_second
        self.excused_until = 0.0  # statements that end earlier may fail, and their latency does not count
        self.ended = threading.Event()
        self.clients = [Client(self, index) for index in range(CLIENTS)]
        for client in self.clients:
            client.start()

    def withdraw(self, node: Node) -> None:
        """Has the clients of a node move to the others before their next statements."""
        self.gateways = others = [each for each in self.gateways if each is not node]
        for index, client in enumerate(client for client in self.clients if client.wanted is node):
            client.wanted = others[index % len(others)]

    def await_moves(self) -> None:
        await_long("the clients have moved", lambda: all(client.gateway is client.wanted for client in self._checked()))

    def admit(self, node: Node) -> None:
        """Gives a node its share of the clients one by one, as a load balancer with a slow start does."""
        self.gateways = [*self.gateways, node]
        share = CLIENTS // len(self.gateways)
        for _ in range(share):
            busiest, _ = Counter(client.wanted for client in self.clients).most_common(1)[0]
            next(client for client in self.clients if client.wanted is busiest).wanted = node
            time.sleep(SLOW_START_SECONDS / share)

    def await_commits(self, since: float) -> None:
        """Waits until every client has committed an update that began after this moment."""
        await_long("commits resume", lambda: all(client.last_commit_began > since for client in self._checked()), 0.02)

    def take(self) -> Latency:
        """Returns the latencies and errors since the last call."""
        seconds: list[float] = []
        errors: list[str] = []
        for client in self._checked():
            taken, failed, client.seconds, client.errors = client.seconds, client.errors, array("d"), []
            seconds += taken
            errors += failed
        seconds.sort()
        if not seconds:
            return Latency(0, 0, 0, errors)
        return Latency(len(seconds), 1000 * seconds[len(seconds) * 99 // 100], 1000 * seconds[-1], errors)

    def committed(self) -> int:
        return sum(client.committed for client in self.clients)

    def sent(self) -> int:
        """Returns the number of updates that may have committed."""
        return sum(client.unknown + client.committed for client in self.clients)

    def stop(self) -> None:
        self.ended.set()
        for client in self.clients:
            client.join()
        self._checked()

    def _checked(self) -> list[Client]:
        for client in self.clients:
            if client.fault or not (client.is_alive() or self.ended.is_set()):
                raise Failure(client.fault or "a client has crashed")
        return self.clients
