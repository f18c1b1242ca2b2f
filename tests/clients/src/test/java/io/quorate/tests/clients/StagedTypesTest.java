package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Joins answer with `distributed_queries` on, whether or not stages can exchange the type of their key.
@ExtendWith(ClusterExtension.class)
class StagedTypesTest {
    @Test
    void joinsAnswerForEachKindOfKey(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.connect(Map.of())) {
            execute(
                    connection,
                    "CREATE TABLE staged_types (id int PRIMARY KEY, doc jsonb, address inet, span int4range, spans int4multirange, words tsvector)",
                    "INSERT INTO staged_types SELECT i, '[1]', '10.0.0.1', '[1,5)', '{[1,5)}', 'a' FROM generate_series(1, 100) i",
                    "SET distributed_queries = on");
            String join = "SELECT count(*) FROM staged_types a JOIN staged_types b USING (%s)";
            assertThat(query(connection, "EXPLAIN " + join.formatted("doc")))
                    .anyMatch(line -> line.contains("Gather Stages"));
            for (String key : List.of("doc", "address", "span", "spans", "words")) {
                assertThat(query(connection, join.formatted(key))).as(key).containsExactly("10000");
            }
            execute(connection, "DROP TABLE staged_types");
        }
    }
}
