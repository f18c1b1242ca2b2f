package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Statements whose rows or locks add up to more than one message between nodes can carry.
@Scaled
final class LargeRowsTest {
    /// The quick form needs several replies, but stays below the limit of a message.
    private static final int ROWS = Tier.size(20, 200);

    @TempDir private Path directory;

    @Test
    void everyGatewayLocksLargeRowsAndKeys() throws SQLException {
        try (NodeProcesses nodes =
                new NodeProcesses(QuorateCommand.class.getName(), 2, directory, null)) {
            String first = nodes.urls().getFirst();
            Sql.execute(first, "CREATE TABLE t (id int PRIMARY KEY, v text)");
            for (int id = 0; id < ROWS; id += 20) {
                Sql.execute(
                        first,
                        "INSERT INTO t SELECT i, repeat('x', 400000 + i) FROM generate_series(%d, %d) i"
                                .formatted(id, id + 19));
            }
            for (String url : nodes.urls()) {
                Sql.execute(url, "BEGIN; DELETE FROM t; ROLLBACK");
            }
            assertThat(Sql.longs(first, "SELECT length(v) - id FROM t FOR UPDATE"))
                    .hasSize(ROWS)
                    .containsOnly(400_000L);
            Sql.execute(nodes.urls().getLast(), "BEGIN; DELETE FROM t WHERE id <> 15; COMMIT");
            assertThat(Sql.longs(first, "SELECT id FROM t")).containsExactly(15L);

            // Each lock stores the transaction's first key.
            Sql.execute(first, "CREATE TABLE k (id text PRIMARY KEY)");
            Sql.execute(first, "ALTER TABLE k SPLIT AT ('b')");
            Sql.execute(
                    first,
                    "INSERT INTO k SELECT repeat('a', 40000) UNION ALL SELECT 'c' || i FROM generate_series(1, %d) i"
                            .formatted(10 * ROWS));
            assertThat(Sql.longs(first, "SELECT count(*) FROM k")).containsExactly(10L * ROWS + 1);
            assertThat(nodes.said(0) + nodes.said(1)).doesNotContain("oversized");
        }
    }
}
