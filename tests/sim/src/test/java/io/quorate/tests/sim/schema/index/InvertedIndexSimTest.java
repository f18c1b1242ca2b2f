package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.Scenario;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Inverted indexes match their table, and searches answer as table scans do, while the indexes are built and dropped
/// beside writers, splits and faults.
@Scaled
class InvertedIndexSimTest {
    @Test
    void indexesAndSearchesMatchTheTableUnderWritersAndFaults() {
        new SeedRunner(1, 200)
                .run(seed -> {
                    Documents documents = new Documents();
                    IndexBuildRun.run(seed, documents);
                    assertThat(documents.indexedSearches).isPositive();
                });
    }

    /// Few terms, so that the old and the new entries of a row overlap. One index is always there.
    private static final class Documents implements IndexWorkload {
        private static final int TERMS = 6;

        private int indexedSearches;

        @Override
        public List<String> setup() {
            return List.of(
                    "CREATE EXTENSION btree_gin",
                    "CREATE TABLE t (id int PRIMARY KEY, v int, a int[], j jsonb)",
                    "INSERT INTO t SELECT i, i % 6, ARRAY[i % 5, i % 3], jsonb_build_object('k' || i % 6, i % 4)"
                            + " FROM generate_series(0, "
                            + KEYS
                            + ", 2) i",
                    "CREATE INDEX lasting ON t USING gin (a)",
                    "ALTER TABLE t SPLIT AT RANDOM 2");
        }

        @Override
        public List<String> indexes() {
            return List.of(
                    "INDEX CONCURRENTLY whole ON t USING gin (j)",
                    "INDEX CONCURRENTLY several ON t USING gin (v, a, j jsonb_path_ops)",
                    "INDEX CONCURRENTLY expr ON t USING gin ((a || v))",
                    "INDEX CONCURRENTLY part ON t USING gin (j) WHERE v < 3");
        }

        @Override
        public String change(SimRandom random) {
            int id = random.nextInt(KEYS);
            int term = random.nextInt(TERMS);
            String row = "(%d, %d, %s, %s)".formatted(id, term, array(random), document(random));
            return switch (random.nextInt(9)) {
                case 0, 1 ->
                        "INSERT INTO t VALUES "
                                + row
                                + " ON CONFLICT (id) DO UPDATE SET a = excluded.a, j = excluded.j";
                case 2 ->
                        "MERGE INTO t USING (VALUES "
                                + row
                                + ") s (id, v, a, j) ON t.id = s.id"
                                + " WHEN MATCHED THEN UPDATE SET a = t.a[2:] || s.v"
                                + " WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.v, s.a, s.j)";
                case 3 -> "DELETE FROM t WHERE id = " + id;
                case 4 -> "UPDATE t SET id = %d WHERE id = %d".formatted(random.nextInt(KEYS), id);
                case 5 ->
                        "UPDATE t SET a = array_remove(a, %d) WHERE a @> '{%d}' AND id %% 8 = %d"
                                .formatted(term, term, id % 8);
                case 6 ->
                        "UPDATE t SET j = (j - 'k%d') || %s WHERE id = %d"
                                .formatted(term, document(random), id);
                case 7 ->
                        "UPDATE t SET %s = NULL WHERE id = %d"
                                .formatted(random.chance(0.5) ? "a" : "j", id);
                default -> "UPDATE t SET v = %d WHERE id = %d".formatted(term, id);
            };
        }

        @Override
        public void verifyReads(SqlConversation sql, SimRandom random) {
            String query =
                    "SELECT id, v, a::text, j::text FROM t WHERE "
                            + condition(random)
                            + " ORDER BY id + 0";
            sql.execute("SET LOCAL enable_bitmapscan = off");
            String scanned = Scenario.text(sql.execute(query));
            sql.execute("SET LOCAL enable_bitmapscan = on");
            sql.execute("SET LOCAL enable_seqscan = off");
            assertThat(Scenario.text(sql.execute(query))).as(query).isEqualTo(scanned);
            if (Scenario.text(sql.execute("EXPLAIN " + query)).contains("Inverted Index Scan")) {
                indexedSearches++;
            }
        }

        private static String condition(SimRandom random) {
            int term = random.nextInt(TERMS);
            return switch (random.nextInt(8)) {
                case 0 -> "a @> " + array(random);
                case 1 -> "a && " + array(random);
                case 2 -> "a <@ " + array(random);
                case 3 -> "j @> " + document(random);
                case 4 -> "v < 3 AND j ? 'k%d'".formatted(term);
                case 5 -> "v >= %d AND a && %s".formatted(term, array(random));
                case 6 -> "(a || v) @> " + array(random);
                default -> "a @> '{%d}' OR j @@ '$.k%d == 1'".formatted(term, term);
            };
        }

        private static String array(SimRandom random) {
            return Stream.generate(() -> String.valueOf(random.nextInt(TERMS)))
                    .limit(random.nextInt(4))
                    .collect(Collectors.joining(",", "'{", "}'::int[]"));
        }

        private static String document(SimRandom random) {
            return Stream.generate(
                            () -> "\"k%d\": %d".formatted(random.nextInt(TERMS), random.nextInt(4)))
                    .limit(random.nextInt(3))
                    .collect(Collectors.joining(",", "'{", "}'::jsonb"));
        }
    }
}
