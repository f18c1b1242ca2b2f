package io.quorate.tests.sim.schedules;

/// The [Features] for what sessions share besides rows: sequences, large objects and transaction ids.
final class SharedStateFeatures {
    private SharedStateFeatures() {}

    /// A value that is drawn under a row's lock is above those of the earlier holders.
    static void sequences(Grammar g) {
        String table = g.anyTable();
        g.define("CREATE SEQUENCE s");
        g.define("ALTER TABLE log ADD entry serial PRIMARY KEY");
        g.define(
                "ALTER TABLE "
                        + table
                        + " ADD version bigint DEFAULT 0, ADD previous bigint DEFAULT 0");
        String stamp =
                "UPDATE "
                        + table
                        + " SET {set}, previous = version, version = nextval('s') WHERE {where} RETURNING id, version > previous";
        g.rule("write", stamp, stamp, stamp);
    }

    /// A sequence that migrations restart. A statement that runs again skips values, so answers show only the thousands.
    static void sequenceChanges(Grammar g) {
        g.define("CREATE SEQUENCE tickets");
        g.schema.inserts().add("SELECT setval('tickets', 1)");
        g.schema.probes().add("SELECT last_value / 1000 FROM tickets");
        g.rule("ticket", "nextval('tickets') / 1000");
        g.rule(
                "draw",
                "SELECT {ticket}",
                "INSERT INTO log VALUES (0, 0, 0, {ticket})",
                "UPDATE {relation} SET n = n + {ticket} WHERE id = {key}{returning}");
        g.rule("write", "{draw}", "{draw}");
        g.rule("block", "{draw}; {draw}");
        g.rule("backfill", "{draw}");
        g.change("ALTER SEQUENCE tickets RESTART WITH {amount}000", "");
        g.change("DROP SEQUENCE tickets; CREATE SEQUENCE tickets START {amount}000", "");
    }

    /// Each update makes a new object, as Hibernate does.
    static void largeObjects(Grammar g) {
        String table = g.anyTable();
        g.define("ALTER TABLE " + table + " ADD body oid");
        String read = "SELECT id, encode(lo_get(body), 'escape') FROM " + table;
        String write =
                "UPDATE "
                        + table
                        + " SET {set}, body = lo_from_bytea(0, n::text::bytea) WHERE {where}";
        g.rule("query", read);
        g.rule("write", write);
        g.rule("block", write + "; ?" + read);
    }

    /// One large object that all sessions read and change in place.
    static void sharedLargeObject(Grammar g) {
        g.schema.inserts().add("SELECT lo_unlink(oid) FROM pg_largeobject_metadata WHERE oid = 1");
        g.schema.inserts().add("SELECT lo_from_bytea(1, 'xyz')");
        String read = "SELECT encode(lo_get(1), 'escape')";
        g.schema.probes().add(read);
        g.rule("query", read);
        g.rule(
                "alteration",
                "PERFORM lo_lseek(d, 0, 2);PERFORM lowrite(d, ''{amount}'')",
                "PERFORM lowrite(d, loread(d, {old}))",
                "PERFORM lo_truncate(d, {old})");
        g.rule(
                "write",
                "SELECT 1 FROM lo_put(1, {old}, '{amount}')",
                "SELECT 1 FROM lo_put(1, length(lo_get(1)), '{amount}')",
                "DO 'DECLARE d int := lo_open(1, 393216);BEGIN {alteration};PERFORM lo_close(d);END'");
        g.rule(
                "opening",
                "SELECT lo_lseek(lo_open(1, 393216), 0, 2); SELECT lowrite(0, '{amount}')");
    }

    /// Ids differ between the databases, so answers only compare them with each other and with snapshots.
    static void transactionIds(Grammar g) {
        String table = g.anyTable();
        g.define("ALTER TABLE " + table + " ADD writer bigint, ADD earlier bigint");
        String stamp = "UPDATE " + table + " SET {set}, earlier = writer, writer = txid_current()";
        String visible =
                "SELECT id, txid_visible_in_snapshot(nullif(writer, txid_current_if_assigned()), %s) FROM "
                        + table;
        g.rule("write", stamp + " WHERE {where}", stamp + " WHERE id = {old}");
        g.rule("query", visible.formatted("txid_current_snapshot()"));
        g.rule(
                "block",
                "?SELECT set_config('app.snapshot', txid_current_snapshot()::text, true) <> ''; ?"
                        + visible.formatted("current_setting('app.snapshot')::txid_snapshot"));

        // An id dates from the first write, and PostgreSQL gives each savepoint another.
        g.rule(
                "isOwn",
                "xmin = pg_current_xact_id()::xid",
                "xmin::text = (txid_current() % 4294967296)::text");
        g.rule(
                "opening",
                "?{query}; " + stamp + " WHERE id = {old} RETURNING writer > earlier",
                "UPDATE {Table} SET {set} WHERE id = {Old}; ?SELECT {isOwn} FROM {Table} WHERE id = {Old}");
    }

    /// A writer that never asks for its id still holds back every snapshot's xmin. It shows itself by an advisory lock.
    static void openWriters(Grammar g) {
        g.rule(
                "opening",
                "INSERT INTO log VALUES (9); SELECT 1 FROM pg_advisory_xact_lock_shared(9)");
        g.rule(
                "alone",
                "DO 'DECLARE later bigint;BEGIN IF NOT pg_try_advisory_xact_lock(9) THEN later := txid_current();COMMIT;ASSERT txid_snapshot_xmin(txid_current_snapshot()) < later;PERFORM pg_advisory_xact_lock(9);END IF;END'");
    }
}
