package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Sessions as others see and end them, from another node than theirs.
@ExtendWith(ClusterExtension.class)
class SessionsTest {
    private final TestCluster cluster;

    SessionsTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void tellWhatTheyDo() throws SQLException {
        try (Connection seen = connect(1, "seen");
                Connection observer = connect(2, "observer")) {
            assertThat(stateOf(observer, "seen")).containsExactly("idle|Client|127.0.0.1");
            seen.setAutoCommit(false);
            Rows.execute(seen, "SELECT 1 AS one");
            assertThat(stateOf(observer, "seen"))
                    .containsExactly("idle in transaction|Client|127.0.0.1");
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> Rows.execute(seen, "SELECT 1 / 0"));
            assertThat(stateOf(observer, "seen"))
                    .containsExactly("idle in transaction (aborted)|Client|127.0.0.1");
            assertThat(
                            Rows.query(
                                    observer,
                                    """
                                    SELECT query, usename, datname, backend_start <= xact_start,
                                        xact_start < query_start, query_start <= state_change
                                    FROM pg_stat_activity WHERE application_name = 'seen'
                                    """))
                    .containsExactly("SELECT 1 / 0|quorate|quorate|t|t|t");
            assertThat(
                            Rows.query(
                                    observer,
                                    "SELECT state FROM pg_stat_activity WHERE pid = pg_backend_pid()"))
                    .containsExactly("active");
            assertThat(
                            Rows.query(
                                    observer,
                                    "SELECT inet_client_addr(), inet_client_port() = client_port FROM pg_stat_activity WHERE pid = pg_backend_pid()"))
                    .containsExactly("127.0.0.1|t");
        }
    }

    private static List<String> stateOf(Connection observer, String name) throws SQLException {
        return Rows.query(
                observer,
                "SELECT state, wait_event_type, client_addr FROM pg_stat_activity"
                        + " WHERE application_name = '"
                        + name
                        + "'");
    }

    @Test
    void runStatementsThatOthersCancel() throws SQLException, InterruptedException {
        try (Connection seen = connect(1, "cancelled");
                Connection observer = connect(2, "observer");
                Statement statement = seen.createStatement()) {
            CountDownLatch over = new CountDownLatch(1);
            Thread canceller =
                    Thread.ofVirtual()
                            .start(() -> {
                                while (over.getCount() > 0) {
                                    tell(observer, "pg_cancel_backend", "cancelled");
                                }
                            });
            SQLException failed =
                    catchThrowableOfType(
                            SQLException.class, () -> statement.execute("SELECT pg_sleep(600)"));
            over.countDown();
            canceller.join();
            assertThat(failed.getSQLState()).isEqualTo("57014");
            assertThat(Rows.query(seen, "SELECT 1")).containsExactly("1");
        }
    }

    @Test
    void aStatementThatRunsWhenItsSessionIsEndedFailsWith57P01() throws SQLException {
        try (Connection seen = connect(1, "ending")) {
            String sql = "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(600)";
            SQLException failed =
                    catchThrowableOfType(SQLException.class, () -> Rows.query(seen, sql));
            assertThat(failed.getSQLState()).isEqualTo("57P01");
        }
    }

    @Test
    void endWhereOthersWantThemTo() throws SQLException {
        try (Connection seen = connect(1, "ended");
                Connection observer = connect(2, "observer")) {
            assertThat(
                            Rows.query(
                                    observer,
                                    "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity"
                                            + " WHERE application_name = 'ended'"))
                    .containsExactly("t");
            assertThat(stateOf(observer, "ended")).isEmpty();
            SQLException failed =
                    catchThrowableOfType(SQLException.class, () -> Rows.query(seen, "SELECT 1"));
            assertThat(failed.getSQLState()).isIn("57P01", "08006");
            assertThat(Rows.query(observer, "SELECT pg_terminate_backend(1)")).containsExactly("f");
        }
    }

    @Test
    void endWithTheirClients() throws SQLException, InterruptedException {
        try (Connection holder = connect(1, "holder");
                Connection lost = connect(1, "lost");
                Connection observer = connect(2, "observer")) {
            Rows.execute(observer, "CREATE TABLE wanted (id int PRIMARY KEY)");
            Rows.execute(observer, "INSERT INTO wanted VALUES (1)");
            holder.setAutoCommit(false);
            Rows.query(holder, "SELECT * FROM wanted FOR UPDATE");
            // What waits for the row must not go on once it is free: nobody knows of it any more.
            Thread client =
                    Thread.ofVirtual()
                            .start(() ->
                                    assertThatExceptionOfType(SQLException.class)
                                            .isThrownBy(() ->
                                                    Rows.execute(
                                                            lost, "UPDATE wanted SET id = 2")));
            await(() -> stateOf(observer, "lost").toString().startsWith("[active"));
            lost.abort(Runnable::run);
            client.join();
            await(() -> stateOf(observer, "lost").isEmpty());
            holder.commit();
            assertThat(Rows.query(observer, "SELECT * FROM wanted")).containsExactly("1");
        }
    }

    private interface Condition {
        boolean holds() throws SQLException;
    }

    private static void await(Condition condition) throws SQLException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.holds()) {
            assertThat(System.nanoTime()).isLessThan(deadline);
        }
    }

    private static List<String> tell(Connection observer, String function, String name) {
        try {
            return Rows.query(
                    observer,
                    "SELECT "
                            + function
                            + "(pid) FROM pg_stat_activity WHERE application_name = '"
                            + name
                            + "'");
        } catch (SQLException failed) {
            throw new AssertionError(failed);
        }
    }

    private Connection connect(int node, String name) throws SQLException {
        return cluster.connect(
                cluster.url(List.of(cluster.ports().get(node))), Map.of("ApplicationName", name));
    }
}
