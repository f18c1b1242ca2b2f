package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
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
    @ValueSource(strings = {"(owner, f(n))", "USING gin (owner) WHERE f(n) < 5"})
    void scanOfAnIndexWithoutRecordsChecksTheRowsThatItFetches(String index) {
        Connection client = connectAtVersion5();
        client.run(
                "CREATE EXTENSION btree_gin; CREATE INDEX ON t "
                        + index
                        + "; "
                        + FUNCTION.formatted("n + 10"));
        client.run("UPDATE t SET owner = 900 WHERE id = 1; " + FUNCTION.formatted("n"));

        assertThat(
                        client.query(
                                "SELECT t.* FROM generate_series(1, 1) g JOIN t ON owner = g AND f(n) < 5"))
                .isEmpty();
        assertThat(client.query("DELETE FROM t WHERE owner = 1 AND f(n) < 5 RETURNING id"))
                .isEmpty();
    }

    @Test
    void deletionFromAnIndexWithoutRecordsLeavesTheEntryOfAnotherRow() {
        Connection client = connectAtVersion5();
        client.run("CREATE UNIQUE INDEX ON t (f(n)); " + FUNCTION.formatted("1"));
        client.run("DELETE FROM t WHERE id = 2");

        assertThat(client.query("SELECT id FROM t WHERE f(n) = 1")).isEqualTo("1");
        assertThat(client.query("INSERT INTO t VALUES (3, 3, 1)")).isEqualTo("ERROR 23505");
    }

    @Test
    void vectorIndexLosesTheEntryOfADeletedRow() {
        Connection client = scenario.connect(2);
        client.run(
                TABLE
                        + "; CREATE EXTENSION vector; CREATE INDEX ON t USING hnsw ((ARRAY[f(n)]::vector(1)) vector_l2_ops) WHERE f(n) > 0");
        client.run(FUNCTION.formatted("n / 0") + "; DELETE FROM t");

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

    private Connection connectAtVersion5() {
        scenario.startAs(new VersionRange(5, 5));
        Connection client = scenario.connect(2);
        client.run(TABLE);
        return client;
    }
}
