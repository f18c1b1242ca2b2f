"""Clients that place orders and record their waits and errors."""

import random
import threading
import time
import uuid
from typing import NamedTuple

import psycopg
from harness.processes import Failure

from .clusters import Cluster

CUSTOMERS = 5000
THINK_SECONDS = 0.01
RETRY_SECONDS = 0.05

SCHEMA = [
    """create table customer (id int primary key, name text not null, email text not null unique, address text not null,
         notes text, spent numeric(14, 2) not null default 0, updated_at timestamptz not null default now())""",
    """create table orders (id bigint generated always as identity primary key, token uuid not null,
         customer int not null references customer, total numeric(14, 2) not null, status text not null default 'placed',
         address text not null, details text not null, created_at timestamptz not null default now())""",
    "create index on orders (customer)",
    f"""insert into customer (id, name, email, address, notes)
          select i, md5('n' || i), md5('e' || i) || '@example.com', repeat(md5('a' || i), 3), repeat(md5('o' || i), 10)
          from generate_series(1, {CUSTOMERS}) i""",
    "analyze",
]


class Commit(NamedTuple):
    began: float  # the first attempt after the previous commit
    ended: float
    token: uuid.UUID


class Client(threading.Thread):
    def __init__(self, cluster: Cluster, node: int, stopped: threading.Event) -> None:
        super().__init__(daemon=True)
        self.node = node
        self.commits: list[Commit] = []
        self.errors: list[str] = []
        self._conninfo = cluster.conninfo(node)
        self._stopped = stopped
        self._connection: psycopg.Connection | None = None

    def run(self) -> None:
        while not self._stopped.wait(THINK_SECONDS):
            began = time.monotonic()
            while not (token := self._attempt()):
                if self._stopped.wait(RETRY_SECONDS):
                    return
            self.commits.append(Commit(began, time.monotonic(), token))
        if self._connection:
            self._connection.close()

    def _attempt(self) -> uuid.UUID | None:
        """A failed transaction counts as an error. A refused connection only lengthens the pause."""
        try:
            self._connection = self._connection or psycopg.connect(self._conninfo, connect_timeout=2)
            return place_order(self._connection)
        except psycopg.Error as error:
            if self._connection:
                self.errors.append(error.sqlstate or "connection lost")
                self._connection.close()
                self._connection = None
            return None


def place_order(connection: psycopg.Connection) -> uuid.UUID:
    customer, total, token = random.randint(1, CUSTOMERS), random.randint(1, 500), uuid.uuid4()
    (address, *_), = connection.execute("select address, name, email, notes from customer where id = %s", [customer]).fetchall()
    connection.execute("update customer set spent = spent + %s, updated_at = now() where id = %s", [total, customer])
    connection.execute("insert into orders (token, customer, total, address, details) values (%s, %s, %s, %s, %s)",
                       [token, customer, total, address, random.randbytes(180).hex()])
    connection.commit()
    return token


def load(cluster: Cluster) -> None:
    with psycopg.connect(cluster.conninfo(0), autocommit=True) as connection:
        for statement in SCHEMA:
            connection.execute(statement)


def check(cluster: Cluster, node: int, clients: list[Client]) -> None:
    with psycopg.connect(cluster.conninfo(node)) as connection:
        stored = {token for token, in connection.execute("select token from orders")}
        if lost := {commit.token for client in clients for commit in client.commits} - stored:
            raise Failure(f"{cluster.name} lost {len(lost)} acknowledged commits")
        if connection.execute("select (select sum(total) from orders) = (select sum(spent) from customer)").fetchone() != (True,):
            raise Failure(f"{cluster.name} has a partial transaction")
