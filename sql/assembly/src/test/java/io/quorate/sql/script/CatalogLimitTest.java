package io.quorate.sql.script;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.codec.CatalogSize;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.store.CatalogEdits;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The catalog stays small enough for every node to load it.
class CatalogLimitTest {
    /// Three such comments fit.
    private static final String LONG = "x".repeat(8 << 20);

    private static final String FULL =
            "ERROR 54000: the catalog would exceed its size limit of 64 MiB";

    private final LoneNode node = new LoneNode();

    @Test
    void growthPastTheLimitIsRefusedAtTheStatementOrItsCommit() {
        QuorateSql engine = node.engine();
        try (Session one = open(engine);
                Session other = open(engine)) {
            run(one, "CREATE TABLE t (a int, b int, c int); CREATE TABLE u (a int)");
            run(one, comment("t.a"));
            run(one, comment("t.b"));
            run(other, "BEGIN");
            run(other, comment("u.a"));
            run(one, comment("t.c"));

            assertThat(answer(other, "COMMIT")).first().isEqualTo(FULL);
            assertThat(answer(one, comment("u.a"))).first().isEqualTo(FULL);

            run(one, "ALTER TABLE t DROP c");
            run(one, comment("u.a"));
        }
    }

    @Test
    void aLargerCatalogOpensAndShrinks() {
        try (Session session = open(node.engine())) {
            run(
                    session,
                    "CREATE TABLE t (a int, b int, c int, d int, e int); CREATE TABLE u (id serial PRIMARY KEY)");
        }
        Catalog small = node.follower().follow();
        long table = small.tables().iterator().next().oid();
        CatalogEdits edits = new CatalogEdits();
        for (int column = 1; column <= 5; column++) {
            edits.writer(DatabaseDescriptor.FIRST_OID)
                    .putComment(new CommentTarget(CommentTarget.RELATION, table, column), LONG);
        }
        Transaction transaction =
                node.store()
                        .begin(
                                new TransactionOptions(
                                        Isolation.READ_COMMITTED,
                                        LockMode.OPTIMISTIC,
                                        false,
                                        false,
                                        0));
        edits.writeTo(
                transaction,
                small.version() + 1,
                transaction.statement().readTimestamp(),
                VersionRange.SUPPORTED.newest());
        transaction.commit(Timestamp.MAX);

        try (Session session = open(node.engine())) {
            assertThat(answer(session, "CREATE TABLE v (a int)")).first().isEqualTo(FULL);
            run(
                    session,
                    "INSERT INTO u DEFAULT VALUES; TRUNCATE u RESTART IDENTITY; REINDEX TABLE u");
            run(session, "ALTER TABLE t DROP e");
            assertThat(answer(session, "CREATE TABLE v (a int)")).first().isEqualTo(FULL);
            run(session, "COMMENT ON COLUMN t.d IS NULL");
            run(session, "CREATE TABLE v (a int)");
        }
    }

    @Test
    void statisticsPastTheirLimitLoseTheirValues() {
        String columns =
                IntStream.range(0, 200)
                        .mapToObj(i -> "v AS c" + i)
                        .collect(Collectors.joining(", "));
        try (Session session = open(node.engine())) {
            for (String table : List.of("first", "second")) {
                run(
                        session,
                        "CREATE TABLE %s AS SELECT %s FROM generate_series(1, 45) n, lpad(n::text, 1000) v"
                                .formatted(table, columns));
                run(session, "ANALYZE " + table);
            }

            assertThat(
                            answer(
                                    session,
                                    "SELECT tablename, n_distinct, histogram_bounds IS NULL AS bare FROM pg_stats"
                                            + " WHERE attname = 'c0' ORDER BY 1"))
                    .containsExactly("tablename|n_distinct|bare", "first|-1|f", "second|-1|t");
        }
        assertThat(CatalogSize.NONE.measure(node.follower().follow()).statisticsBytes())
                .isBetween(CatalogSize.STATISTICS_BYTES_MAX / 2, CatalogSize.STATISTICS_BYTES_MAX);
    }

    private static Session open(QuorateSql engine) {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static String comment(String column) {
        return "COMMENT ON COLUMN " + column + " IS '" + LONG + "'";
    }
}
