package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/// LISTEN and NOTIFY between nodes.
@ExtendWith(ClusterExtension.class)
class NotifyTest {
    private final TestCluster cluster;

    NotifyTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void idleListenersOnEveryNodeGetEachNotificationOnceInCommitOrder() throws SQLException {
        try (Connection first = connect(0);
                Connection second = connect(1);
                Connection third = connect(2);
                Connection slow = connect(1);
                Connection fast = connect(2)) {
            Rows.execute(fast, "CREATE TABLE notified (id int PRIMARY KEY); NOTIFY ordered, 'old'");
            List<Connection> listeners = List.of(first, second, third);
            for (Connection listener : listeners) {
                Rows.execute(listener, "LISTEN ordered");
            }
            Rows.execute(slow, "BEGIN; INSERT INTO notified VALUES (0); NOTIFY ordered, 'last'");
            List<String> sent = new ArrayList<>();
            for (int i = 1; i <= 20; i++) {
                Rows.execute(
                        fast,
                        "INSERT INTO notified VALUES (%d) RETURNING pg_notify('ordered', id::text)"
                                .formatted(i));
                sent.add(Integer.toString(i));
            }
            Rows.execute(slow, "COMMIT");
            sent.add("last");
            for (Connection listener : listeners) {
                assertThat(payloadsUntil(listener, "last")).isEqualTo(sent);
                assertThat(Rows.query(listener, "SELECT count(*) FROM notified"))
                        .containsExactly("21");
            }
        }
    }

    @Test
    void aListenerInATransactionGetsThemAfterIt() throws SQLException {
        try (Connection listener = connect(0);
                Connection witness = connect(0);
                Connection sender = connect(1)) {
            PGConnection driver = listener.unwrap(PGConnection.class);
            Rows.execute(listener, "LISTEN held");
            Rows.execute(witness, "LISTEN held");
            Rows.execute(listener, "BEGIN");
            Rows.execute(sender, "NOTIFY held, 'é'");
            payloadsUntil(witness, "é");
            Rows.execute(listener, "SELECT 1");
            assertThat(driver.getNotifications()).isEmpty();
            Rows.execute(listener, "ROLLBACK");
            PGNotification received = driver.getNotifications(0)[0];
            assertThat(received.getName()).isEqualTo("held");
            assertThat(received.getParameter()).isEqualTo("é");
            assertThat(received.getPID())
                    .isEqualTo(sender.unwrap(PGConnection.class).getBackendPID());
        }
    }

    @Test
    void theRestOfAFailedCopyLeavesAListenerIdle() throws SQLException {
        try (Connection listener = connect(0);
                Connection sender = connect(1)) {
            Rows.execute(listener, "CREATE TABLE uncopied (id int); LISTEN after_copy");
            String rows = "wrong\n" + "1\n".repeat(100_000);
            assertThatThrownBy(() ->
                            listener.unwrap(PGConnection.class)
                                    .getCopyAPI()
                                    .copyIn("COPY uncopied FROM STDIN", new StringReader(rows)))
                    .isInstanceOf(SQLException.class);
            Rows.execute(sender, "NOTIFY after_copy, 'late'");
            assertThat(listener.unwrap(PGConnection.class).getNotifications(20_000)).hasSize(1);
        }
    }

    @Test
    void aCommitThatFailsNotifiesNobody() throws SQLException {
        try (Connection listener = connect(0);
                Connection loser = connect(1);
                Connection winner = connect(2)) {
            Rows.execute(listener, "CREATE TABLE contested (id int PRIMARY KEY); LISTEN contested");
            Rows.execute(loser, "SET transaction_mode = optimistic");
            Rows.execute(loser, "BEGIN; INSERT INTO contested VALUES (1); NOTIFY contested, 'no'");
            Rows.execute(winner, "INSERT INTO contested VALUES (1)");
            assertThatThrownBy(() -> Rows.execute(loser, "COMMIT"))
                    .isInstanceOf(SQLException.class);
            Rows.execute(loser, "NOTIFY contested, 'end'");
            assertThat(payloadsUntil(listener, "end")).containsExactly("end");
        }
    }

    @Test
    void aListenerThatFallsTooFarBehindLosesItsConnection() throws SQLException {
        String large =
                "SELECT count(pg_notify('flood', n || repeat('x', 7900))) FROM generate_series(1, %d) n";
        try (Connection listener = connect(0);
                Connection sender = connect(0)) {
            Rows.execute(listener, "LISTEN flood");
            Rows.execute(listener, "BEGIN");
            assertThatThrownBy(() -> Rows.execute(sender, large.formatted(1000)))
                    .hasMessageContaining("exceed 10 MiB");
            for (int i = 0; i < 8; i++) {
                Rows.execute(sender, large.formatted(600));
            }
            // It returns once its node has delivered everything before it.
            Rows.execute(sender, "LISTEN barrier");
            assertThatThrownBy(() -> Rows.execute(listener, "COMMIT"))
                    .hasMessageContaining("64 MiB of notifications");
        }
    }

    @Test
    void theyStayInTheirDatabaseAndFollowTheSchemaChangeThatSentThem() throws SQLException {
        try (Connection listener = connect(0);
                Connection sender = connect(1)) {
            Rows.execute(sender, "CREATE DATABASE notify_elsewhere");
            Rows.execute(listener, "LISTEN migrated");
            String elsewhere = cluster.url().replace("/quorate", "/notify_elsewhere");
            try (Connection stranger = cluster.connect(elsewhere, Map.of())) {
                Rows.execute(stranger, "NOTIFY migrated, 'elsewhere'");
            }
            Rows.execute(sender, "CREATE TABLE migrated AS SELECT 7 AS n; NOTIFY migrated, 'done'");
            assertThat(payloadsUntil(listener, "done")).containsExactly("done");
            assertThat(Rows.query(listener, "TABLE migrated")).containsExactly("7");
            Rows.execute(sender, "DROP DATABASE notify_elsewhere (FORCE)");
        }
    }

    private Connection connect(int node) throws SQLException {
        return cluster.connect(cluster.url(List.of(cluster.ports().get(node))), Map.of());
    }

    private static List<String> payloadsUntil(Connection listener, String last)
            throws SQLException {
        List<String> payloads = new ArrayList<>();
        while (!payloads.contains(last)) {
            for (PGNotification each : listener.unwrap(PGConnection.class).getNotifications(0)) {
                payloads.add(each.getParameter());
            }
        }
        return payloads;
    }
}
