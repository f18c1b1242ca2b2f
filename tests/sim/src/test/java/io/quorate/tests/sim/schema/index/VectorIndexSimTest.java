package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimRandom;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Vector indexes match their table, and searches find the nearest rows, while partitions split and merge beside writers, builds,
/// region splits and faults.
@LongTier
class VectorIndexSimTest {
    @Test
    void indexesAndSearchesMatchTheTableUnderWritersAndFaults() {
        new SeedRunner(1, 100)
                .run(seed -> {
                    Points points = new Points();
                    IndexBuildRun.run(seed, points);
                    assertThat(points.searches).isPositive();
                });
    }

    /// The lasting index starts with one partition that is about to split. Blocks of further rows come and go.
    private static final class Points implements IndexWorkload {
        private int searches;

        @Override
        public List<String> setup() {
            return List.of(
                    "CREATE EXTENSION vector",
                    "CREATE TABLE t (id int PRIMARY KEY, n int, v vector(3))",
                    "INSERT INTO t VALUES (0, 0, '[1,1,1]')",
                    "CREATE INDEX lasting ON t USING hnsw (v vector_l2_ops)",
                    insertBlock(1, 298),
                    "VACUUM t",
                    "ALTER TABLE t SPLIT AT RANDOM 3");
        }

        private static String insertBlock(int first, int last) {
            return "INSERT INTO t SELECT i, i %% 6, ARRAY[i, i * 37 %% 101, i * 53 %% 103] FROM generate_series(%d, %d) i ON CONFLICT DO NOTHING"
                    .formatted(first, last);
        }

        @Override
        public List<String> indexes() {
            return List.of(
                    "INDEX CONCURRENTLY whole ON t USING ivfflat (v vector_cosine_ops)",
                    "INDEX CONCURRENTLY expr ON t USING hnsw ((v::halfvec(3)) halfvec_ip_ops)",
                    "INDEX CONCURRENTLY part ON t USING hnsw (v vector_l2_ops) WHERE n < 3");
        }

        @Override
        public String change(SimRandom random) {
            int id = random.nextInt(KEYS);
            int block = KEYS + random.nextInt(500);
            return switch (random.nextInt(12)) {
                case 0 -> insertBlock(block, block + 60);
                case 1 -> "DELETE FROM t WHERE id BETWEEN %d AND %d".formatted(block, block + 40);
                case 2 -> "DELETE FROM t WHERE id = " + id;
                case 3 -> "UPDATE t SET id = %d WHERE id = %d".formatted(random.nextInt(KEYS), id);
                case 4 -> "UPDATE t SET v = NULL WHERE id = " + id;
                case 5, 6 -> "UPDATE t SET n = %d WHERE id = %d".formatted(random.nextInt(6), id);
                case 7, 8 -> "UPDATE t SET v = %s WHERE id = %d".formatted(vector(random), id);
                default ->
                        "INSERT INTO t VALUES (%d, 0, %s) ON CONFLICT (id) DO UPDATE SET v = excluded.v"
                                .formatted(id, vector(random));
            };
        }

        @Override
        public void verifyReads(SqlConversation sql, SimRandom random) {
            String query =
                    "SELECT v <-> %s FROM t WHERE n < %d ORDER BY 1 LIMIT 3"
                            .formatted(vector(random), random.chance(0.5) ? 3 : 6);
            sql.execute("SET LOCAL enable_indexscan = off");
            String exact = Scenario.text(sql.execute(query));
            sql.execute("SET LOCAL enable_indexscan = on");
            sql.execute("SET LOCAL enable_seqscan = off");
            sql.execute("SET LOCAL hnsw.ef_search = 200");
            assertThat(Scenario.text(sql.execute(query))).as(query).isEqualTo(exact);
            searches +=
                    Scenario.text(sql.execute("EXPLAIN " + query)).contains("Vector Index Scan")
                            ? 1
                            : 0;
        }

        private static String vector(SimRandom random) {
            return "'[%d,%d,%d]'"
                    .formatted(random.nextInt(600), random.nextInt(100), random.nextInt(100));
        }
    }
}
