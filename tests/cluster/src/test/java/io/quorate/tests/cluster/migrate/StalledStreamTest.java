package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationStream;

/// Neither end of a stream holds the other up.
@LongTier
final class StalledStreamTest {
    @Test
    void postgresRestartsWhileItsSubscriberWaitsForALock(@TempDir Path home, @TempDir Path data)
            throws IOException, SQLException {
        try (SourceServer server = new SourceServer(home, 15);
                LocalNode node = new LocalNode(data)) {
            String from = server.url("postgres");
            String to = node.url("quorate");
            Sql.execute(from, "CREATE TABLE t AS SELECT 1 AS n; CREATE PUBLICATION p FOR TABLE t");
            Sql.execute(to, "CREATE TABLE t (n int)");
            Sql.execute(
                    to,
                    "CREATE SUBSCRIPTION s CONNECTION $$%s$$ PUBLICATION p"
                            .formatted(server.database("postgres").address().withPasswords()));
            Await.until("the copy arrives", () -> !Sql.longs(to, "TABLE t").isEmpty());
            try (Connection holder = DriverManager.getConnection(to);
                    Statement statement = holder.createStatement()) {
                statement.execute("BEGIN; LOCK t");
                Sql.execute(from, "INSERT INTO t VALUES (2)");
                Await.until(
                        "the subscription waits",
                        () -> !Sql.longs(to, "SELECT 1 FROM pg_locks WHERE NOT granted").isEmpty());
                server.restart();
                Sql.execute(from, "INSERT INTO t VALUES (3)");
            }
            Await.until(
                    "the rows arrive",
                    () -> Sql.longs(to, "TABLE t ORDER BY n").equals(List.of(1L, 2L, 3L)));
        }
    }

    /// The driver ends a stream that is silent for its status interval.
    @Test
    void aConsumerHearsFromANodeThatWaitsForItsMajority(@TempDir Path data)
            throws IOException, SQLException {
        try (LocalCluster cluster =
                LocalCluster.start(
                        3,
                        data,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> Assertions.fail(reason, cause))) {
            String url =
                    "jdbc:postgresql://127.0.0.1:%d/quorate?user=quorate"
                            .formatted(cluster.listen("127.0.0.1", 0, false).getFirst());
            Sql.execute(url, "CREATE TABLE t (n int); CREATE PUBLICATION p FOR TABLE t");
            Sql.execute(url, "SELECT pg_create_logical_replication_slot('s', 'pgoutput')");
            try (Connection consumer =
                    DriverManager.getConnection(
                            url
                                    + "&replication=database&preferQueryMode=simple&assumeMinServerVersion=15&socketTimeout=60")) {
                PGReplicationStream stream =
                        consumer.unwrap(PGConnection.class)
                                .getReplicationAPI()
                                .replicationStream()
                                .logical()
                                .withSlotName("s")
                                .withSlotOption("proto_version", 1)
                                .withSlotOption("publication_names", "p")
                                .withStatusInterval(5, TimeUnit.SECONDS)
                                .start();
                cluster.nodes().get(1).close();
                cluster.nodes().get(2).close();
                assertThatExceptionOfType(SQLException.class)
                        .isThrownBy(stream::read)
                        .satisfies(ended -> assertThat(ended.getSQLState()).isEqualTo("57P03"));
            }
        }
    }
}
