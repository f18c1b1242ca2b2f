package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.script.LoneNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A bound on the distance does not end a search before it has looked at all partitions.
final class BoundedSearchTest {
    private static final int SEARCHES = 30;

    @Test
    void aLimitIsFilledIfJustThatManyRowsPassTheBound() {
        try (VectorTable t = new VectorTable(new LoneNode(), 16)) {
            t.insert(2_000);
            t.run(
                    """
                    CREATE INDEX ON t USING hnsw (v vector_l2_ops); CREATE TABLE kinds (kind int PRIMARY KEY);
                    INSERT INTO kinds SELECT generate_series(0, 99); SET hnsw.ef_search = 1; SET enable_sort = off
                    """);
            t.run("VACUUM ANALYZE");
            assertThat(t.recall("v <-> '%s'", 10))
                    .as("the recall without a bound")
                    .isLessThan(0.95);
            List<String> forms =
                    List.of(
                            "SELECT id FROM t WHERE :d <= :bound ORDER BY :d LIMIT :k",
                            "SELECT id FROM t WHERE :d <= :bound ORDER BY :d LIMIT :k FOR UPDATE SKIP LOCKED",
                            "SELECT rank() OVER (ORDER BY :d) FROM t WHERE :d <= :bound ORDER BY :d LIMIT :k",
                            "SELECT id FROM t JOIN kinds USING (kind) WHERE :d <= :bound ORDER BY :d LIMIT :k");
            for (int i = 0; i < SEARCHES; i++) {
                String distance = "v <-> '" + t.vector() + "'";
                int limit = 1 + i % 15;
                String bound =
                        t.exact("SELECT " + distance + " FROM t ORDER BY 1 LIMIT " + limit)
                                .getLast();
                String search =
                        forms.get(i % forms.size())
                                .replace(":d", distance)
                                .replace(":bound", "'" + bound + "'")
                                .replace(":k", Integer.toString(limit));
                assertThat(t.search(search)).as(search).hasSize(limit);
            }
        }
    }
}
