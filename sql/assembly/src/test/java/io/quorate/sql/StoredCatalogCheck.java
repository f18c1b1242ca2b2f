package io.quorate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.CatalogFollower;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Checks that three readers agree on a catalog: the engine that has changed it, a node that has
/// followed each change, and an engine that starts from the stored rows.
public final class StoredCatalogCheck {
    private static final KeyRange CATALOG_ROWS = KeyRange.prefix(ByteSlice.utf8("m"));

    private static final List<String> CATALOG =
            List.of(
                    "SELECT oid, * FROM pg_class WHERE oid >= 16384 ORDER BY oid",
                    "SELECT * FROM pg_attribute WHERE attrelid >= 16384 ORDER BY attrelid, attnum",
                    "SELECT oid, *, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY oid",
                    "SELECT *, pg_get_indexdef(indexrelid) FROM pg_index ORDER BY indexrelid",
                    "SELECT adrelid, adnum, pg_get_expr(adbin, adrelid) FROM pg_attrdef ORDER BY 1, 2",
                    "SELECT oid, * FROM pg_type WHERE oid >= 16384 ORDER BY oid",
                    "SELECT oid, * FROM pg_namespace ORDER BY oid",
                    "SELECT * FROM pg_views WHERE schemaname = 'public' ORDER BY viewname",
                    "SELECT * FROM pg_sequence ORDER BY seqrelid",
                    "SELECT * FROM pg_description WHERE objoid >= 16384 ORDER BY 1, 2, 3");

    private final QuorateSql engine;
    private final CatalogFollower follower;

    public StoredCatalogCheck(QuorateSql engine) {
        this.engine = engine;
        follower = new CatalogFollower(engine.utilities().history().transactions());
    }

    /// Reads the schema changes that have committed since the last call.
    public void follow() {
        follower.follow();
    }

    /// Compares the three. It starts again if a background job has changed the schema meanwhile.
    public void verify() {
        follower.expectAllOfIt();
        long version;
        List<String> running;
        List<String> started;
        do {
            version = follower.follow().version();
            running = catalog(engine);
            started = catalog(copyOfCatalog().engine());
        } while (follower.follow().version() != version);
        assertThat(running)
                .as("the engine that changed the schema, and one that reads what was stored")
                .isEqualTo(started);
    }

    private LoneNode copyOfCatalog() {
        LoneNode copy = new LoneNode();
        TransactionOptions options =
                new TransactionOptions(
                        Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, false, false, 0);
        Transaction writer = copy.store().begin(options);
        Transaction reader = engine.utilities().history().transactions().begin(options);
        try (Transaction.RowCursor rows = reader.statement().scan(CATALOG_ROWS, false, 0)) {
            for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                writer.statement().put(row.key(), row.value());
            }
        } finally {
            reader.rollback();
        }
        writer.commit(Timestamp.MAX);
        return copy;
    }

    /// Returns what a new session sees of all objects.
    private static List<String> catalog(QuorateSql engine) {
        List<String> lines = new ArrayList<>();
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (String query : CATALOG) {
                lines.addAll(Statements.answer(session, query));
            }
        }
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR"));
        return lines;
    }
}
