"""Times operations through psycopg 3; `Client` in __main__.py describes the input and output.

    psycopg_client.py VARIANT
"""

import sys
import time
from itertools import groupby

import psycopg
from psycopg.types.numeric import Int4, Int8

VARIANT = sys.argv[1]
INTEGER = {"int": Int4, "long": Int8}.get(VARIANT, int)  # A plain int is sent as the smallest type that holds it.

Parameters = list[int | str]


def run(connection: psycopg.Connection, sql: str, batch: list[Parameters]) -> int:
    if sql == "BEGIN":
        connection.autocommit = False
        return 0
    if sql == "COMMIT":
        connection.commit()
        connection.autocommit = True
        return 0
    if len(batch) == 1:
        return connection.execute(sql, batch[0]).rowcount
    if VARIANT == "pipeline":
        with connection.pipeline():
            cursors = [connection.execute(sql, parameters) for parameters in batch]
        return sum(cursor.rowcount for cursor in cursors)
    cursor = connection.cursor()
    cursor.executemany(sql, batch)
    return cursor.rowcount


def serve(port: str, mode: str) -> None:
    with psycopg.connect(host="127.0.0.1", port=port, user="quorate", dbname="quorate", autocommit=True) as connection:
        if VARIANT == "pipeline":
            connection.prepare_threshold = None
        connection.execute(f"SET transaction_mode = {mode}")
        while line := input():
            statements = (statement.split("\t") for statement in line.split(";"))
            batches = [
                (sql.replace("?", "%s"), [[INTEGER(int(value)) if value.isdigit() else value for value in row[1:]] for row in rows])
                for sql, rows in groupby(statements, key=lambda fields: fields[0])]
            began = time.monotonic_ns()
            count = sum(run(connection, sql, batch) for sql, batch in batches)
            print(time.monotonic_ns() - began, count, flush=True)


for session in sys.stdin:
    serve(*session.split())
