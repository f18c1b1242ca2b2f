package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.LongTier;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The maintenance of a vector index beside open transactions.
class VectorMaintenanceTest {
    private static final String INSERT =
            "INSERT INTO t SELECT i, ARRAY[i, i %% 2] FROM generate_series(%d, %d) i";
    private static final String SEARCH = "SELECT id FROM t ORDER BY v <-> '[%d,0.5]' LIMIT 1";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(1);

    VectorMaintenanceTest() {
        a.run("CREATE EXTENSION vector; CREATE TABLE t (id int PRIMARY KEY, v vector(2))");
        a.run(INSERT.formatted(1, 100) + "; CREATE INDEX ON t USING hnsw (v vector_l2_ops)");
        List.of(a, b).forEach(each -> each.run("SET enable_seqscan = off"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aSplitNeitherWaitsForATransactionNorFailsIt() {
        splitBeside("SERIALIZABLE", "pessimistic");
    }

    @LongTier
    @ParameterizedTest
    @CsvSource({"READ COMMITTED, pessimistic", "REPEATABLE READ, optimistic"})
    void aSplitSparesTheOtherLevelsToo(String level, String mode) {
        splitBeside(level, mode);
    }

    private void splitBeside(String level, String mode) {
        a.run("SET transaction_mode = " + mode);
        b.run(INSERT.formatted(101, 500));
        a.run(
                "BEGIN ISOLATION LEVEL "
                        + level
                        + "; DELETE FROM t WHERE id = 500; UPDATE t SET v = '[-9,0]' WHERE id = 50");
        assertThat(keysRead(a)).as("the search reads the queue").isGreaterThan(400);

        cluster.world.runFor(Duration.ofSeconds(4));
        assertThat(keysRead(b)).as("the queue was drained").isLessThan(50);

        a.run("DELETE FROM t WHERE id = 499");
        assertThat(a.query(SEARCH.formatted(500))).isEqualTo("498");
        assertThat(a.query(SEARCH.formatted(60))).isEqualTo("60");
        a.run("ADMIN CHECK TABLE t; COMMIT");
        assertThat(b.query("ADMIN CHECK TABLE t; " + SEARCH.formatted(-9))).isEqualTo("50");
    }

    @Test
    void serializableSearchesConflictWithNewNeighbours() {
        List.of(a, b)
                .forEach(each ->
                        each.run("BEGIN ISOLATION LEVEL SERIALIZABLE; " + SEARCH.formatted(200)));
        a.run(INSERT.formatted(200, 200) + "; COMMIT");
        assertThat(b.query(INSERT.formatted(201, 201) + "; COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void aTableComesBackWithItsPartitionsAndItsQueue() {
        a.run(INSERT.formatted(200, 200));
        String time = a.query("SELECT (clock_timestamp() + '20 ms')::text");
        cluster.world.runFor(Duration.ofMillis(50));
        a.run("DELETE FROM t WHERE id > 50");
        a.run("FLASHBACK TABLE t AS OF SYSTEM TIME '" + time + "' RENAME TO copied");
        a.run("FLASHBACK TABLE t AS OF SYSTEM TIME '" + time + "'");
        a.run("DROP TABLE copied");
        a.run("FLASHBACK TABLE copied TO BEFORE DROP");
        for (String table : List.of("t", "copied")) {
            a.run("VACUUM " + table);
            a.run("ADMIN CHECK TABLE " + table);
            assertThat(a.query(SEARCH.formatted(190).replace("FROM t", "FROM " + table)))
                    .isEqualTo("200");
        }
    }

    /// With a warm cache.
    private static int keysRead(Scenario.Connection connection) {
        connection.run(SEARCH.formatted(1));
        String plan = connection.query("EXPLAIN ANALYZE " + SEARCH.formatted(1));
        return Integer.parseInt(
                plan.replaceFirst("(?s).*Vector Index Scan.*?Keys Read: (\\d+).*", "$1"));
    }
}
