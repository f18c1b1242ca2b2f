package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// Timeouts, cancel requests and retries that involve a second connection or node.
@ExtendWith(ClusterExtension.class)
@Timeout(120)
class SessionControlTest {
    private final TestCluster cluster;

    SessionControlTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void lockTimeoutAppliesAfterTheFirstQuery() throws SQLException {
        try (Connection holder = cluster.connect();
                Connection waiter = connectToLastNode()) {
            run(holder, "CREATE TABLE late_timeout AS SELECT 1 AS n");
            run(holder, "BEGIN; UPDATE late_timeout SET n = 2");
            run(waiter, "BEGIN; TABLE late_timeout; SET LOCAL lock_timeout = 20");
            assertThat(errorOf(waiter, "UPDATE late_timeout SET n = 3")).isEqualTo("55P03");
        }
    }

    @Test
    void lockTimeoutBoundsTheWaitForASchemaChange() throws SQLException {
        try (Connection holder = cluster.connect();
                Connection waiter = connectToLastNode()) {
            run(holder, "CREATE TABLE being_altered AS SELECT 1 AS n");
            run(holder, "BEGIN; ALTER TABLE being_altered ALTER n TYPE text");
            run(waiter, "SET lock_timeout = 20");
            assertThat(errorOf(waiter, "DELETE FROM being_altered")).isEqualTo("55P03");
            assertThat(errorOf(waiter, "ALTER TABLE being_altered ADD m int")).isEqualTo("55P03");
            run(holder, "ROLLBACK");
        }
    }

    @Test
    void idleTransactionLosesItsLocksAndWrites() throws SQLException {
        try (Connection idle = cluster.connect();
                Connection waiter = connectToLastNode()) {
            run(idle, "CREATE TABLE left_idle AS SELECT 1 AS n");
            run(
                    idle,
                    "BEGIN; UPDATE left_idle SET n = 10; SET idle_in_transaction_session_timeout = 20");
            assertThat(Rows.query(waiter, "UPDATE left_idle SET n = n + 1 RETURNING n"))
                    .containsExactly("2");
        }
    }

    @Test
    void transactionTimeoutEndsTheConnection() throws SQLException {
        try (Connection idle = cluster.connect();
                Connection waiter = connectToLastNode()) {
            run(idle, "CREATE TABLE overdue AS SELECT 1 AS n");
            run(idle, "BEGIN; UPDATE overdue SET n = 10; SET LOCAL transaction_timeout = 20");
            assertThat(Rows.query(waiter, "UPDATE overdue SET n = n + 1 RETURNING n"))
                    .containsExactly("2");
        }
        for (String work :
                List.of(
                        "SELECT pg_sleep(600)",
                        "DO $$ BEGIN LOOP BEGIN PERFORM pg_sleep(1); EXCEPTION WHEN query_canceled THEN END; END LOOP; END $$")) {
            try (Connection busy = cluster.connect()) {
                assertThat(errorOf(busy, "SET transaction_timeout = 20; " + work))
                        .isEqualTo("25P04");
                assertThat(busy.isValid(0)).isFalse();
            }
        }
    }

    @Test
    void retriedStatementChangesASettingOnce() throws Exception {
        try (Connection holder = cluster.connect();
                Connection waiter = cluster.connect()) {
            run(holder, "CREATE TABLE retried AS SELECT 1 AS n; CREATE SEQUENCE attempts");
            for (boolean autoCommit : List.of(true, false)) {
                run(holder, "SELECT setval('attempts', 1)");
                run(holder, "BEGIN; UPDATE retried SET n = n + 1");
                waiter.setAutoCommit(autoCommit);
                run(waiter, "SET app.runs = ''");
                FutureTask<List<String>> update =
                        new FutureTask<>(() ->
                                Rows.query(
                                        waiter,
                                        """
                                        WITH once AS MATERIALIZED (
                                          SELECT set_config('app.runs', current_setting('app.runs') || 'x', false) AS runs,
                                            nextval('attempts') AS attempt)
                                        UPDATE retried SET n = n + 1 FROM once WHERE attempt > 0 RETURNING runs
                                        """));
                Thread.ofVirtual().start(update);
                // A gap in the sequence shows that the statement has taken its snapshot.
                long expected = 2;
                while (!update.isDone()
                        && Rows.query(holder, "SELECT nextval('attempts')")
                                .contains(Long.toString(expected))) {
                    expected++;
                }
                run(holder, "COMMIT");
                assertThat(update.get()).containsExactly("x");
            }
        }
    }

    @Test
    void driverPreparesAgainAfterAddColumn() throws SQLException {
        try (Connection connection = cluster.connect(Map.of("prepareThreshold", "1"));
                Connection other = connectToLastNode();
                PreparedStatement all = connection.prepareStatement("SELECT * FROM widened")) {
            run(other, "CREATE TABLE widened (a int)");
            assertThat(all.executeQuery().getMetaData().getColumnCount()).isEqualTo(1);
            run(other, "ALTER TABLE widened ADD b int");
            assertThat(all.executeQuery().getMetaData().getColumnCount()).isEqualTo(2);
        }
    }

    @Test
    void anotherNodeForwardsACancelRequestWithTheRightKey() throws Exception {
        try (Connection holder = cluster.connect();
                Socket socket = open(cluster.ports().getFirst())) {
            run(holder, "CREATE TABLE forwarded AS SELECT 1 AS n");
            send(socket, "", "\0\3\0\0user\0quorate\0\0");
            ByteBuffer keyData = ByteBuffer.wrap(replies(socket).get('K'));
            int processId = keyData.getInt();
            int key = keyData.getInt();
            for (int sent : List.of(key + 1, key)) {
                run(holder, "BEGIN; UPDATE forwarded SET n = 2");
                send(socket, "Q", "UPDATE forwarded SET n = 3\0");
                String state = "SELECT state FROM pg_stat_activity WHERE pid = " + processId;
                while (!Rows.query(holder, state).contains("active")) {
                    Thread.yield();
                }
                try (Socket cancel = open(cluster.ports().getLast())) {
                    cancel.getOutputStream()
                            .write(
                                    ByteBuffer.allocate(16)
                                            .putInt(16)
                                            .putInt(80877102)
                                            .putInt(processId)
                                            .putInt(sent)
                                            .array());
                    assertThat(cancel.getInputStream().read()).isEqualTo(-1);
                }
                if (sent == key) {
                    assertThat(replies(socket).get('E'))
                            .asString(StandardCharsets.UTF_8)
                            .contains("C57014");
                } else {
                    run(holder, "ROLLBACK");
                    assertThat(replies(socket)).containsOnlyKeys('C', 'Z');
                }
            }
        }
    }

    /// The statement timeout turns an unbounded wait into a failure.
    private Connection connectToLastNode() throws SQLException {
        return cluster.connect(
                cluster.url(List.of(cluster.ports().getLast())),
                Map.of("options", "-c statement_timeout=20s"));
    }

    private static void run(Connection connection, String sql) throws SQLException {
        connection.createStatement().execute(sql);
    }

    private static String errorOf(Connection connection, String sql) {
        return catchThrowableOfType(SQLException.class, () -> run(connection, sql)).getSQLState();
    }

    private static Socket open(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    private static void send(Socket socket, String type, String body) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeBytes(type);
        out.writeInt(body.length() + 4);
        out.writeBytes(body);
    }

    /// The bodies of the messages up to ReadyForQuery, by type.
    private static Map<Character, byte[]> replies(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        Map<Character, byte[]> replies = new HashMap<>();
        while (!replies.containsKey('Z')) {
            replies.put((char) in.readByte(), in.readNBytes(in.readInt() - 4));
        }
        return replies;
    }
}
