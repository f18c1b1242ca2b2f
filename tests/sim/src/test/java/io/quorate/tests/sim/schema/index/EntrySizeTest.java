package io.quorate.tests.sim.schema.index;

import static io.quorate.region.internal.SizeLimits.BOUNDARY_BYTES_MAX;
import static io.quorate.region.internal.SizeLimits.KEY_BYTES_MAX;
import static io.quorate.region.internal.SizeLimits.ROW_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The size of index entries, and of the region boundaries that are made from them.
final class EntrySizeTest {
    @AutoClose private final Scenario cluster = new Scenario();
    private final Scenario.Connection client = cluster.connect(3);

    EntrySizeTest() {
        client.run("CREATE TABLE t (id int PRIMARY KEY, n int, body text)");
    }

    @Test
    void everyWayToMakeAnEntryRefusesALargeOneAndNamesTheIndex() {
        String insert = "INSERT INTO t VALUES (1, 0, repeat('x', %d))".formatted(ROW_BYTES_MAX);
        client.run(insert);
        for (String build :
                List.of(
                        "CREATE INDEX wide ON t (body)",
                        "CREATE INDEX CONCURRENTLY wide ON t (body)",
                        "CREATE INDEX wide ON t (n) INCLUDE (body)",
                        "ALTER TABLE t ADD CONSTRAINT wide UNIQUE (body)")) {
            assertRefused(build);
        }
        assertThat(client.query("ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (body)"))
                .isEqualTo("ERROR 54000");
        client.run("DELETE FROM t; CREATE UNIQUE INDEX wide ON t (body)");
        assertRefused(insert);
        assertRefused(insert + " ON CONFLICT (body) DO NOTHING");
        client.run("INSERT INTO t VALUES (1, 0, 'short')");
        assertRefused("UPDATE t SET body = repeat('x', %d)".formatted(ROW_BYTES_MAX));
        assertRefused(
                "ALTER TABLE t ALTER body TYPE text USING repeat('x', %d)"
                        .formatted(ROW_BYTES_MAX));
    }

    @Test
    void aKeyHasALowerLimitThanItsEntry() {
        String text = "repeat('x', %d)".formatted(KEY_BYTES_MAX);
        client.run(
                "CREATE INDEX ON t (n) INCLUDE (body); INSERT INTO t VALUES (1, 0, %s)"
                        .formatted(text));
        assertRefused("CREATE INDEX wide ON t (body)");
        client.run("CREATE TABLE k (id text CONSTRAINT wide PRIMARY KEY)");
        assertRefused("INSERT INTO k VALUES (%s)".formatted(text));
        client.run("INSERT INTO k VALUES (repeat('x', %d))".formatted(KEY_BYTES_MAX / 9 * 8 - 16));
        assertRefused("UPDATE k SET id = " + text);
    }

    private void assertRefused(String statement) {
        assertThat(client.query(statement)).as(statement).isEqualTo("ERROR 54000");
        assertThat(client.lastError().message()).endsWith("for index \"wide\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM t WHERE id = 1", "UPDATE t SET body = 'y' WHERE id = 1"})
    void aLargerEntryOfAnEarlierReleaseIsRemovable(String change) {
        storeUnchecked(2 * KEY_BYTES_MAX);
        client.run("ADMIN CHECK TABLE t; UPDATE t SET n = 1");
        client.run(change);
        client.run("ADMIN CHECK TABLE t");
        assertThat(client.query("SELECT max(length(body)) FROM t")).isEqualTo("6");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rewritesKeepALargerEntryOfAnEarlierRelease(boolean isDistributed) {
        if (isDistributed) {
            cluster.world.decline(Shortcut.LOCAL_BUILD);
        }
        storeUnchecked(KEY_BYTES_MAX);
        assertKeptByRewrites("t", "body");
    }

    @Test
    void rewritesKeepALongerPrimaryKeyOfAnEarlierRelease() {
        client.run(
                "CREATE TABLE k (id text PRIMARY KEY, n int); INSERT INTO k VALUES ('marker', 0)");
        ByteSlice key = cluster.keyContaining("marker");
        ByteSlice longer =
                key.slice(0, Keys.INDEX_PREFIX_BYTES)
                        .concat(
                                KeyParts.of(
                                        SqlType.TEXT,
                                        ColumnOrder.ASCENDING,
                                        "x".repeat(KEY_BYTES_MAX)));
        commit(raw -> {
            raw.statement().put(longer, Objects.requireNonNull(raw.statement().get(key)));
            return true;
        });
        client.run("CREATE INDEX ON k (abs(n)); UPDATE k SET n = 1");
        assertKeptByRewrites("k", "id");
    }

    private void assertKeptByRewrites(String table, String column) {
        client.run("TRUNCATE " + table);
        client.run("FLASHBACK TABLE %s TO BEFORE TRUNCATE".formatted(table));
        client.run("ALTER TABLE %s ALTER n TYPE numeric".formatted(table));
        client.run("ADMIN CHECK TABLE " + table);
        assertThat(client.query("SELECT max(length(%s)) FROM %s".formatted(column, table)))
                .isEqualTo(String.valueOf(KEY_BYTES_MAX));
        String lengthen =
                "ALTER TABLE %s ALTER %s TYPE text USING %s || 'x'"
                        .formatted(table, column, column);
        assertThat(client.query(lengthen)).isEqualTo("ERROR 54000");
    }

    /// Gives row 1 a text of this length with its entry, as a build without the size check did. The
    /// row is hidden while the index is built.
    private void storeUnchecked(int length) {
        client.run("INSERT INTO t VALUES (1, 0, repeat('x', %d))".formatted(length));
        client.run("INSERT INTO t VALUES (2, 0, 'marker')");
        KeyValue row =
                commit(raw -> {
                    try (Transaction.RowCursor rows =
                            raw.statement().scan(KeyRange.prefix(Keys.ROWS), false, 0)) {
                        KeyValue first = rows.next();
                        raw.statement().delete(first.key());
                        return first;
                    }
                });
        client.run("CREATE INDEX ON t (body)");
        ByteSlice key =
                cluster.keyContaining("marker")
                        .slice(0, Keys.INDEX_PREFIX_BYTES)
                        .concat(
                                KeyParts.of(
                                        SqlType.TEXT, ColumnOrder.ASCENDING, "x".repeat(length)))
                        .concat(row.key().slice(Keys.INDEX_PREFIX_BYTES));
        LoadPage.Builder page = new LoadPage.Builder();
        page.add(key, ByteSlice.of(1));
        boolean isLoaded =
                commit(raw -> {
                    raw.statement().put(row.key(), row.value());
                    return node().transactions().loader().load(page.take()) == null;
                });
        assertThat(isLoaded).isTrue();
    }

    private <T> T commit(Function<Transaction, T> work) {
        return cluster.world.call(
                node().env(),
                () -> {
                    Transaction raw = node().transactions().begin(Statements.SNAPSHOT);
                    raw.beginStatement();
                    T result = work.apply(raw);
                    raw.statement().checkWrites();
                    raw.commit(Timestamp.MAX);
                    return result;
                });
    }

    private Cluster.Node node() {
        return cluster.cluster().node(new NodeId(1));
    }

    @Test
    void regionBoundariesStayShort() {
        cluster.world.decline(Shortcut.LOCAL_BUILD);
        client.run(
                "INSERT INTO t SELECT g, 0, repeat(md5(g::text), 1000) FROM generate_series(1, 8) g");
        client.run("CREATE INDEX wide ON t (body)");
        assertThat(client.query("ALTER INDEX wide SPLIT AT (repeat('x', 5000))"))
                .isEqualTo("ERROR 54000");
        assertThat(cluster.world.call(node().env(), () -> node().router().regionsOf(KeyRange.ALL)))
                .map(region -> region.range().start().length())
                .contains(BOUNDARY_BYTES_MAX)
                .allMatch(length -> length <= BOUNDARY_BYTES_MAX);
        client.run("SHOW REGIONS FROM TABLE t");
        // All entries of this index have one boundary.
        client.run("CREATE INDEX ON t ((repeat('x', 5000) || body))");
        client.run("ADMIN CHECK TABLE t");
    }
}
