"""asyncpg, which sends and reads all values in binary and looks up unknown types in the catalog."""
import asyncio, datetime, decimal, os, uuid

import asyncpg


async def main():
    # The pool resets each connection that it gets back.
    async with asyncpg.create_pool(min_size=1, max_size=2) as pool:
        await pool.execute("""
            CREATE TYPE mood AS ENUM ('calm', 'busy');
            CREATE DOMAIN positive AS int CHECK (VALUE > 0);
            CREATE TABLE item (id positive PRIMARY KEY, moods mood[], price numeric, at timestamptz, token uuid, span int4range)""")
        row = (1, ["calm", "busy"], decimal.Decimal("1.50"), datetime.datetime(2024, 2, 29, tzinfo=datetime.timezone.utc),
               uuid.UUID(int=7), asyncpg.Range(1, 5))
        await pool.execute("INSERT INTO item VALUES ($1, $2, $3, $4, $5, $6)", *row)
        assert tuple(await pool.fetchrow("SELECT * FROM item")) == row

        await pool.execute("CREATE TYPE visit AS (mood mood, n int); CREATE TABLE log (one visit, many visit[])")
        await pool.execute("INSERT INTO log VALUES ($1, $2)", ("busy", 1), [("calm", None)])
        one, many = await pool.fetchrow("SELECT * FROM log WHERE (one).mood = 'busy'")
        assert (dict(one), dict(many[0])) == ({"mood": "busy", "n": 1}, {"mood": "calm", "n": None})

        await pool.executemany("INSERT INTO item (id) VALUES ($1)", [(i,) for i in range(2, 10)])

        async with pool.acquire() as db:
            await db.copy_records_to_table("item", records=[(10,), (11,)], columns=["id"])
            async with db.transaction(isolation="serializable"):
                query = "SELECT id FROM item WHERE id = ANY($1::int[]) ORDER BY id"
                assert [each["id"] async for each in db.cursor(query, [11, 2, 5, 99], prefetch=2)] == [2, 5, 11]
            try:
                await db.execute("INSERT INTO item (id) VALUES (0)")
                raise AssertionError("the domain was not checked")
            except asyncpg.CheckViolationError:
                pass
            try:
                await db.execute("SELECT pg_sleep(600)", timeout=0.2)
                raise AssertionError("the statement was not cancelled")
            except asyncio.TimeoutError:
                pass

            # A cached statement is prepared again when its columns change.
            await db.execute("ALTER TABLE item ADD extra int")
            assert len(await db.fetchrow("SELECT * FROM item")) == 7

            received = asyncio.Queue()
            await db.add_listener("items", lambda _db, _pid, _channel, payload: received.put_nowait(payload))
            other = await asyncpg.connect(port=int(os.environ["OTHER_PORT"]))
            await other.execute("NOTIFY items, 'new'")
            await other.close()
            assert await received.get() == "new"
    print("passed")


asyncio.run(main())
