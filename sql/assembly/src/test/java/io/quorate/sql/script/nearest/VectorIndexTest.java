package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.MemoryDisk;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The table is so small that searches probe all partitions, and give the exact rows.
final class VectorIndexTest {
    private static final String NEAREST = " ORDER BY v <-> '[1,2,3]' LIMIT ";
    private static final String CHECK = "ADMIN CHECK TABLE t";

    private final VectorTable t = new VectorTable(new LoneNode(), 3);

    VectorIndexTest() {
        t.insert(600);
        t.run("CREATE INDEX i ON t USING hnsw (v vector_l2_ops)");
    }

    @AfterEach
    void close() {
        t.close();
    }

    @Test
    void aTransactionFindsItsOwnRowsAndNoDeletedOnes() {
        String query = "SELECT id FROM t" + NEAREST + 5;
        t.run(
                "BEGIN; INSERT INTO t VALUES (1000, 0, '[1,2,3]'); UPDATE t SET v = '[1,2,4]' WHERE id = 7; SAVEPOINT s");
        assertThat(t.search(query)).startsWith("1000", "7");
        t.run("DELETE FROM t WHERE id IN (SELECT id FROM t" + NEAREST + "100)");
        assertExact(query, 5);
        t.run(CHECK + "; ROLLBACK TO s; UPDATE t SET id = 1001 WHERE id = 1000; COMMIT");
        assertThat(t.search(query)).startsWith("1001", "7");
        t.run("VACUUM");
        assertThat(t.search(query)).startsWith("1001", "7");
        t.run(CHECK);
    }

    @Test
    void aLimitIsFilledThroughFiltersJoinsAndPolicies() {
        t.run(
                "INSERT INTO t VALUES (1000, 7, NULL); CREATE TABLE wanted (kind int PRIMARY KEY); INSERT INTO wanted VALUES (3); ANALYZE t");
        assertExact("SELECT id FROM t WHERE kind = 7" + NEAREST + 3, 3);
        assertExact("SELECT id FROM t WHERE kind = 7" + NEAREST + 10, 7);
        assertExact("SELECT id FROM t" + NEAREST + "5 OFFSET 20", 5);
        assertExact("SELECT id FROM t JOIN wanted USING (kind)" + NEAREST + 6, 6);
        t.run(
                "CREATE ROLE r; GRANT SELECT ON t TO r; ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (kind = 9); SET ROLE r");
        assertExact("SELECT id FROM t WHERE 1 / (kind = 9)::int = 1" + NEAREST + 6, 6);
    }

    @Test
    void theQueryMayBeASubqueryAnOuterColumnOrAParameter() {
        assertExact("SELECT id FROM t ORDER BY v <-> (SELECT v FROM t WHERE id = 5) LIMIT 3", 3);
        assertExact(
                "SELECT a.id, b.id FROM t a, LATERAL (SELECT id FROM t ORDER BY v <-> a.v LIMIT 2) b WHERE a.id < 4 ORDER BY 1, 2",
                6);
        t.run("PREPARE p (vector, int) AS SELECT id FROM t ORDER BY v <-> $1 LIMIT $2");
        assertThat(t.search("EXECUTE p ('[1,2,3]', 4)"))
                .isEqualTo(t.exact("SELECT id FROM t" + NEAREST + 4));
        assertThat(t.answer("EXECUTE p (NULL, 4)")).hasLineCount(5);
        assertThat(t.answer("EXECUTE p ('[1,2]', 4)"))
                .contains("22000", "different vector dimensions 3 and 2");
    }

    @Test
    void otherOrdersStayExact() {
        for (String order :
                List.of(
                        "v <-> '[1,2,3]'",
                        "v <-> '[1,2,3]' DESC LIMIT 1",
                        "v <=> '[1,2,3]' LIMIT 1",
                        "v <-> '[1,2,3]' LIMIT NULL",
                        "v <-> '[1,2,3]' OFFSET 5",
                        "v <-> '[1,2,3]' FOR UPDATE",
                        "l2_distance(v, '[1,2,3]') LIMIT 1",
                        "kind, v <-> '[1,2,3]' LIMIT 1")) {
            assertThat(t.answer("EXPLAIN SELECT id FROM t ORDER BY " + order))
                    .contains("Sort")
                    .doesNotContain("Vector Index");
        }
    }

    @Test
    void queriesThatNeedAllRowsStayExact() {
        for (String query :
                List.of(
                        "SELECT min(%1$s) FROM t",
                        "SELECT min(d) FROM (SELECT %1$s d FROM t UNION ALL SELECT %1$s FROM t) s",
                        "SELECT rank() OVER (ORDER BY %1$s) FROM t",
                        "SELECT rank() OVER (ORDER BY %1$s) FROM t ORDER BY id LIMIT 1",
                        "SELECT cume_dist() OVER (ORDER BY %1$s) FROM t ORDER BY %1$s LIMIT 1",
                        "SELECT count(*) OVER () FROM t ORDER BY %1$s LIMIT 1")) {
            assertThat(t.answer("EXPLAIN " + query.formatted("v <-> '[1,2,3]'")))
                    .contains("Scan")
                    .doesNotContain("Vector Index");
        }
    }

    @Test
    void distinctAndGroupedRowsStayExact() {
        t.run(
                """
                CREATE TABLE p (LIKE t INCLUDING ALL) PARTITION BY RANGE (id);
                CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (300); CREATE TABLE p2 PARTITION OF p DEFAULT;
                INSERT INTO p TABLE t; ANALYZE
                """);
        List<String> approximate = new ArrayList<>();
        for (String rows :
                List.of(
                        "(SELECT kind, %1$s d FROM t) s",
                        "(SELECT kind, %1$s d FROM p) s",
                        "(SELECT kind, %1$s d FROM p ORDER BY d) s",
                        "(SELECT kind, %1$s d FROM p1 UNION ALL SELECT kind, %1$s FROM p2) s")) {
            for (String form :
                    List.of(
                            "SELECT DISTINCT d FROM %s ORDER BY d",
                            "SELECT DISTINCT d, kind FROM %s ORDER BY d, kind",
                            "SELECT DISTINCT kind FROM %s",
                            "SELECT DISTINCT ON (d) kind FROM %s ORDER BY d, kind",
                            "SELECT DISTINCT rank() OVER (ORDER BY d) FROM %s",
                            "SELECT d, count(*) FROM %s GROUP BY d ORDER BY d",
                            "SELECT d, count(*) FROM %s GROUP BY d, kind ORDER BY d, kind")) {
                String query = form.formatted(rows.formatted("v <-> '[1,2,3]'")) + " LIMIT 3";
                String plan = t.answer("EXPLAIN " + query);
                assertThat(plan).contains("Scan");
                if (plan.contains("Vector Index")) {
                    approximate.add(query);
                }
            }
        }
        assertThat(approximate).isEmpty();
    }

    @Test
    void onlyAnUpperBoundEndsASearch() {
        for (String condition :
                List.of(
                        "%s > 300",
                        "(%s) * -1 < -300",
                        "(%s) * (SELECT -1) < -300",
                        "abs((%s) - 300) < 50",
                        "%s < 10 OR kind = 3",
                        "%s < 10 * kind - 600",
                        "v <-> '[300,0,0]' < 150",
                        "100 / ((%s) - 200) > 0")) {
            String filter = condition.formatted("v <-> '[1,2,3]'");
            assertExact("SELECT id FROM t WHERE " + filter + NEAREST + 3, 3);
        }
    }

    @Test
    void aConditionThatPassesNullFindsTheRowsWithoutAVector() {
        t.run("INSERT INTO t VALUES (1000, 0, NULL), (1001, 0, '[1,2,3]')");
        for (String condition : List.of("coalesce(%s, 0) < 1", "(%s < 1) IS NOT FALSE")) {
            String filter = condition.formatted("v <-> '[1,2,3]'");
            assertExact("SELECT id FROM t WHERE " + filter + NEAREST + 3, 2);
        }
    }

    @Test
    void aJoinedRowIsComputedOnce() {
        t.run("CREATE SEQUENCE s");
        for (String value : List.of("random()", "nextval('s')", "(SELECT random())")) {
            assertThat(t.answer("SELECT count(DISTINCT r) FROM t, (SELECT " + value + " r) q"))
                    .endsWith("\n1");
        }
    }

    @Test
    void aZeroVectorPassesNoLeastSimilarity() {
        t.run(
                """
                TRUNCATE t; CREATE INDEX ON t USING hnsw (v vector_cosine_ops);
                INSERT INTO t VALUES (1, 0, '[1,0,0]'), (2, 0, '[0,1,0]'), (3, 0, '[0,0,0]'), (4, 0, NULL); ANALYZE t
                """);
        String nearest = " ORDER BY v <=> '[1,0,0]' LIMIT 5";
        assertThat(t.search("SELECT id FROM t WHERE 1 - (v <=> '[1,0,0]') > 0.9" + nearest))
                .containsExactly("1");
        assertThat(t.search("SELECT id FROM t" + nearest)).containsExactly("1", "2", "3", "4");
    }

    @Test
    void anIndexedFunctionSeesNoRowThatAPolicyHides() {
        t.run(
                """
                CREATE FUNCTION shown(kind int, v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS
                'BEGIN IF current_user = ''r'' AND kind <> 9 THEN RAISE ''hidden''; END IF; RETURN v; END';
                CREATE INDEX ON t USING hnsw ((shown(kind, v)::vector(3)) vector_l2_ops);
                CREATE ROLE r; GRANT SELECT ON t TO r; ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (kind = 9); SET ROLE r
                """);
        assertExact("SELECT id FROM t ORDER BY shown(kind, v)::vector(3) <-> '[1,2,3]' LIMIT 3", 3);
    }

    @Test
    void aRowThatLeftAPartialIndexIsNotFound() {
        t.run(
                "DROP INDEX i; CREATE INDEX ON t USING ivfflat (v) WHERE kind < 50; UPDATE t SET kind = 99 - kind WHERE id % 2 = 0");
        assertExact("SELECT id FROM t WHERE kind < 50" + NEAREST + 10, 10);
        assertThat(t.answer("EXPLAIN SELECT id FROM t" + NEAREST + 1))
                .doesNotContain("Vector Index");
        t.run(CHECK);
    }

    @Test
    void partialIndexesServeAColumnWithSeveralDimensions() {
        t.run(
                "DROP INDEX i; ALTER TABLE t ALTER v TYPE vector; INSERT INTO t VALUES (0, -1, '[1]')");
        t.run("CREATE INDEX ON t USING hnsw ((v::vector(3)) vector_l2_ops) WHERE kind >= 0");
        String query =
                "SELECT id FROM t WHERE kind >= 0 ORDER BY v::vector(3) <-> '[1,2,3]' LIMIT 3";
        t.run("UPDATE t SET kind = -1, v = '[2]' WHERE id IN (" + query + ")");
        assertExact(query, 3);
        t.run(CHECK);
    }

    @Test
    void servesPartitionedTemporaryAndRewrittenTables() {
        t.run(
                """
                CREATE TABLE p (LIKE t INCLUDING ALL) PARTITION BY RANGE (id);
                CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (300); CREATE TABLE p2 PARTITION OF p DEFAULT;
                INSERT INTO p TABLE t; CREATE TEMP TABLE own (LIKE t INCLUDING ALL); INSERT INTO own TABLE t;
                ALTER TABLE t DROP CONSTRAINT t_pkey; ALTER TABLE t ALTER id TYPE text
                """);
        for (String table : List.of("p", "own", "t")) {
            assertExact("SELECT id FROM " + table + NEAREST + 10, 10);
            assertExact(
                    "SELECT id FROM " + table + " ORDER BY v <-> '[1,2,3]', id LIMIT 3 FOR UPDATE",
                    3);
            String bounded =
                    "SELECT id FROM " + table + " WHERE v <-> '[1,2,3]' < 40" + NEAREST + 50;
            assertThat(t.search(bounded)).hasSizeBetween(1, 49).isEqualTo(t.exact(bounded));
            t.run("VACUUM " + table);
            assertExact("SELECT id FROM " + table + NEAREST + 10, 10);
            t.run(
                    "ADMIN CHECK TABLE %1$s; TRUNCATE %1$s; INSERT INTO %1$s VALUES (1, 1, '[0,0,0]')"
                            .formatted(table));
            assertExact("SELECT id FROM " + table + NEAREST + 1, 1);
        }
    }

    @Test
    void partitionsMergeAndVanishWithTheirRows() {
        int before = t.stored(Section.CENTROIDS).size();
        t.run("DELETE FROM t WHERE id > 30");
        t.run("VACUUM t");
        assertThat(t.stored(Section.CENTROIDS).size()).isBetween(1, before / 2);
        t.run(CHECK + "; DELETE FROM t");
        t.run("VACUUM t");
        assertThat(t.stored(Section.CENTROIDS)).isEmpty();
        t.insert(20);
        assertExact("SELECT id FROM t" + NEAREST + 5, 5);
        t.run("VACUUM t");
        assertThat(t.stored(Section.POSTINGS)).hasSize(20);
    }

    @Test
    void rebalancingEndsForEqualAndExtremeVectors() {
        t.run("CREATE INDEX ON t USING hnsw (v vector_cosine_ops)");
        t.run(
                "INSERT INTO t SELECT n, 0, (ARRAY['[1,2,3]', '[3e38,-3e38,3e38]', '[0,0,0]', '[1e-40,0,0]'])[1 + n % 4]::vector FROM generate_series(1000, 2400) n");
        t.run("VACUUM t");
        t.run(CHECK);
        assertThat(t.search("SELECT v FROM t" + NEAREST + 20)).hasSize(20).containsOnly("[1,2,3]");
    }

    @Test
    void aSearchWorksWithoutMemoryForItsRows() {
        try (VectorTable small =
                new VectorTable(
                        new LoneNode(
                                new NodeMemory(16 << 10, 1 << 20, new HeapBudget(64 << 20)),
                                new MemoryDisk()),
                        3)) {
            small.insert(600);
            small.run("CREATE INDEX ON t USING hnsw (v vector_l2_ops)");
            String query = "SELECT v <-> '[1,2,3]' FROM t" + NEAREST + 200;
            assertThat(small.search(query)).isEqualTo(small.exact(query));
        }
    }

    @Test
    void theCheckFindsALostKeyInEverySection() {
        for (Section section : Section.values()) {
            t.insert(1);
            Transaction raw = t.node.begin();
            raw.statement().delete(t.stored(section).getFirst().key());
            raw.commit(Timestamp.MAX);
            assertThat(t.answer(CHECK)).as("%s", section).contains("XX002");
            t.run("REINDEX INDEX i; " + CHECK);
        }
    }

    private void assertExact(String query, int rows) {
        assertThat(t.search(query)).as(query).hasSize(rows).isEqualTo(t.exact(query));
    }
}
