package io.quorate.tests.clients.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.embedded.QuorateCluster;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;

/// `quorate drain` and `quorate status` as clients see them.
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DrainTest {
    private static final int WORKERS = 4;
    private static final String BYPASS_WINDOW = "com.zaxxer.hikari.aliveBypassWindowMs";

    private QuorateCluster cluster;

    private record Result(int status, String output) {}

    @BeforeAll
    void start() throws Exception {
        cluster = QuorateCluster.start();
        run(
                1,
                "CREATE TABLE counter (id int PRIMARY KEY, n bigint)",
                "INSERT INTO counter SELECT i, 0 FROM generate_series(1, 20) i",
                "ALTER TABLE counter SPLIT AT (10)");
        awaitHealthy();
    }

    @AfterEach
    void resume() {
        for (int node = 1; node <= QuorateCluster.NODES; node++) {
            assertThat(quorate(node, "drain", "" + node, "--cancel").status()).isZero();
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void anOpenTransactionFinishesWhileNewClientsAreRefused() throws Exception {
        awaitHealthy();
        try (Connection open = connect(2);
                Connection pooled = connect(2)) {
            Rows.execute(open, "CREATE TABLE note (id int PRIMARY KEY)");
            Rows.execute(open, "BEGIN", "INSERT INTO note VALUES (1)");
            run(1, "ALTER NODE 2 DRAIN CONNECTION TIMEOUT 500");
            await("the pool's check fails", () -> !pooled.isValid(0));
            assertFails("57P03", () -> connect(2).close());
            assertThat(open.isValid(0)).isTrue();

            Result status = quorate(2, "status", "--json", "--check");
            assertThat(status.status()).as(status.output()).isEqualTo(3);
            assertThat(status.output())
                    .contains("\"health\" : \"degraded\"", "\"liveness\" : \"draining\"")
                    .containsPattern("\"memory_bytes\" : [1-9]")
                    .containsPattern("\"disk_free_bytes\" : [1-9]");
            Result table = quorate(2, "status");
            assertThat(table.status()).as("without --check").isZero();
            assertThat(table.output().lines()).as("a heading, the nodes and a summary").hasSize(5);
            assertThat(quorate(2, "status", "--check", "--wait=1").status()).isEqualTo(3);
            assertThat(quorate(1, "drain", "3").status()).as("a second node").isEqualTo(1);

            run(1, "ALTER NODE 2 DRAIN CONNECTION TIMEOUT 0 TRANSACTION TIMEOUT 500");
            Rows.execute(open, "INSERT INTO note VALUES (2)", "COMMIT");
            assertEnds(open);
        }
        assertThat(quorate(2, "drain", "self").output()).contains("node 2 is drained");
        assertLeadsNothing(2);
        try (Connection observer = connect(1)) {
            assertThat(Rows.query(observer, "SELECT count(*) FROM note")).containsExactly("2");
            assertThat(
                            Rows.query(
                                    observer,
                                    "SELECT message FROM quorate_internal.events WHERE kind = 'drain'"
                                            + " AND recorded_at > now() - interval '1 hour'"))
                    .contains("node 2 is draining", "node 2 is drained");
        }
        assertThat(quorate(2, "drain", "2", "--cancel").status()).isZero();
        run(2, "DROP TABLE note");
    }

    @Test
    void anAdvisoryLockIsWaitedForLikeATransaction() throws Exception {
        try (Connection holder = connect(3);
                Connection listener = connect(3)) {
            Rows.execute(holder, "SELECT pg_advisory_lock(7)");
            Rows.execute(listener, "LISTEN news");
            run(1, "ALTER NODE 3 DRAIN CONNECTION TIMEOUT 0 TRANSACTION TIMEOUT 500");
            assertEnds(listener);
            assertThat(holder.isValid(0)).isTrue();
            assertThat(Rows.query(holder, "SELECT pg_advisory_unlock(7)")).containsExactly("t");
            assertEnds(holder);
        }
    }

    @Test
    void aTransactionThatOutlastsTheTimeoutsIsRolledBack() throws Exception {
        try (Connection open = connect(3)) {
            Rows.execute(open, "BEGIN", "INSERT INTO counter VALUES (-1, 0)");
            Result drain =
                    quorate(
                            1,
                            "drain",
                            "3",
                            "--force",
                            "--connection-timeout=0",
                            "--transaction-timeout=0");
            assertThat(drain.status()).isZero();
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> Rows.execute(open, "COMMIT"))
                    .extracting(SQLException::getSQLState)
                    .isIn("57P01", "08006");
        }
        run(1, "BEGIN", "INSERT INTO counter VALUES (-1, 0)", "ROLLBACK");
    }

    @Test
    void wrongRequestsChangeNothing() throws Exception {
        assertFails("42704", () -> run(1, "ALTER NODE 9 DRAIN"));
        assertFails("42704", () -> run(1, "ALTER NODE 0 RESUME"));
        assertFails("42601", () -> run(1, "ALTER NODE 1 DRAIN DELAY -1"));
        assertFails("25001", () -> run(1, "BEGIN", "ALTER NODE 1 DRAIN"));
        assertFails("42501", () -> run(1, "SET ROLE pg_monitor", "ALTER NODE 1 DRAIN"));
        assertThat(quorate(1, "drain", "1", "--delay=-1").status()).isEqualTo(1);
        assertThat(quorate(1, "status", "--wait=1m").status()).isEqualTo(2);
        assertThat(quorate(1, "status", "--check", "--wait=soon").status()).isEqualTo(2);
        assertFails("42501", () -> run(1, "SET ROLE pg_read_all_data", "SHOW HEALTH"));
        awaitHealthy();
    }

    /// The pool checks a connection whenever it hands one out after a millisecond or more.
    @Test
    @LongTier
    void aBusyPoolLeavesTheLeaderWithoutAFailure() throws Exception {
        System.setProperty(BYPASS_WINDOW, "0");
        try {
            int leader = cluster.leaderOf("counter");
            underLoad(
                    poolStartingAt(leader),
                    () -> {
                        drain(leader);
                        assertLeadsNothing(leader);
                        return true;
                    });
        } finally {
            System.clearProperty(BYPASS_WINDOW);
        }
    }

    /// With HikariCP's default checks, busy connections move when their lifetime ends. A kill follows each drain, so
    /// nothing is handed over at the stop.
    @Test
    @LongTier
    void aRollingRestartFailsNoTransaction() throws Exception {
        HikariConfig config = poolStartingAt(1);
        config.setMaxLifetime(30_000);
        underLoad(
                config,
                () -> {
                    for (int node = 1; node <= QuorateCluster.NODES; node++) {
                        drain(node);
                        cluster.kill(node);
                        cluster.restart(node);
                        awaitHealthy();
                    }
                    return true;
                });
        try (Connection observer = connect(1)) {
            assertThat(
                            Rows.query(
                                    observer,
                                    "SELECT DISTINCT node FROM quorate_internal.events WHERE message LIKE '% is drained'"))
                    .as("events outlast a restart")
                    .containsExactlyInAnyOrder("1", "2", "3");
        }
    }

    @Test
    @LongTier
    void anIdleConnectionEndsBeforeTheTimeout() throws Exception {
        try (Connection idle = connect(3)) {
            run(1, "ALTER NODE 3 DRAIN CONNECTION TIMEOUT 100000");
            assertEnds(idle);
        }
    }

    /// No transaction may fail, and each must count once.
    private void underLoad(HikariConfig config, Callable<?> maintenance) throws Exception {
        run(1, "UPDATE counter SET n = 0");
        AtomicLong commits = new AtomicLong();
        AtomicBoolean isOver = new AtomicBoolean();
        List<Future<?>> workers = new ArrayList<>();
        try (HikariDataSource pool = new HikariDataSource(config);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int worker = 1; worker <= WORKERS; worker++) {
                int id = worker;
                workers.add(
                        threads.submit(() -> {
                            while (!isOver.get()) {
                                count(pool, id);
                                commits.incrementAndGet();
                                // The application's other work.
                                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
                            }
                            return true;
                        }));
            }
            try {
                awaitCommits(commits, workers);
                maintenance.call();
                awaitCommits(commits, workers);
            } finally {
                isOver.set(true);
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
            try (Connection connection = pool.getConnection()) {
                assertThat(Rows.query(connection, "SELECT sum(n) FROM counter"))
                        .containsExactly("" + 2 * commits.get());
            }
        }
    }

    private static void count(HikariDataSource pool, int id) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            Rows.execute(
                    connection,
                    "UPDATE counter SET n = n + 1 WHERE id = " + id,
                    "UPDATE counter SET n = n + 1 WHERE id = " + (10 + id));
            connection.commit();
        }
    }

    private static void awaitCommits(AtomicLong commits, List<Future<?>> workers) throws Exception {
        long wanted = commits.get() + 5 * WORKERS;
        await(
                "transactions commit",
                () -> commits.get() >= wanted || workers.stream().anyMatch(Future::isDone));
    }

    /// pgjdbc tries the hosts in turn. It is told to forget a refusal at once, which would otherwise outlast a test.
    private HikariConfig poolStartingAt(int first) {
        List<String> hosts = new ArrayList<>();
        for (int i = 0; i < QuorateCluster.NODES; i++) {
            hosts.add("127.0.0.1:" + cluster.port((first - 1 + i) % QuorateCluster.NODES + 1));
        }
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(
                "jdbc:postgresql://" + String.join(",", hosts) + "/quorate?hostRecheckSeconds=0");
        config.setUsername(QuorateCluster.USER);
        config.setMaximumPoolSize(WORKERS);
        return config;
    }

    private void drain(int node) {
        Result drain = quorate(node, "drain", "" + node, "--force", "--connection-timeout=300");
        assertThat(drain.status()).as(drain.output()).isZero();
    }

    private void awaitHealthy() {
        Result status = quorate(1, "status", "--check", "--wait=90s");
        assertThat(status.status()).as(status.output()).isZero();
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as(what).isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private void assertLeadsNothing(int node) throws SQLException {
        try (Connection other = connect(node % QuorateCluster.NODES + 1);
                Statement statement = other.createStatement();
                ResultSet regions = statement.executeQuery("SHOW REGIONS")) {
            assertThat(Rows.columns(regions, "leader")).isNotEmpty().doesNotContain("" + node);
        }
    }

    private static void assertEnds(Connection connection) {
        assertFails("57P01", () -> connection.unwrap(PGConnection.class).getNotifications(0));
    }

    private static void assertFails(String sqlState, ThrowingCallable call) {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(call)
                .extracting(SQLException::getSQLState)
                .isEqualTo(sqlState);
    }

    private Result quorate(int gateway, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--url=postgresql://127.0.0.1:" + cluster.port(gateway));
        StringWriter out = new StringWriter();
        int status = QuorateCommand.run(new PrintWriter(out), all.toArray(String[]::new));
        return new Result(status, out.toString());
    }

    private void run(int node, String... statements) throws SQLException {
        try (Connection connection = connect(node)) {
            Rows.execute(connection, statements);
        }
    }

    private Connection connect(int node) throws SQLException {
        return cluster.dataSource(node).getConnection();
    }
}
