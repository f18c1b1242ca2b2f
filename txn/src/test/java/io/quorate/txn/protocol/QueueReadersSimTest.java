package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.FOLLOWER;
import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.key;
import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimRandom;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.RowCursors;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import io.quorate.txn.internal.TxnStatement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Reads keys in every way while queues stand on them, and then while one region loses its leader.
/// Each answer must be the state that the acknowledged commits give its timestamp.
///
/// The queues have short and long values, deletions and mere locks, and KEY SHARE locks beside them.
@Scaled
class QueueReadersSimTest {
    private static final int WRITERS = 8;
    private static final long ROUND_MILLIS = 20;
    private static final NodeId FOLLOWER_OF_BOTH = RegionCluster.NODES.getLast();
    private static final int FAULT_SEEDS_MAX = 40;

    /// Each change adds one to both counters.
    private static final ByteSlice LEFT = key(0, "warm");

    private static final ByteSlice RIGHT = key(1, "warm");

    /// Is written under the lock of `LEFT`, as an index entry is, and exists while the counters are odd.
    private static final ByteSlice ENTRY = key(0, "warm entry");

    private static final List<ByteSlice> KEYS = List.of(LEFT, ENTRY, RIGHT);
    private static final KeyRange RANGE = new KeyRange(LEFT, RIGHT.successor());

    static LongStream seeds() {
        return Seeds.from(1, 2, 300).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReadSeesTheCommitsUpToItsTimestamp(long seed) {
        run(seed, Set.of());
    }

    @ParameterizedTest
    @LongTier
    @EnumSource(
            names = {
                "READER_JUDGES_WHOLE_QUEUE",
                "QUEUED_LOCK_IS_NOT_PREWRITTEN",
                "LATE_COMMIT_ROLLS_QUEUE_BACK"
            })
    void aPlantedFaultIsFound(Rule rule) {
        assertThatThrownBy(() ->
                        LongStream.rangeClosed(1, FAULT_SEEDS_MAX)
                                .forEach(seed -> run(seed, Set.of(rule))))
                .hasMessageContaining("history");
    }

    private static void run(long seed, Set<Rule> disabled) {
        try (OneLeader cluster = new OneLeader(seed, 1, 1 + (int) seed % 2, seed % 3 == 0, 2)) {
            cluster.replaceFollower(1, FOLLOWER);
            cluster.disabledInRegions.addAll(disabled);
            new Run(cluster).play();
        }
    }

    /// What a reader has seen of [#KEYS].
    private record Read(String kind, Timestamp at, Map<ByteSlice, Integer> rows) {}

    private static final class Run {
        private final OneLeader cluster;
        private final SimRandom random;
        private final Transactions onFollower;
        private final List<Read> reads = new ArrayList<>();

        /// The counters' values by the timestamps of their commits.
        private final NavigableMap<Timestamp, Integer> history =
                new TreeMap<>(Map.of(Timestamp.ZERO, 0));

        private boolean isDisturbed;
        private boolean isOver;
        private int ownRows;

        Run(OneLeader cluster) {
            this.cluster = cluster;
            random = cluster.world.random("readers");
            RegionCluster.Node follower = cluster.stores.node(FOLLOWER_OF_BOTH);
            onFollower =
                    new Transactions(
                            follower.env(),
                            cluster.stores.oracle(),
                            follower.router(),
                            follower.env()::node,
                            TxnFaults.NONE);
        }

        void play() {
            cluster.delayReplication(Duration.ofMillis(ROUND_MILLIS));
            List<Promise<Boolean>> clients = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                clients.add(repeat(this::write));
            }
            List.<Runnable>of(
                            this::get,
                            this::scan,
                            this::export,
                            this::validate,
                            this::readNewest,
                            this::readOnFollower)
                    .forEach(reader ->
                            clients.add(
                                    repeat(() -> {
                                        reader.run();
                                        cluster.sleep(1 + random.nextInt(20));
                                    })));
            cluster.world.runFor(Duration.ofMillis(200 + random.nextInt(200)));
            assertThat(cluster.metric(LEADER, "quorate_region_queued_commits_total"))
                    .isGreaterThan(WRITERS);

            isDisturbed = true;
            ByteSlice lost = random.chance(0.25) ? LEFT : RIGHT;
            cluster.run(() -> cluster.cutLeaderOf(lost));
            cluster.world.runUntil(
                    () -> !LEADER.equals(cluster.stores.leaderOf(lost)), Duration.ofSeconds(5));
            cluster.world.network().heal();
            cluster.world.runFor(Duration.ofMillis(100));
            isOver = true;
            cluster.run(() -> {
                clients.forEach(Promise::await);
                get();
            });
            judge();
        }

        private void judge() {
            int next = 0;
            for (int value : history.values()) {
                assertThat(value).as("the history %s", history.values()).isEqualTo(next++);
            }
            for (Read read : reads) {
                assertThat(read.rows())
                        .as("the history at a %s at %s", read.kind(), read.at())
                        .isEqualTo(rowsAt(read.at()));
            }
        }

        private Map<ByteSlice, Integer> rowsAt(Timestamp at) {
            return rowsFor(history.headMap(at, true).lastEntry().getValue());
        }

        private static Map<ByteSlice, Integer> rowsFor(int value) {
            return value % 2 == 1
                    ? Map.of(LEFT, value, RIGHT, value, ENTRY, value)
                    : Map.of(LEFT, value, RIGHT, value);
        }

        private Promise<Boolean> repeat(Runnable work) {
            return cluster.start(() -> {
                while (!isOver) {
                    work.run();
                }
                return true;
            });
        }

        private void write() {
            Transaction transaction = Counters.begin(cluster);
            attempt(
                    transaction,
                    () -> {
                        transaction.beginStatement();
                        int kind = random.nextInt(10);
                        if (kind == 0) {
                            transaction
                                    .statement()
                                    .lock(List.of(LEFT), RowLock.KEY_SHARE, WaitPolicy.WAIT);
                            commitWithOwnRow(transaction);
                            return;
                        }
                        if (kind <= 4) {
                            int seen =
                                    decode(
                                            transaction
                                                    .statement()
                                                    .lockNewest(LEFT, RowLock.NO_KEY_UPDATE));
                            reads.add(
                                    new Read(
                                            "row lock",
                                            commitWithOwnRow(transaction),
                                            rowsFor(seen)));
                            return;
                        }
                        int value = increment(transaction, LEFT);
                        transaction
                                .statement()
                                .writeWithRow(ENTRY, value % 2 == 1 ? encode(value) : null, LEFT);
                        transaction.beginStatement();
                        increment(transaction, RIGHT);
                        history.put(transaction.commit(Timestamp.MAX), value);
                    });
        }

        private int increment(Transaction transaction, ByteSlice row) {
            int value = decode(transaction.statement().lockNewest(row, RowLock.NO_KEY_UPDATE)) + 1;
            transaction.statement().put(row, encode(value));
            transaction.statement().checkWrites();
            return value;
        }

        private Timestamp commitWithOwnRow(Transaction transaction) {
            transaction
                    .statement()
                    .put(
                            random.chance(0.5)
                                    ? key(0, "own" + ownRows++)
                                    : key(1, "x" + ownRows++),
                            ByteSlice.utf8("own"));
            transaction.statement().checkWrites();
            return transaction.commit(Timestamp.MAX);
        }

        /// Runs a transaction that may fail to serialize.
        private void attempt(Transaction transaction, Runnable work) {
            try {
                work.run();
            } catch (QuorateException error) {
                assertThat(error.sqlState()).as(error.message()).isEqualTo("40001");
                transaction.rollback();
            }
        }

        private void get() {
            read(
                    "get",
                    cluster.begin(ProtocolWorld.SNAPSHOT, _ -> {}),
                    statement -> {
                        Map<ByteSlice, Integer> rows = new TreeMap<>();
                        statement.get(KEYS).forEach((key, value) -> rows.put(key, decode(value)));
                        return rows;
                    });
        }

        private void scan() {
            read("scan", cluster.begin(ProtocolWorld.SNAPSHOT, _ -> {}), this::scanned);
        }

        private void readOnFollower() {
            Promise<Boolean> done = new Promise<>();
            cluster.stores
                    .node(FOLLOWER_OF_BOTH)
                    .env()
                    .tasks()
                    .start(
                            "reader",
                            () -> {
                                TransactionManager.Stale stale =
                                        onFollower.beginStale(Long.MAX_VALUE);
                                if (stale != null) {
                                    stale.transaction().beginStatement();
                                    read("stale read", stale.transaction(), this::scanned);
                                }
                                done.complete(true);
                            });
            done.await();
        }

        private void read(
                String kind,
                Transaction snapshot,
                Function<TxnStatement, Map<ByteSlice, Integer>> rows) {
            reads.add(
                    new Read(
                            kind,
                            snapshot.statement().readTimestamp(),
                            rows.apply(snapshot.statement())));
            snapshot.rollback();
        }

        private Map<ByteSlice, Integer> scanned(TxnStatement statement) {
            Map<ByteSlice, Integer> rows = new TreeMap<>();
            for (KeyValue row :
                    RowCursors.take(statement.scan(RANGE, random.chance(0.5), 10), 10)) {
                rows.put(row.key(), decode(row.value()));
            }
            return rows;
        }

        private void export() {
            Timestamp at = cluster.stores.oracle().next();
            Map<ByteSlice, Integer> rows = new TreeMap<>();
            VersionQuery query = new VersionQuery(RANGE, at, at, true, 1 << 20);
            while (query != null) {
                VersionQuery.Result result = cluster.transactions.export(query);
                for (VersionPage.Cursor row = result.page().cursor(); row.next(); ) {
                    rows.put(row.key(), decode(row.value()));
                }
                query = result.rest();
            }
            reads.add(new Read("backup", at, rows));
        }

        /// A transaction that passes its validation has read the state at its commit.
        private void validate() {
            Transaction transaction = cluster.begin(ProtocolWorld.SERIALIZABLE, _ -> {});
            attempt(
                    transaction,
                    () -> {
                        Map<ByteSlice, Integer> rows = scanned(transaction.statement());
                        reads.add(new Read("validation", commitWithOwnRow(transaction), rows));
                    });
        }

        private void readNewest() {
            int acknowledged = history.lastEntry().getValue();
            long beganNanos = cluster.env.clock().nanos();
            Transaction transaction = Counters.begin(cluster);
            // The first statement would take the start for its snapshot.
            transaction.beginStatement();

            assertThat(transaction.beginStatement().chooseNewest(LEFT, null) || isDisturbed)
                    .as("it needs no snapshot")
                    .isTrue();
            assertThat(decode(transaction.statement().get(LEFT)))
                    .as("the newest value of the history")
                    .isGreaterThanOrEqualTo(acknowledged);
            transaction.rollback();
            if (!isDisturbed) {
                assertThat(cluster.env.clock().nanos() - beganNanos)
                        .as("two rounds, and the calls")
                        .isLessThan((2 * ROUND_MILLIS + 5) * MILLI);
            }
        }

        /// Pads some values, so that they are stored beside their locks.
        private ByteSlice encode(int value) {
            return ByteSlice.utf8(
                    value + " ".repeat(List.of(0, 0, 400, 12_000).get(random.nextInt(4))));
        }

        private static int decode(@Nullable ByteSlice value) {
            return value == null ? -1 : Integer.parseInt(value.toUtf8().trim());
        }
    }
}
