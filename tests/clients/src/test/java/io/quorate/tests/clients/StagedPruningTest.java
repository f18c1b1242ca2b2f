package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Stages skip the partitions that only the running statement can exclude.
@ExtendWith(ClusterExtension.class)
class StagedPruningTest {
    @Test
    void aStableFunctionChoosesPartitions(TestCluster cluster) throws SQLException {
        String sql =
                """
                SELECT count(*) || ' ' || count(q.n) FROM part p
                LEFT JOIN part q ON q.n = p.n AND q.tenant = current_setting('app.other')
                WHERE p.tenant = current_setting('app.tenant')
                """;
        try (Connection connection = cluster.connect(Map.of("currentSchema", "staged_pruning"))) {
            execute(
                    connection,
                    """
                    CREATE SCHEMA staged_pruning;
                    CREATE TABLE part (tenant text, n int) PARTITION BY LIST (tenant);
                    CREATE TABLE large PARTITION OF part FOR VALUES IN ('a');
                    CREATE TABLE small PARTITION OF part FOR VALUES IN ('b');
                    INSERT INTO part SELECT CASE WHEN g > 3 THEN 'a' ELSE 'b' END, g FROM generate_series(1, 300) g;
                    SET distributed_queries = on; SET app.tenant = b; SET app.other = b
                    """);
            assertThat(query(connection, "EXPLAIN ANALYZE " + sql))
                    .anyMatch(line -> line.contains("Tasks: "))
                    .as("the gateway ends both scans of the large partition without reading it")
                    .contains("Keys Read Outside Stages: 0")
                    .filteredOn(line -> line.matches(".*Gather .*actual.* rows=0 .*"))
                    .hasSize(2);
            assertThat(query(connection, sql)).containsExactly("3 3");
            execute(connection, "SET app.other = c");
            assertThat(query(connection, sql)).containsExactly("3 0");
            execute(connection, "SET app.tenant = c");
            assertThat(query(connection, sql)).containsExactly("0 0");
            execute(connection, "DROP SCHEMA staged_pruning CASCADE");
        }
    }
}
