package io.quorate.tests.clients.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.tests.clients.Rows;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What `quorate status` says while replicas are copied, on the real engine.
@Timeout(600)
final class ReplicaCopiesTest {
    private int port;

    private record Result(int status, String output) {}

    @Test
    void aTableThatLacksTheReplicasOfItsRuleDegradesTheCluster(@TempDir Path directory)
            throws SQLException {
        try (LocalCluster cluster =
                LocalCluster.start(
                        5,
                        directory,
                        1,
                        NodeFaults.NONE,
                        (node, reason, cause) -> {
                            throw new AssertionError(node + " halts: " + reason, cause);
                        })) {
            port = cluster.listen("127.0.0.1", 0, false).getFirst();
            run(
                    "CREATE TABLE t (id int PRIMARY KEY, v text)",
                    "INSERT INTO t SELECT i, repeat('x', 4000) FROM generate_series(1, 6000) i");
            assertThat(status("--check", "--wait=5m").status()).isZero();

            run("ALTER SYSTEM SET replica_copy_rate = '1MB'", "ALTER TABLE t SET (replicas = 5)");
            Result copying = status("--check");
            assertThat(copying.status()).as(copying.output()).isEqualTo(3);

            Result shown = status("--check", "--json");
            while (shown.status() != 0 && !shown.output().contains("seconds_left")) {
                shown = status("--check", "--json");
            }
            assertThat(shown.output()).contains("of its new replicas received");

            run("ALTER SYSTEM RESET replica_copy_rate");
            assertThat(status("--check", "--wait=5m").status()).isZero();
            try (Connection connection = connect()) {
                assertThat(
                                Rows.query(
                                        connection,
                                        "SELECT sum(misplaced) FROM quorate_internal.placement"))
                        .containsExactly("0");
            }
        }
    }

    private Result status(String... flags) {
        List<String> arguments =
                new ArrayList<>(List.of("status", "--url=postgresql://127.0.0.1:" + port));
        arguments.addAll(List.of(flags));
        StringWriter out = new StringWriter();
        int status = QuorateCommand.run(new PrintWriter(out), arguments.toArray(String[]::new));
        return new Result(status, out.toString());
    }

    private void run(String... statements) throws SQLException {
        try (Connection connection = connect()) {
            Rows.execute(connection, statements);
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/quorate?user=quorate");
    }
}
