package io.quorate.tests.clients.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.embedded.QuorateCluster;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

/// A drain or `wal_sender_timeout` ends a replication stream, also one whose consumer does not read.
@Timeout(120)
@LongTier
final class StreamEndTest {
    @Test
    void aStreamEndsAndFreesItsSlot() throws SQLException {
        try (QuorateCluster cluster = QuorateCluster.start();
                Connection admin = cluster.dataSource(1).getConnection();
                Connection silent = replicate(cluster);
                Connection blocked = replicate(cluster);
                Connection reading = replicate(cluster)) {
            Rows.execute(
                    admin,
                    "CREATE TABLE t (v text); CREATE PUBLICATION p FOR TABLE t",
                    "SELECT pg_create_logical_replication_slot('behind', 'pgoutput')",
                    // More than the sockets' buffers hold.
                    "INSERT INTO t SELECT repeat('x', 100000) FROM generate_series(1, 200)",
                    "SELECT pg_create_logical_replication_slot('current', 'pgoutput')");

            Rows.execute(silent, "SET wal_sender_timeout = '3s'");
            start(silent, "behind");
            awaitFreeSlots(admin);

            Rows.execute(blocked, "SET wal_sender_timeout = 0");
            start(blocked, "behind");
            CopyDual stream = start(reading, "current");
            // By the third keepalive the other stream has filled its socket.
            for (int i = 0; i < 3; i++) {
                assertThat(stream.readFromCopy()[0]).isEqualTo((byte) 'k');
            }
            Rows.execute(
                    admin, "ALTER NODE 2 DRAIN CONNECTION TIMEOUT 500 TRANSACTION TIMEOUT 500");
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> {
                        while (stream.readFromCopy() != null) {
                            // Keepalives.
                        }
                    });
            awaitFreeSlots(admin);
        }
    }

    private static void awaitFreeSlots(Connection admin) throws SQLException {
        String active =
                "SELECT count(*) FILTER (WHERE active), pg_sleep(0.05) FROM pg_replication_slots";
        while (!Rows.query(admin, active).equals(List.of("0|"))) {
            // The timeout of the test is shorter than those of the drain.
        }
    }

    private static Connection replicate(QuorateCluster cluster) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", QuorateCluster.USER);
        properties.setProperty("replication", "database");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("assumeMinServerVersion", "10");
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + cluster.port(2) + "/quorate", properties);
    }

    private static CopyDual start(Connection connection, String slot) throws SQLException {
        return connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyDual(
                        "START_REPLICATION SLOT "
                                + slot
                                + " LOGICAL 0/0 (proto_version '1', publication_names 'p')");
    }
}
