package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.script.LoneNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The order of searches that miss rows, because they probe few partitions.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class VectorOrderTest {
    private static final int ROWS = 1_500;

    private final VectorTable t = new VectorTable(new LoneNode(), 32);
    private final List<String> distances;

    VectorOrderTest() {
        t.insert(ROWS);
        t.run("CREATE INDEX ON t USING hnsw (v vector_l2_ops); ANALYZE t; SET hnsw.ef_search = 1");
        distances = Stream.generate(() -> "v <-> '" + t.vector() + "'").limit(4).toList();
    }

    @AfterAll
    void close() {
        t.close();
    }

    @Test
    void pagesAreCutFromOneSortedSequence() {
        int inexact = 0;
        for (String distance : distances) {
            for (String rest : List.of("ORDER BY 1", "WHERE kind < 50 ORDER BY 1, id")) {
                String query = "SELECT " + distance + " FROM t " + rest + " LIMIT ";
                List<String> pages = new ArrayList<>();
                for (int offset = 0; offset < 60; offset += 10) {
                    pages.addAll(t.search(query + "10 OFFSET " + offset));
                }
                assertThat(pages).doesNotHaveDuplicates().isEqualTo(t.search(query + 60));
                assertThat(pages.stream().map(Double::valueOf).toList()).isSorted();
                inexact += pages.equals(t.exact(query + 60)) ? 0 : 1;
            }
        }
        assertThat(inexact).as("searches that have missed a row").isPositive();
    }

    @Test
    void theLastPageRepeatsNoRowAndHasTheMissedOnes() {
        int inexact = 0;
        for (String distance : distances) {
            String query = "SELECT id FROM t ORDER BY " + distance + ", id LIMIT 1000";
            List<String> pages = new ArrayList<>(t.search(query));
            t.run("RESET enable_seqscan");
            assertThat(t.answer("EXPLAIN " + query.replace("LIMIT 1000", "LIMIT 10 OFFSET 1400")))
                    .contains("Vector Index Scan");
            t.run("SET enable_seqscan = off");
            pages.addAll(t.search(query + " OFFSET 1000"));
            assertThat(pages).hasSize(ROWS).doesNotHaveDuplicates();
            inexact += pages.subList(0, 1_000).equals(t.exact(query)) ? 0 : 1;
        }
        assertThat(inexact).as("first pages that have missed a row").isPositive();
    }

    @Test
    void aResultThatIsShorterThanItsLimitHasAllRows() {
        for (String distance : distances) {
            String filtered =
                    "SELECT id FROM t WHERE kind < 90 ORDER BY " + distance + " LIMIT 1400";
            assertThat(t.search(filtered)).hasSize(1_350).isEqualTo(t.exact(filtered));
            assertThat(t.answer(filtered + " FOR UPDATE")).isEqualTo(t.answer(filtered));
            String query = "SELECT id FROM t ORDER BY " + distance + " LIMIT 2000";
            assertThat(t.search(query)).hasSize(ROWS).isEqualTo(t.exact(query));
        }
    }

    @Test
    void aJoinThatIsShorterThanItsLimitHasAllRows() {
        t.run("CREATE TABLE wanted (id int PRIMARY KEY)");
        t.run(
                "INSERT INTO wanted SELECT id FROM t; ANALYZE wanted; DELETE FROM wanted WHERE id > 200");
        t.run("SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_sort = off");
        for (String distance : distances) {
            for (String keys : List.of(distance, distance + ", id")) {
                for (String from :
                        List.of(
                                "t JOIN wanted USING (id)",
                                "t WHERE EXISTS (SELECT FROM wanted w WHERE w.id = t.id)")) {
                    String query = "SELECT id FROM " + from + " ORDER BY " + keys + " LIMIT 210";
                    assertThat(t.search(query)).as(query).hasSize(200).isEqualTo(t.exact(query));
                }
            }
        }
        t.run("RESET enable_hashjoin; RESET enable_mergejoin; RESET enable_sort");
    }

    @Test
    void unevenPartitionsThatAreShorterThanTheLimitGiveAllRows() {
        t.run(
                """
                CREATE TABLE p (LIKE t) PARTITION BY LIST (id); CREATE TABLE most PARTITION OF p DEFAULT;
                CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
                INSERT INTO p TABLE t; CREATE INDEX ON p USING hnsw (v vector_l2_ops); ANALYZE p
                """);
        for (String distance : distances) {
            String query =
                    "SELECT id FROM p WHERE kind / 50 <> (SELECT 1) ORDER BY %s LIMIT 760"
                            .formatted(distance);
            assertThat(t.search(query)).as(query).hasSize(750).isEqualTo(t.exact(query));
            assertThat(t.search(query + " FOR UPDATE")).isEqualTo(t.exact(query));
            String ranked = query.replace("id", "id, rank() OVER (ORDER BY " + distance + ")");
            assertThat(t.search(ranked)).as(ranked).hasSize(750).isEqualTo(t.exact(ranked));
        }
    }

    @Test
    void equalVectorsHaveOneOrderWhateverIsCached() {
        try (VectorTable equal = new VectorTable(new LoneNode(), 3)) {
            equal.run("INSERT INTO t SELECT n, 0, '[1,2,3]' FROM generate_series(1, 700) n");
            equal.run("CREATE INDEX ON t USING hnsw (v vector_l2_ops)");
            String query = "SELECT id FROM t ORDER BY v <-> '[1,2,3]' LIMIT 10";
            // The partition that supplies the first rows changes, and the others stay cached.
            equal.run("DELETE FROM t WHERE id = " + equal.search(query).getFirst());
            equal.run("VACUUM t");
            List<String> partlyCached = equal.search(query);
            assertThat(equal.search(query)).isEqualTo(partlyCached);
        }
    }

    @Test
    void aLimitIsFilledIfTheTableHasEnoughRows() {
        for (String distance : distances) {
            assertThat(t.search("SELECT id FROM t ORDER BY " + distance + " LIMIT " + ROWS))
                    .hasSize(ROWS)
                    .doesNotHaveDuplicates();
        }
    }
}
