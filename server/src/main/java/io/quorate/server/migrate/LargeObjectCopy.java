package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.SqlClient;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// Makes the target's large objects equal to the source's, with their oids, owners, privileges and comments. The servers hash the
/// contents, and only objects that differ are sent.
final class LargeObjectCopy {
    private static final int CHUNK_BYTES = 4 << 20;

    /// It keeps the query for a page short, which delays the release of the locks.
    private static final int FIRST_CHUNK_BYTES = 64 << 10;

    private static final int TRANSACTION_BYTES = 64 << 20;
    private static final int NAMED_MAX = 20;

    /// The objects after an oid, each with the statements that describe it, and the length and hash of its first chunk.
    private static final String PAGE =
            """
            SELECT oid, concat(
                format('ALTER LARGE OBJECT %s OWNER TO %s;', oid, lomowner::regrole),
                'COMMENT ON LARGE OBJECT ' || oid || ' IS ' || quote_literal(obj_description(oid, 'pg_largeobject')) || ';',
                CASE WHEN lomacl IS NOT NULL THEN format('REVOKE ALL ON LARGE OBJECT %s FROM %s;', oid, lomowner::regrole) END,
                (SELECT string_agg(format('SET LOCAL ROLE %s; GRANT %s ON LARGE OBJECT %s TO %s %s; SET LOCAL ROLE NONE;',
                    grantor::regrole, privilege_type, oid, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                    CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END), '' ORDER BY grantor <> lomowner, ordinality)
                 FROM aclexplode(CASE WHEN cardinality(lomacl) > 0 THEN lomacl END) WITH ORDINALITY)),
                length(chunk), encode(sha256(chunk), 'hex')
            FROM (SELECT * FROM pg_largeobject_metadata WHERE oid > ?::oid ORDER BY oid LIMIT 2000) page, lo_get(oid, 0, ?) chunk ORDER BY oid
            """;

    private static final Entry END = new Entry(Long.MAX_VALUE, "", "");

    private final SqlClient source;
    private final SqlClient target;
    private final Consumer<String> out;
    private long uncommittedBytes;
    private long changes;

    private record Entry(long oid, String statements, String contentHash) {}

    /// Reads one side's objects in the order of their oids.
    private static final class Cursor {
        private final SqlClient side;
        private final Deque<List<String>> page = new ArrayDeque<>();
        private final Checksum seen = new Checksum();
        private long oid;

        Cursor(SqlClient side) {
            this.side = side;
        }

        Entry next() throws SQLException {
            if (page.isEmpty() && !page.addAll(side.rows(PAGE, oid, FIRST_CHUNK_BYTES))) {
                return END;
            }
            List<String> row = page.remove();
            oid = Long.parseLong(row.get(0));
            long length = Long.parseLong(row.get(2));
            String hash = row.get(3);
            for (long asked = FIRST_CHUNK_BYTES; length == asked; asked += CHUNK_BYTES) {
                List<String> chunk =
                        side.rows(
                                        "SELECT length(c), encode(sha256(c), 'hex') FROM lo_get(?::oid, ?, ?) c",
                                        oid,
                                        length,
                                        CHUNK_BYTES)
                                .getFirst();
                length += Long.parseLong(chunk.get(0));
                hash = Checksum.of(List.of(hash + chunk.get(1)));
            }
            seen.add((oid + " " + hash + "\n").getBytes(StandardCharsets.UTF_8));
            return new Entry(oid, row.get(1), hash);
        }
    }

    private LargeObjectCopy(SqlClient source, SqlClient target, Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.out = out;
    }

    /// Copies from a snapshot of a source that is in use.
    static void whileWritten(Direction sides) throws SQLException {
        sides.source().execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
        new LargeObjectCopy(sides.source(), sides.target(), sides.out()).run();
        sides.source().execute("COMMIT");
    }

    /// Returns the source's [#checksum].
    static String whileLocked(SourceLock lock, Direction sides) throws SQLException {
        return new LargeObjectCopy(lock.holder(), sides.target(), sides.out()).run();
    }

    /// Covers the oids and contents.
    static String checksum(SqlClient side) throws SQLException {
        Cursor objects = new Cursor(side);
        Entry last = objects.next();
        while (!last.equals(END)) {
            last = objects.next();
        }
        return objects.seen.total().hash();
    }

    /// Merges the two lists. It writes only at or below the target cursor's oid, so that cursor never meets a new object.
    private String run() throws SQLException {
        Cursor wanted = new Cursor(source);
        Cursor present = new Cursor(target);
        target.execute("BEGIN");
        Entry expected = wanted.next();
        Entry actual = present.next();
        while (!expected.equals(END) || !actual.equals(END)) {
            long oid = Math.min(expected.oid, actual.oid);
            if (!expected.equals(actual)) {
                if (actual.oid == oid) {
                    // Its size is unknown, so it gets the rest of this transaction.
                    target.execute("SELECT lo_unlink(" + oid + "); COMMIT; BEGIN");
                }
                if (expected.oid == oid) {
                    copy(expected);
                }
                if (++changes <= NAMED_MAX) {
                    out.accept(
                            "Large object %d is %s"
                                    .formatted(oid, expected.oid == oid ? "copied" : "removed"));
                }
            }
            expected = expected.oid == oid ? wanted.next() : expected;
            actual = actual.oid == oid ? present.next() : actual;
        }
        target.execute("COMMIT");
        Checksum.Total total = wanted.seen.total();
        out.accept(
                "Large objects: %,d compared, %,d copied or removed"
                        .formatted(total.rows(), changes));
        return total.hash();
    }

    private void copy(Entry object) throws SQLException {
        target.execute("SELECT lo_create(" + object.oid + ");" + object.statements);
        int length = CHUNK_BYTES;
        for (long offset = 0; length == CHUNK_BYTES; offset += length) {
            byte[] chunk =
                    source.bytes("SELECT lo_get(?::oid, ?, ?)", object.oid, offset, CHUNK_BYTES);
            target.rows("SELECT lo_put(?::oid, ?, ?)", object.oid, offset, chunk);
            length = chunk.length;
            // At most a thousand objects share a transaction.
            uncommittedBytes += Math.max(length, TRANSACTION_BYTES / 1_000);
            if (uncommittedBytes >= TRANSACTION_BYTES) {
                target.execute("COMMIT; BEGIN");
                uncommittedBytes = 0;
            }
        }
    }
}
