package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.monitor.NodeMonitor;
import io.quorate.testing.DefaultTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node on an empty directory is ready only when it votes again.
@DefaultTier
class ReadinessTest {
    @Test
    void aWipedNodeIsNotReadyWithoutItsReplicas(@TempDir Path data, @TempDir Path lost)
            throws IOException, SQLException {
        try (LocalCluster cluster = start(data)) {
            execute(
                    cluster,
                    "CREATE TABLE t AS SELECT g, repeat(md5(g::text), 3000) FROM generate_series(1, 200) g");
            execute(cluster, "ALTER SYSTEM SET replica_copy_rate = '1MB'");
        }
        Files.move(data.resolve("n3"), lost.resolve("n3"));
        try (LocalCluster cluster = start(data)) {

            NodeMonitor third = cluster.nodes().get(2).monitor();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
            for (String problem = third.whyNotReady();
                    problem != null;
                    problem = third.whyNotReady()) {
                assertThat(deadline - System.nanoTime()).as(problem).isPositive();
                if (problem.contains("not caught up")) {
                    execute(cluster, "ALTER SYSTEM RESET replica_copy_rate");
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
            try (Connection connection = connect(cluster.nodes().get(2));
                    Statement statement = connection.createStatement();
                    ResultSet voting =
                            statement.executeQuery(
                                    "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_raftstore_voting_replicas_count'")) {
                assertThat(voting.next()).isTrue();
                assertThat(voting.getLong(1)).as("the oracle and the only region").isEqualTo(2);
            }
        }
    }

    private static LocalCluster start(Path data) {
        LocalCluster cluster =
                LocalCluster.start(
                        3,
                        data,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> Assertions.fail(reason, cause));
        cluster.listen("127.0.0.1", 0, false);
        return cluster;
    }

    private static void execute(LocalCluster cluster, String sql) throws SQLException {
        try (Connection connection = connect(cluster.nodes().getFirst());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static Connection connect(QuorateNode node) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + node.port() + "/quorate?user=quorate");
    }
}
