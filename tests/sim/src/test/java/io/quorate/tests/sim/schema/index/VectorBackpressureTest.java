package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Writers slow down while the queue of a vector index is long, and only while that can help.
class VectorBackpressureTest {
    private static final String SEARCH = "SELECT id FROM t ORDER BY v <-> '[1,0.5]' LIMIT 1";
    private static final String WAITS = "quorate_sql_vector_write_waits_total";

    /// More rows than a queue may hold.
    private static final int BACKLOG = 1_100;

    /// Enough rows for a node to check the queue.
    private static final int CHECKED = 300;

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection reader = cluster.connect(1);
    private final Scenario.Connection writer = cluster.connect(2);
    private int lastId;

    VectorBackpressureTest() {
        writer.run("CREATE EXTENSION vector; CREATE TABLE t (id text PRIMARY KEY, v vector(2))");
        writer.run("INSERT INTO t VALUES ('needle', '[0,0]')");
        writer.run(insert(100) + "; CREATE INDEX ON t USING hnsw (v vector_l2_ops)");
        writer.run("SET statement_forwarding = off");
        reader.run("SET enable_seqscan = off");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void searchesStayBoundedBesideAFastWriter() {
        assertThat(mostKeysReadBeside(List.of(writer.start(inserts(30))))).isBetween(1_000, 1_700);
        assertThat(cluster.metric(2, WAITS)).isPositive();
        assertThat(reader.query("SELECT count(*) FROM t")).isEqualTo("3101");
    }

    @Test
    @LongTier
    void searchesStayBoundedBesideForwardedWritersOnAllNodes() {
        List<Scenario.Connection> writers = Stream.of(1, 2, 3).map(cluster::connect).toList();
        assertThat(
                        mostKeysReadBeside(
                                writers.stream().map(each -> each.start(inserts(40))).toList()))
                .isBetween(1_000, 2_500);
        assertThat(reader.query("ADMIN CHECK TABLE t; SELECT count(*) FROM t")).isEqualTo("12101");
    }

    @Test
    void writersGoOnSlowlyAndCanBeCancelledWhileMaintenanceHangs() {
        ByteSlice head = indexKeys().key(Section.HEAD);
        Transaction blocker =
                begin(raw -> raw.statement().lock(List.of(head), RowLock.UPDATE, WaitPolicy.WAIT));
        writer.run(insert(BACKLOG));
        writer.run(insert(CHECKED));
        cluster.world.runFor(Duration.ofMillis(100));

        assertThat(millisOf(insert(1))).isLessThan(50);
        assertThat(millisOf(insert(100))).isBetween(900L, 1_200L);
        writer.run("SET statement_timeout = 100");
        assertThat(cluster.within(Duration.ofMillis(150), writer.start(insert(100))))
                .isEqualTo("ERROR 57014");
        writer.run("RESET statement_timeout");

        Promise<String> large = writer.startBlocked(insert(500));
        cluster.world.run(node().env(), blocker::rollback);
        assertThat(cluster.within(Duration.ofSeconds(1), large)).isEmpty();
    }

    @Test
    @LongTier
    void aTransactionDoesNotWaitForItsOwnRecords() {
        writer.run("BEGIN; " + inserts(20) + "; COMMIT");
        assertThat(cluster.metric(2, WAITS)).isZero();
    }

    @Test
    @LongTier
    void aTransactionWhoseSchemaChangeStopsMaintenanceDoesNotWait() {
        ByteSlice head = indexKeys().key(Section.HEAD);
        Transaction blocker =
                begin(raw -> raw.statement().lock(List.of(head), RowLock.UPDATE, WaitPolicy.WAIT));
        writer.run(insert(BACKLOG));
        writer.run("BEGIN; ALTER TABLE t ADD CHECK (id <> '')");
        cluster.world.run(node().env(), blocker::rollback);
        cluster.world.runFor(Duration.ofSeconds(2));
        writer.run("SET LOCAL enable_seqscan = off");
        assertThat(keysRead(writer)).as("the queue is still long").isGreaterThan(BACKLOG);
        writer.run(inserts(10) + "; COMMIT");
        assertThat(cluster.metric(2, WAITS)).isZero();
    }

    @Test
    @LongTier
    void aCorruptIndexNeitherFailsNorPacesItsWriters() {
        KeyRange directory = indexKeys().range(Section.DIRECTORY);
        begin(raw -> {
            try (Transaction.RowCursor keys = raw.statement().scan(directory, false, 1)) {
                raw.statement().delete(keys.next().key());
            }
            raw.commit(Timestamp.MAX);
        });
        assertThat(millisOf(inserts(30))).as("pacing would take 20 s").isLessThan(2_000);
        assertThat(reader.query("ADMIN CHECK TABLE t")).isEqualTo("ERROR XX002");
    }

    private String insert(int rows) {
        lastId += rows;
        return "INSERT INTO t SELECT i, ARRAY[i, i %% 2] FROM generate_series(%d, %d) i"
                .formatted(lastId - rows + 1, lastId);
    }

    /// Returns a script of statements that insert 100 rows each.
    private String inserts(int statements) {
        return Stream.generate(() -> insert(100))
                .limit(statements)
                .collect(Collectors.joining("; "));
    }

    private long millisOf(String script) {
        long beganNanos = cluster.world.nowNanos();
        writer.run(script);
        return Duration.ofNanos(cluster.world.nowNanos() - beganNanos).toMillis();
    }

    /// Searches in a transaction block. The second search of a snapshot finds its partitions
    /// cached, so it reads only the queue and its candidates.
    private static int keysRead(Scenario.Connection connection) {
        String plan = connection.query(SEARCH + "; EXPLAIN ANALYZE " + SEARCH);
        return Integer.parseInt(
                plan.replaceFirst("(?s).*Vector Index Scan.*?Keys Read: (\\d+).*", "$1"));
    }

    /// Searches until the writers are done.
    private int mostKeysReadBeside(List<Promise<String>> writers) {
        int most = 0;
        while (!writers.stream().allMatch(Promise::isDone)) {
            reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
            most = Math.max(most, keysRead(reader));
            reader.run("COMMIT");
            cluster.world.runFor(Duration.ofMillis(4));
        }
        writers.forEach(each -> assertThat(each.peek()).isEmpty());
        return most;
    }

    /// Takes the index's prefix from the last key of the row `needle`, which is its entry.
    private VectorKeys indexKeys() {
        return cluster.world.call(
                node().env(),
                () -> {
                    Transaction raw = node().transactions().readAt(node().tso().oracle().next());
                    try (Transaction.RowCursor keys =
                            raw.statement().scan(KeyRange.prefix(Keys.ROWS), true, 0)) {
                        ByteSlice key = keys.next().key();
                        while (!key.toString().contains(ByteSlice.utf8("needle").toString())) {
                            key = keys.next().key();
                        }
                        return new VectorKeys(key.slice(0, Keys.INDEX_PREFIX_BYTES));
                    }
                });
    }

    /// Does work in a new transaction below SQL, and returns that.
    private Transaction begin(Consumer<Transaction> work) {
        TransactionOptions options =
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);
        return cluster.world.call(
                node().env(),
                () -> {
                    Transaction raw = node().transactions().begin(options);
                    work.accept(raw);
                    return raw;
                });
    }

    private Cluster.Node node() {
        return cluster.cluster().node(new NodeId(3));
    }
}
