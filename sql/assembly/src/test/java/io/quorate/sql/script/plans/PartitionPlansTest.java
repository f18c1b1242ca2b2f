package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What queries over a partitioned table read, and where they run. Each must answer as it does over a plain copy. The
/// planner is told that the partitions are large.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartitionPlansTest {
    private static final Map<String, Double> ROWS =
            Map.of("pick", 3.0, "kind", 1e3, "part_7", 100.0);

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine =
            node.engine(
                    new Planner(
                            table -> ROWS.getOrDefault(table.name(), 1e6),
                            EnumSet.allOf(PlannerRule.class)));
    private final Session session =
            engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    /// Nine partitions: one has its columns in another order, two are a level lower, and the default one is small.
    @BeforeAll
    void createTables() {
        engine.start();
        run(
                "CREATE TABLE part (k int, n int, v int, w int, PRIMARY KEY (k, n)) PARTITION BY RANGE (k)");
        for (int i = 0; i < 5; i++) {
            run(
                    "CREATE TABLE part_%d PARTITION OF part FOR VALUES FROM (%d) TO (%d)"
                            .formatted(i, 10 * i, 10 * i + 10));
        }
        run(
                """
                CREATE TABLE part_5 (w int, v int, n int NOT NULL, k int NOT NULL);
                ALTER TABLE part ATTACH PARTITION part_5 FOR VALUES FROM (50) TO (60);
                CREATE TABLE part_6 PARTITION OF part FOR VALUES FROM (60) TO (70) PARTITION BY HASH (n);
                CREATE TABLE part_6a PARTITION OF part_6 FOR VALUES WITH (MODULUS 2, REMAINDER 0);
                CREATE TABLE part_6b PARTITION OF part_6 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
                CREATE TABLE part_7 PARTITION OF part DEFAULT;
                INSERT INTO part SELECT g / 2, g % 2, g * 37 % 160, g % 7 FROM generate_series(0, 159) g;
                CREATE TABLE plain (k int, n int, v int, w int, PRIMARY KEY (k, n));
                INSERT INTO plain SELECT * FROM part;
                CREATE TABLE pick (id int PRIMARY KEY, k int, n int);
                INSERT INTO pick VALUES (1, 15, 0), (2, 55, 1), (3, 65, 1), (4, NULL, 0);
                CREATE TABLE kind (w int, name text);
                INSERT INTO kind SELECT g, 'kind ' || g % 2 FROM generate_series(2, 9) g;
                CREATE ROLE reader;
                GRANT SELECT ON part, plain, pick, kind TO reader;
                ALTER TABLE part ENABLE ROW LEVEL SECURITY;
                ALTER TABLE plain ENABLE ROW LEVEL SECURITY;
                CREATE POLICY shown ON part USING (v % 3 <> 0);
                CREATE POLICY shown ON plain USING (v % 3 <> 0)
                """);
    }

    @AfterEach
    void reset() {
        Statements.answer(session, "ROLLBACK");
        run("RESET ROLE; RESET distributed_queries");
    }

    @AfterAll
    void close() {
        session.close();
        engine.close();
    }

    /// Keys and ranges are counted whether or not they have rows. A partition that is read gets all values of a list.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2 | SELECT * FROM $t WHERE k = (SELECT k FROM pick WHERE id = 1)
                    2 | SELECT * FROM $t WHERE k = (SELECT k FROM pick WHERE id = 2) AND n = 1
                    2 | SELECT * FROM $t WHERE k = (SELECT k FROM pick WHERE id = 3) AND n = 1
                    1 | SELECT * FROM $t WHERE k = (SELECT k FROM pick WHERE id = 4)
                    4 | SELECT count(*) FROM $t WHERE k >= (SELECT max(k) FROM pick)
                    4 | SELECT * FROM $t WHERE k = (SELECT 15) OR k = (SELECT 75) ORDER BY v
                    13 | SELECT * FROM $t WHERE k = ANY (ARRAY(SELECT k FROM pick)) ORDER BY v
                    4 | SELECT t.* FROM pick p JOIN $t t USING (k, n) ORDER BY v
                    5 | SELECT t.* FROM pick p LEFT JOIN $t t USING (k) ORDER BY v
                    5 | SELECT * FROM $t WHERE k IN (SELECT k FROM pick) ORDER BY v
                    4 | SELECT id FROM pick p WHERE NOT EXISTS (SELECT FROM $t t WHERE (t.k, t.n) = (p.k, p.n))
                    5 | SELECT (SELECT sum(v) FROM $t t WHERE t.k = p.k) FROM pick p ORDER BY id
                    5 | SELECT l.* FROM pick p, LATERAL (SELECT v FROM $t WHERE k = p.k ORDER BY v LIMIT 1) l ORDER BY 1
                    """)
    void subqueriesAndJoinsPrunePartitions(int reads, String query) {
        for (String role : List.of("reader", "NONE")) {
            run("SET ROLE " + role);
            assertAnswersAlike(query);

            assertThat(readsOf(query.replace("$t", "part")))
                    .as("as %s: %s", role, explain(query))
                    .isEqualTo(reads);
        }
    }

    @Test
    void anOperandThatAnotherConditionProtectsDoesNotFail() {
        assertThat(
                        Statements.answer(
                                session,
                                "SELECT (SELECT count(*) FROM part_6 t WHERE p.n <> 0 AND t.n = 1 / p.n) FROM pick p ORDER BY id"))
                .containsExactly("count", "0", "10", "10", "0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT name, count(*), sum(v) FROM $t JOIN kind USING (w) GROUP BY 1 ORDER BY 1",
                "SELECT count(*), count(DISTINCT v) FROM $t LEFT JOIN kind USING (w)",
                "SELECT count(*), sum(k) FROM kind FULL JOIN $t USING (w)",
                "SELECT a.w, sum(b.k) FROM $t a JOIN $t b ON a.v = b.k GROUP BY 1 ORDER BY 1",
                "SELECT k, n, name FROM $t JOIN kind USING (w) ORDER BY 1, 2",
                "SELECT name, total FROM kind JOIN (SELECT w, sum(v) total FROM $t GROUP BY w) s USING (w) ORDER BY 2"
            })
    void joinsRunInStages(String query) {
        run("SET distributed_queries = on");
        for (String role : List.of("reader", "NONE")) {
            run("SET ROLE " + role);
            assertAnswersAlike(query);
            assertThat(explain(query)).contains("Stages: ").doesNotContain("Done Here");
        }
    }

    @Test
    void stagesAreChosenByCost() {
        assertThat(explain("SELECT name, sum(v) FROM $t JOIN kind USING (w) GROUP BY 1"))
                .contains("Stages: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM $t ORDER BY v LIMIT 2",
                "SELECT k FROM $t WHERE w > 1 ORDER BY w DESC, v LIMIT 2 OFFSET 3"
            })
    void theRegionsOfEachPartitionRankItsRows(String query) {
        assertAnswersAlike(query);
        assertThat(explain(query).lines())
                .filteredOn(line -> line.contains("Top-N Sort"))
                .hasSize(1 + 9);
    }

    @Test
    void partitionsWithoutTheIndexKeepOnlyTheirFirstRows() {
        run("BEGIN");
        for (String partition : List.of("0", "1", "2", "3", "4", "6")) {
            run("CREATE INDEX ON part_" + partition + " (v)");
        }
        String query = "SELECT * FROM $t ORDER BY v LIMIT 3";
        assertAnswersAlike(query);
        assertAnswersAlike(query + " OFFSET 20");
        assertThat(explain(query))
                .contains("Merge Append", "Top-N Sort")
                .doesNotContain("->  Sort");
    }

    @Test
    void aHashJoinSendsItsKeysToEachLargePartition() {
        run("SET distributed_queries = off");
        String query = "SELECT count(*) FROM $t JOIN kind USING (w)";
        assertAnswersAlike(query);
        assertThat(explain(query).lines())
                .filteredOn(line -> line.contains("Runtime Filter: w"))
                .hasSize(8);
    }

    private void assertAnswersAlike(String query) {
        List<String> expected = Statements.answer(session, query.replace("$t", "plain"));
        assertThat(expected).noneMatch(line -> line.startsWith("ERROR"));
        assertThat(Statements.answer(session, query.replace("$t", "part"))).isEqualTo(expected);
    }

    private long readsOf(String query) {
        long before = node.reads();
        run(query);
        return node.reads() - before;
    }

    private String explain(String query) {
        return String.join(
                "\n",
                Statements.answer(
                        session, "EXPLAIN (ANALYZE, TIMING OFF) " + query.replace("$t", "part")));
    }

    private void run(String script) {
        Statements.run(session, script);
    }
}
