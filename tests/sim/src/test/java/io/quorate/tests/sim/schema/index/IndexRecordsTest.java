package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IndexRecordsTest {
    private static final String FUNCTION =
            "CREATE OR REPLACE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN %s;END'";
    private static final String TABLE =
            "CREATE TABLE t (id int PRIMARY KEY, owner int, n int, note text); INSERT INTO t VALUES (1, 1, 1), (2, 2, 2); SET enable_seqscan = off; "
                    + FUNCTION.formatted("n");

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"moved-in-btree", "moved-in-gin"})
    void scanOfAnIndexWithoutRecordsChecksTheRowsThatItFetches(String oldData) {
        Connection client = connectTo(oldData);

        assertThat(
                        client.query(
                                "SELECT t.* FROM generate_series(1, 1) g JOIN t ON owner = g AND f(n) < 5"))
                .isEmpty();
        assertThat(client.query("DELETE FROM t WHERE owner = 1 AND f(n) < 5 RETURNING id"))
                .isEmpty();
    }

    @Test
    void deletionFromAnIndexWithoutRecordsLeavesTheEntryOfAnotherRow() {
        Connection client = connectTo("constant-key");
        client.run("DELETE FROM t WHERE id = 2");

        assertThat(client.query("SELECT id FROM t WHERE f(n) = 1")).isEqualTo("1");
        assertThat(client.query("INSERT INTO t VALUES (3, 3, 1)")).isEqualTo("ERROR 23505");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE t SET note = 'x'", "DELETE FROM t"})
    void rowWithAStaleEntryIsChangedOnce(String change) {
        Connection client = connectTo("two-entries");

        assertThat(client.query(change + " WHERE owner = 1 RETURNING id")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stale", "stale-unique"})
    void queriesPassOverStaleEntries(String oldData) {
        Connection client = connectTo(oldData);
        client.run("INSERT INTO t SELECT g, g, g FROM generate_series(4, 900) g; ANALYZE t");
        String ordered = "SELECT id FROM t WHERE owner < 5 OR owner = 6 ORDER BY owner";
        String joined =
                "SELECT g, count(*) FROM (VALUES (1), (2), (3), (4), (2)) v (g) JOIN t ON owner = g GROUP BY g ORDER BY g";

        assertThat(client.query("SELECT count(*) FROM t WHERE owner < 6")).isEqualTo("4");
        assertThat(client.query(ordered)).isEqualTo("2 4 6");
        assertThat(client.query("SELECT id FROM t ORDER BY owner LIMIT 2")).isEqualTo("2 4");
        assertThat(client.query("SELECT id FROM t ORDER BY owner OFFSET 1 LIMIT 1")).isEqualTo("4");
        assertThat(client.query("SELECT min(owner) FROM t")).isEqualTo("2");
        assertThat(client.query(joined)).isEqualTo("2|2 4|1");
        assertThat(client.query("EXPLAIN " + joined)).contains("Index Lookup");
        assertThat(client.query("EXPLAIN " + ordered)).contains("using old").doesNotContain("Sort");
    }

    @Test
    void anOldIndexGivesNoOrderByItsExpression() {
        Connection client = connectTo("reversed");
        String ordered = "SELECT id FROM t ORDER BY f(n)";

        assertThat(client.query(ordered)).isEqualTo("2 1");
        assertThat(client.query("EXPLAIN " + ordered)).contains("Sort");
    }

    @Test
    void anOldIndexThatBuiltInsAloneComputeIsReadWithoutItsRows() {
        Connection client = connectTo("built-ins");

        assertThat(client.query("EXPLAIN SELECT owner FROM t WHERE owner > 1 AND note IS NULL"))
                .contains("Index Only");
    }

    @Test
    void vectorIndexLosesTheEntryOfADeletedRow() {
        Connection client = scenario.connect(2);
        client.run(
                TABLE
                        + "; SET app.divisor = 1; "
                        + FUNCTION.formatted("n / current_setting(''app.divisor'')::int")
                        + "; CREATE EXTENSION vector; CREATE INDEX ON t USING hnsw ((ARRAY[f(n)]::vector(1)) vector_l2_ops) WHERE f(n) > 0");
        client.run("SET app.divisor = 0; DELETE FROM t");

        assertThat(client.query("ADMIN CHECK TABLE t")).isEmpty();
    }

    @Test
    void serializableDeletionOutsideAPartialIndexDoesNotConflictWithItsEntries() {
        Connection client = scenario.connect(2);
        client.run(TABLE + "; CREATE UNIQUE INDEX ON t (owner) WHERE n > 5");
        client.run("BEGIN ISOLATION LEVEL SERIALIZABLE; DELETE FROM t WHERE id = 1");
        scenario.connect(3).run("INSERT INTO t VALUES (3, 1, 9)");

        assertThat(client.query("COMMIT; ADMIN CHECK TABLE t")).isEmpty();
    }

    @Test
    void semiJoinLooksPastAStaleEntry() {
        Connection client = connectTo("swapped");
        client.run(
                "INSERT INTO t SELECT g, g, g, NULL, g FROM generate_series(3, 900) g; ANALYZE t");
        String query =
                "SELECT g FROM (VALUES (1.0), (2.0)) v (g) WHERE EXISTS (SELECT FROM t WHERE tag = g)";

        assertThat(client.query(query)).as(client.query("EXPLAIN " + query)).isEqualTo("1.0 2.0");
    }

    @Test
    void upsertRefusesAStaleEntry() {
        Connection client = connectTo("stale-arbiter");
        String upsert =
                "INSERT INTO t VALUES (9, %1$d, %1$d) ON CONFLICT (owner, f(n)) DO UPDATE SET note = 'x' RETURNING id";

        assertThat(Stream.of(1, 2, 3).map(owner -> client.query(upsert.formatted(owner))))
                .containsExactly("ERROR XX002", "ERROR XX002", "3");
        assertThat(client.query("REINDEX TABLE t; " + upsert.formatted(1))).isEqualTo("9");
    }

    @Test
    void colocationGroupsListNoRecords() {
        Connection client = scenario.connect(2);
        client.run(TABLE + "; CREATE INDEX near ON t (id, f(n)); CREATE INDEX far ON t (f(n))");
        client.run("ALTER TABLE t SET (colocation_group = 'g')");

        assertThat(
                        client.query(
                                "SELECT index_name FROM quorate_internal.colocation_groups ORDER BY 1"))
                .isEqualTo("near null");
        assertThat(client.query("DROP INDEX near; TABLE quorate_internal.colocation_groups"))
                .isEmpty();
    }

    @Test
    void rowsOutsideAUniqueIndexDoNotConflictDuringItsBuild() {
        Connection client = scenario.connect(2);
        Connection older = scenario.connect(3);
        client.run(TABLE + "; INSERT INTO t VALUES (3, 1, 1), (4, 1, 9)");
        older.run("BEGIN; DELETE FROM t WHERE id = 2");
        Promise<String> build =
                scenario.connect(1)
                        .startBlocked("CREATE UNIQUE INDEX CONCURRENTLY ON t (owner) WHERE n > 5");
        client.run("BEGIN; DELETE FROM t WHERE id = 1");

        assertThat(scenario.promptly(scenario.connect(2).start("DELETE FROM t WHERE id = 3")))
                .isEmpty();

        client.run("COMMIT");
        older.run("COMMIT");
        assertThat(scenario.within(Duration.ofMinutes(1), build)).isEmpty();
        assertThat(client.query("ADMIN CHECK TABLE t; INSERT INTO t VALUES (5, 1, 9)"))
                .isEqualTo("ERROR 23505");
    }

    @Test
    void anExpressionMayGiveMoreThanARowCanHold() {
        String large = "array_fill(repeat(word, 1000), ARRAY[17000])";
        String index = "CREATE INDEX %s ON t USING gin (" + large + ")";
        scenario.startAs(new VersionRange(7, 7));
        Connection client = scenario.connect(2);
        client.run("SET enable_seqscan = off; CREATE TABLE t (word text)");
        client.run(index.formatted("written"));
        client.run("INSERT INTO t VALUES ('a')");

        Promise<String> build = client.start(index.formatted("CONCURRENTLY built"));
        assertThat(scenario.within(Duration.ofMinutes(1), build)).isEmpty();
        client.run("UPDATE t SET word = 'b'");

        client.run("ADMIN CHECK TABLE t");
        assertThat(
                        client.query(
                                "SELECT word FROM t WHERE "
                                        + large
                                        + " @> ARRAY[repeat('b', 1000)]"))
                .isEqualTo("b");
    }

    /// Opens data from `old-data/without-records` at the last cluster version that leaves it unchecked.
    private Connection connectTo(String oldData) {
        scenario.startWith("without-records/" + oldData);
        scenario.upgradeTo(new VersionRange(7, 7));
        Connection client = scenario.connect(2);
        client.run("SET enable_seqscan = off");
        return client;
    }
}
