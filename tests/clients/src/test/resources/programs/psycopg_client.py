"""psycopg 3, with text and binary values."""
import datetime, decimal, ipaddress, os, uuid

import psycopg
from psycopg import errors
from psycopg.types import TypeInfo
from psycopg.types.hstore import register_hstore
from psycopg.types.json import Jsonb

VALUES = [
    True, 2**40, 1.5, decimal.Decimal("12.340"), "ü'\\", b"\0\xff", datetime.date(2024, 2, 29),
    datetime.datetime(2024, 2, 29, 1, 2, 3, 4, datetime.timezone.utc), datetime.timedelta(3, 4),
    uuid.UUID(int=7), ipaddress.ip_address("10.0.0.1"), [1, None, 3],
]

with psycopg.connect(autocommit=True) as db, psycopg.connect(port=os.environ["OTHER_PORT"], autocommit=True) as other:
    for binary in (False, True):
        for value in VALUES:
            assert db.execute("SELECT %s", [value], binary=binary).fetchone() == (value,), value

    db.execute("CREATE TYPE mood AS ENUM ('calm'); CREATE TABLE item (id int PRIMARY KEY, data jsonb)")
    assert TypeInfo.fetch(db, "mood").array_oid > 0
    db.cursor().executemany("INSERT INTO item VALUES (%s, %s)", [(i, Jsonb({"n": i})) for i in range(20)])
    with db.cursor().copy("COPY item FROM STDIN (FORMAT binary)") as copy:
        copy.set_types(["int4", "jsonb"])
        copy.write_row((20, Jsonb([])))
    with db.cursor().copy("COPY (SELECT id FROM item WHERE id > 18 ORDER BY id) TO STDOUT") as copy:
        assert list(copy.rows()) == [("19",), ("20",)]

    with db.transaction():
        try:
            with db.transaction():
                db.execute("INSERT INTO item VALUES (0)")
            raise AssertionError("a duplicate was accepted")
        except errors.UniqueViolation as error:
            assert error.diag.constraint_name == "item_pkey"
        with db.cursor("named") as cursor:
            cursor.execute("SELECT data FROM item WHERE id >= %s ORDER BY id", [5])
            cursor.scroll(2)
            assert cursor.fetchmany(2) == [({"n": 7},), ({"n": 8},)]

    db.execute("CREATE EXTENSION hstore")
    register_hstore(TypeInfo.fetch(db, "hstore"), db)
    pairs = {"ü": '"', "none": None}
    assert db.execute("SELECT %s, ARRAY[%s]", [pairs, pairs]).fetchone() == (pairs, [pairs])

    with db.pipeline():
        results = [db.execute("SELECT id FROM item WHERE id = %s", [i], prepare=True) for i in range(3)]
    assert [each.fetchone() for each in results] == [(0,), (1,), (2,)]

    other.execute("LISTEN items")
    db.execute("SELECT pg_notify('items', %s)", ["new"])
    assert next(other.notifies()).payload == "new"
print("passed")
