package io.quorate.sql.script.nearest;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.script.LoneNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Searches between the change of a vector and the maintenance that moves its posting.
final class OutdatedPostingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"NULL", "'[9999,9999,9999]'"})
    void aRowThatMovedAwayDisplacesNoNearerOne(String vector) {
        try (VectorTable t = new VectorTable(new LoneNode(), 3)) {
            t.run("INSERT INTO t SELECT n, 0, ARRAY[n, 0, 0] FROM generate_series(1, 400) n");
            t.run("CREATE INDEX ON t USING hnsw (v vector_l2_ops)");
            String nearest = "SELECT id FROM t ORDER BY v <-> '[0,0,0]' LIMIT ";
            t.run("BEGIN");
            t.run("UPDATE t SET v = " + vector + " WHERE id <= 100");
            assertThat(t.search(nearest + 3)).containsExactly("101", "102", "103");
            assertThat(t.search(nearest + 350)).hasSize(350).doesNotHaveDuplicates();
            t.run("COMMIT");
            assertThat(t.search(nearest + 3)).containsExactly("101", "102", "103");
        }
    }
}
