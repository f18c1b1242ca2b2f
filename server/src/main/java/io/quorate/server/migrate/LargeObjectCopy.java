package io.quorate.server.migrate;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;

/// Replaces the target's large objects by the source's, with their oids, owners, privileges and comments.
final class LargeObjectCopy {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int TRANSACTION_BYTES = 64 << 20;

    /// The objects after an oid, each with the statements that describe it.
    private static final String PAGE =
            """
            SELECT oid, concat(
                format('ALTER LARGE OBJECT %s OWNER TO %s;', oid, lomowner::regrole),
                'COMMENT ON LARGE OBJECT ' || oid || ' IS ' || quote_literal(obj_description(oid, 'pg_largeobject')) || ';',
                CASE WHEN lomacl IS NOT NULL THEN format('REVOKE ALL ON LARGE OBJECT %s FROM %s;', oid, lomowner::regrole) END,
                (SELECT string_agg(format('SET LOCAL ROLE %s; GRANT %s ON LARGE OBJECT %s TO %s %s; RESET ROLE;',
                    grantor::regrole, privilege_type, oid, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END,
                    CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END), '' ORDER BY grantor <> lomowner, ordinality)
                 FROM aclexplode(CASE WHEN cardinality(lomacl) > 0 THEN lomacl END) WITH ORDINALITY))
            FROM pg_largeobject_metadata WHERE oid > ?::oid ORDER BY oid LIMIT 1000
            """;

    private static final String OIDS =
            "SELECT oid FROM pg_largeobject_metadata WHERE oid > ?::oid ORDER BY oid LIMIT 1000";

    private LargeObjectCopy() {}

    /// Compares the oids and contents of both sides, and returns their checksum.
    static Checksum.Total requireEqual(SqlClient source, SqlClient target) throws SQLException {
        Checksum.Total expected = checksum(source);
        if (!expected.equals(checksum(target))) {
            throw new IllegalStateException(
                    "the large objects differ\nStop their writers on both sides, and repeat this command.");
        }
        return expected;
    }

    static Checksum.Total checksum(SqlClient side) throws SQLException {
        Checksum checksum = new Checksum();
        for (List<String> page = side.column(OIDS, 0);
                !page.isEmpty();
                page = side.column(OIDS, page.getLast())) {
            for (String oid : page) {
                int length = CHUNK_BYTES;
                for (long offset = 0; length == CHUNK_BYTES; offset += length) {
                    List<String> chunk =
                            side.rows(
                                            "SELECT length(c), encode(sha256(c), 'hex') FROM lo_get(?::oid, ?, ?) c",
                                            oid,
                                            offset,
                                            CHUNK_BYTES)
                                    .getFirst();
                    length = Integer.parseInt(chunk.get(0));
                    checksum.add(
                            (oid + " " + offset + " " + chunk.get(1) + "\n")
                                    .getBytes(StandardCharsets.UTF_8));
                }
            }
        }
        return checksum.total();
    }

    static void run(SqlClient source, SqlClient target, Consumer<String> out) throws SQLException {
        while (target.exists("SELECT 1 FROM pg_largeobject_metadata")) {
            target.rows(
                    "SELECT lo_unlink(oid) FROM (SELECT oid FROM pg_largeobject_metadata LIMIT 20) earlier");
        }
        String total = source.value("SELECT count(*) FROM pg_largeobject_metadata");
        long copied = 0;
        long oid = 0;
        for (List<List<String>> page = source.rows(PAGE, oid);
                !page.isEmpty();
                page = source.rows(PAGE, oid)) {
            target.execute("BEGIN");
            long uncommittedBytes = 0;
            for (List<String> object : page) {
                oid = Long.parseLong(object.get(0));
                target.execute("SELECT lo_create(" + oid + ");" + object.get(1));
                int length = CHUNK_BYTES;
                for (long offset = 0; length == CHUNK_BYTES; offset += length) {
                    byte[] chunk =
                            source.bytes("SELECT lo_get(?::oid, ?, ?)", oid, offset, CHUNK_BYTES);
                    target.rows("SELECT lo_put(?::oid, ?, ?)", oid, offset, chunk);
                    length = chunk.length;
                    uncommittedBytes += length;
                    if (uncommittedBytes >= TRANSACTION_BYTES) {
                        target.execute("COMMIT; BEGIN");
                        uncommittedBytes = 0;
                    }
                }
            }
            target.execute("COMMIT");
            copied += page.size();
            out.accept("Large objects: %d of %s copied".formatted(copied, total));
        }
    }
}
