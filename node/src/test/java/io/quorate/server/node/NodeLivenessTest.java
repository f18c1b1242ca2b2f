package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.common.codec.VersionRange;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import io.quorate.server.monitor.Health;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/// SHOW NODES calls a node live only while it serves clients.
class NodeLivenessTest {
    private static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @Test
    void aNodeIsLiveFromItsFirstClientToItsLast(@TempDir Path data) throws SQLException {
        try (LocalCluster cluster =
                LocalCluster.start(
                        3,
                        data,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        })) {
            QuorateNode first = cluster.nodes().get(0);
            QuorateNode third = cluster.nodes().get(2);
            first.listen(ANY_PORT);
            cluster.nodes().get(1).listen(ANY_PORT);
            try (Connection observer = connect(first)) {
                assertThat(nodes(observer, "cluster_version"))
                        .as("a new cluster")
                        .containsOnly(String.valueOf(VersionRange.SUPPORTED.newest()));
                await(observer, "liveness", "live", "live", "starting");
                Health health = first.monitor().overview(1).health();
                assertThat(health.level()).isEqualTo(Level.DEGRADED);
                assertThat(health.details()).contains("Node 3 is starting.");

                third.listen(ANY_PORT);
                await(observer, "liveness", "live", "live", "live");
                await(observer, "under_replicated", "0", "0", "0");

                checkCertificateExpiry(first, third, observer);

                try (Connection client = connect(third)) {
                    third.resign();
                    assertThatExceptionOfType(SQLException.class)
                            .isThrownBy(() -> client.unwrap(PGConnection.class).getNotifications(0))
                            .extracting(SQLException::getSQLState)
                            .isEqualTo("57P01");
                }
                assertThat(nodes(observer, "liveness").getLast()).isEqualTo("stopping");
            }
        }
    }

    private static void checkCertificateExpiry(
            QuorateNode first, QuorateNode third, Connection observer) throws SQLException {
        AtomicReference<Instant> expiry = new AtomicReference<>(Instant.EPOCH);
        third.monitor().watchCertificate(expiry::get);
        await(
                observer,
                "problems",
                "null",
                "null",
                "the certificate of node 3 has expired, or an authority that it trusts");
        Health health = first.monitor().overview(1).health();
        assertThat(health.level()).isEqualTo(Level.DEGRADED);
        assertThat(health.details())
                .contains("The certificate of node 3 has expired, or an authority that it trusts.");

        expiry.set(Instant.parse("9999-01-01T00:00:00Z"));
        await(observer, "problems", "null", "null", "null");
    }

    private static void await(Connection connection, String column, String... values)
            throws SQLException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        for (List<String> seen = nodes(connection, column);
                !seen.equals(List.of(values));
                seen = nodes(connection, column)) {
            assertThat(deadline - System.nanoTime()).as("%s stays %s", column, seen).isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private static List<String> nodes(Connection connection, String column) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SHOW NODES")) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(String.valueOf(rows.getString(column)));
            }
            return values;
        }
    }

    private static Connection connect(QuorateNode node) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + node.port() + "/quorate?user=quorate");
    }
}
