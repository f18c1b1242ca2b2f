package io.quorate.tests.cluster.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Clock;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.server.net.LocalHub;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.tests.cluster.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Injects bugs into a real node: its clock throws once, when a chosen class reads it on a chosen thread.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class InternalErrorTest {
    private static final String SESSION = "pg-";
    private static final List<String> PARTS = List.of("run-program", "read-ahead", "stage task");
    private static final String STAGED_QUERIES =
            "SELECT value::int FROM quorate_internal.metrics WHERE name = 'quorate_sql_stage_queries_count'";

    private final AtomicReference<Bug> armed = new AtomicReference<>();
    private final BlockingQueue<Throwable> halts = new LinkedBlockingQueue<>();
    private QuorateNode node;
    private RawClient client;

    private record Bug(String thread, String className, Throwable failure, long lastThreadId) {
        Bug(String thread, String className, Throwable failure) {
            this(thread, className, failure, Thread.ofVirtual().unstarted(() -> {}).threadId());
        }

        boolean isHere() {
            Thread current = Thread.currentThread();
            // The other parts of a statement that has failed may still be running.
            boolean isOfEarlierStatement =
                    PARTS.stream().anyMatch(current.getName()::startsWith)
                            && current.threadId() < lastThreadId;
            return !isOfEarlierStatement
                    && current.getName().startsWith(thread)
                    && StackWalker.getInstance()
                            .walk(frames ->
                                    frames.anyMatch(
                                            frame -> frame.getClassName().endsWith(className)));
        }
    }

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        NodeId id = new NodeId(1);
        MachineEnv real =
                MachineEnv.of(id, data, new LocalHub().join(id), (_, _, cause) -> halts.add(cause));
        MachineEnv env =
                new MachineEnv(
                        id,
                        failing(real.clock()),
                        real.random(),
                        real.disk(),
                        real.network(),
                        real.tasks(),
                        real.metrics(),
                        real.onHalt());
        node = new QuorateNode(env, 1, List.of(id), NodeFaults.NONE, SharedHeap.of(1));
        node.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        client = connect();
        assertThat(
                        client.query(
                                "CREATE TABLE w (id int PRIMARY KEY, at timestamptz DEFAULT clock_timestamp());"
                                        + " CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t SELECT i, 'aaaa' || i FROM generate_series(1, 20000) i"))
                .isEqualTo("ok");
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        node.close();
    }

    @Test
    void inAnExpression() throws Exception {
        failsAlone(
                SESSION,
                "ProjectOperator",
                () -> client.query("SELECT clock_timestamp() FROM generate_series(1, 2)"));
        failsAlone(
                SESSION,
                "ProjectOperator",
                () -> client.extended("SELECT clock_timestamp() FROM generate_series(1, 2)"));
    }

    @Test
    void inCopy() throws Exception {
        failsAlone(
                SESSION, "RepeatedInsert", () -> client.copy("COPY w (id) FROM STDIN", "1\n", 1));
        failsAlone(SESSION, "RootExecution", () -> client.query("COPY t TO STDOUT"));
        assertThat(client.query("SELECT count(*) FROM w WHERE id = 1")).isEqualTo("0");
    }

    @Test
    void inPushdown() throws Exception {
        String sql = "SELECT count(*) FROM t WHERE v LIKE '%a_b%c'";
        failsAlone("", "FragmentRun", () -> client.query(sql));
        // Only a scan of several regions starts threads at once.
        assertThat(client.query("ALTER TABLE t SPLIT AT (5000), (10000), (15000)")).isEqualTo("ok");
        failsAlone("run-program", "SnapshotReader", () -> client.query(sql));
        assertThat(client.query(sql)).isEqualTo("0");
    }

    @Test
    void inReadAhead() throws Exception {
        failsAlone(
                "read-ahead",
                "SnapshotReader",
                () -> client.query("INSERT INTO t VALUES (0, ''); SELECT * FROM t"));
        assertThat(client.query("SELECT count(*) FROM t")).isEqualTo("20000");
    }

    @Test
    void inStages() throws Exception {
        String sql =
                "SET LOCAL distributed_queries = on; SELECT count(*) FROM t a JOIN t b ON a.v = b.v";
        failsAlone(
                "stage task",
                "StageTask",
                () -> {
                    String result = client.query(sql);
                    // Until the node learns that the query has ended, a late request may still
                    // start a task.
                    Await.until("the query has ended", () -> stagedQueries().equals("0"));
                    return result;
                });
        assertThat(client.query(sql)).isEqualTo("20000");
    }

    @Test
    void failedBatchOfABulkLoadIsNotAcknowledged() throws Exception {
        failsAlone(
                "load-page",
                "RegionLoader",
                () ->
                        client.copy(
                                "CREATE TABLE lost (id int PRIMARY KEY); COPY lost FROM STDIN",
                                "1\n",
                                1));
        assertThat(client.query("SELECT count(*) FROM pg_class WHERE relname = 'lost'"))
                .isEqualTo("0");
    }

    @Test
    void exceptionDuringCommitLeavesItsOutcomeUnknown() throws IOException {
        try (RawClient other = connect()) {
            armed.set(new Bug(SESSION, "Prewriter", new IllegalStateException("injected")));
            assertThat(other.query("INSERT INTO w VALUES (2)")).startsWith("08007");
        }
    }

    @Test
    void brokenInvariantOfARegionStopsTheNode() throws Exception {
        try (RawClient other = connect()) {
            InvariantBroken broken = new InvariantBroken("injected");
            armed.set(new Bug(SESSION, "RegionReplica", broken));
            assertThat(other.query("SELECT * FROM w WHERE id = 3")).startsWith("XX000");
            assertThat(halts.poll(2, TimeUnit.MINUTES)).isSameAs(broken);
        }
    }

    private void failsAlone(String thread, String className, Callable<String> statement)
            throws Exception {
        for (Throwable failure :
                List.of(new InvariantBroken("injected"), new IllegalStateException("injected"))) {
            PrintStream console = System.err;
            ByteArrayOutputStream log = new ByteArrayOutputStream();
            System.setErr(new PrintStream(log, true, UTF_8));
            armed.set(new Bug(thread, className, failure));
            try {
                assertThat(statement.call())
                        .as("%s in %s", failure, className)
                        .startsWith("XX000")
                        .contains("injected");
                assertThat(client.query("SELECT 1")).isEqualTo("1");
            } finally {
                armed.set(null);
                System.setErr(console);
            }
            assertThat(log.toString(UTF_8)).containsOnlyOnce("ERROR");
            assertThat(halts).isEmpty();
        }
    }

    private String stagedQueries() throws SQLException {
        try {
            return client.query(STAGED_QUERIES);
        } catch (IOException failure) {
            throw new SQLException(failure);
        }
    }

    private RawClient connect() throws IOException {
        RawClient connected = new RawClient(node.port());
        assertThat(connected.start()).isEqualTo("ok");
        return connected;
    }

    private Clock failing(Clock real) {
        return (Clock)
                Proxy.newProxyInstance(
                        Clock.class.getClassLoader(),
                        new Class<?>[] {Clock.class},
                        (_, method, arguments) -> {
                            Bug bug = armed.get();
                            if (bug != null && bug.isHere() && armed.compareAndSet(bug, null)) {
                                throw bug.failure();
                            }
                            return method.invoke(real, arguments);
                        });
    }
}
