package io.quorate.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.model.ModelRegions.Fate;
import io.quorate.txn.model.ModelRegions.Faults;
import io.quorate.txn.model.TxnWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A reader meets the locks of a commit that is under way: some request of it takes a second.
class LockResolutionTest {
    private static final List<String> KEYS = List.of("a1", "m1", "t1");
    private static final Map<String, String> BEFORE = Map.of("a1", "0", "m1", "0", "t1", "0");
    private static final Map<String, String> AFTER = Map.of("a1", "1", "m1", "1", "t1", "1");
    private static final ByteSlice PRIMARY = TxnWorld.key("a1");

    @Test
    void aTransactionWhosePrimaryIsNotPrewrittenYetIsLeftAlone() {
        assertCommitsBesideAReader(request ->
                request instanceof RegionRequest.Prewrite prewrite
                        && prewrite.mutations().getFirst().key().equals(PRIMARY));
    }

    @Test
    void aTransactionThatIsPushedCommitsAfterTheReader() {
        assertCommitsBesideAReader(request ->
                request instanceof RegionRequest.Commit commit && commit.keys().contains(PRIMARY));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void concurrentReadersShareTheirPushes(int readers) {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            start(cluster, 3, BEFORE, _ -> false);
            Promise<Boolean> committed =
                    start(
                            cluster,
                            4,
                            AFTER,
                            request ->
                                    request instanceof RegionRequest.Commit commit
                                            && commit.keys().contains(PRIMARY));
            AtomicInteger pushes = new AtomicInteger();
            cluster.start(
                    2,
                    env ->
                            request -> {
                                if (request instanceof RegionRequest.CheckTxnStatus) {
                                    pushes.incrementAndGet();
                                    env.tasks().sleepNanos(20_000_000);
                                }
                                return Fate.ANSWERED;
                            },
                    TxnFaults.NONE);
            List<Transaction> snapshots = new ArrayList<>();
            for (int i = 0; i < readers; i++) {
                cluster.env(2)
                        .tasks()
                        .start(
                                "read",
                                () -> {
                                    Transaction reader =
                                            cluster.node(2).begin(TxnWorld.REPEATABLE_READ);
                                    reader.beginStatement();
                                    assertThat(reader.statement().get(TxnWorld.key("m1")))
                                            .isEqualTo(TxnWorld.key("0"));
                                    snapshots.add(reader);
                                });
            }
            cluster.world().runFor(Duration.ofSeconds(5));

            assertThat(snapshots).hasSize(readers);
            assertThat(pushes).hasValueLessThanOrEqualTo(2);
            assertThat(committed.peek()).isTrue();
            for (Transaction reader : snapshots) {
                assertThat(cluster.on(2, () -> reader.statement().get(PRIMARY)))
                        .as("committed after the snapshot")
                        .isEqualTo(TxnWorld.key("0"));
            }
        }
    }

    @Test
    void aReaderResolvesWhatACommittedTransactionLeft() {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            Promise<Boolean> late = start(cluster, 3, BEFORE, _ -> false);
            assertThat(late.isDone()).isTrue();
            Promise<Boolean> committed =
                    start(
                            cluster,
                            4,
                            AFTER,
                            request ->
                                    request instanceof RegionRequest.Commit commit
                                            && !commit.keys().contains(PRIMARY));
            assertThat(committed.isDone()).isTrue();
            assertThat(cluster.read(2, KEYS)).isEqualTo(AFTER);
            assertThat(cluster.store().locks()).isEmpty();
        }
    }

    @Test
    void aReaderResolvesAllLocksOfATransactionTogether() {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            Map<String, String> rows = manyRows();
            Promise<Boolean> committed =
                    start(
                            cluster,
                            4,
                            rows,
                            request ->
                                    request instanceof RegionRequest.Commit commit
                                            && !commit.keys().contains(PRIMARY));
            assertThat(committed.isDone()).isTrue();
            assertThat(cluster.store().locks()).hasSize(70);
            AtomicInteger resolutions = countResolutions(cluster, 0);
            assertThat(cluster.read(2, List.copyOf(rows.keySet()))).isEqualTo(rows);
            assertThat(cluster.store().locks()).isEmpty();
            assertThat(resolutions).hasValue(2);
        }
    }

    @Test
    void aReaderDoesNotWaitForTheLocksOfADeadTransaction() {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            Map<String, String> rows = manyRows();
            Promise<Boolean> committed =
                    start(
                            cluster,
                            4,
                            rows,
                            request ->
                                    request instanceof RegionRequest.Commit commit
                                            && commit.keys().contains(PRIMARY));
            assertThat(committed.isDone()).isFalse();
            cluster.kill(4);
            cluster.world().runFor(Duration.ofSeconds(60));
            assertThat(cluster.store().locks()).hasSize(71);
            AtomicInteger resolutions = countResolutions(cluster, 1_000);
            long began = cluster.env(2).clock().nanos();
            assertThat(cluster.read(2, List.copyOf(rows.keySet()))).isEmpty();
            assertThat(cluster.env(2).clock().nanos() - began).isLessThan(500_000_000);
            cluster.world().runFor(Duration.ofSeconds(5));
            assertThat(cluster.store().locks()).isEmpty();
            assertThat(resolutions).hasValueLessThan(5);
        }
    }

    @Test
    void aWriterResolvesOnlyWhatIsInHisWay() {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            Promise<Boolean> committed =
                    start(
                            cluster,
                            4,
                            manyRows(),
                            request ->
                                    request instanceof RegionRequest.Commit commit
                                            && !commit.keys().contains(PRIMARY));
            assertThat(committed.isDone()).isTrue();
            assertThat(cluster.store().locks()).hasSize(70);
            Map<String, String> rows = Map.of("m20", "2", "m22", "2", "m99", "2");
            assertThat(start(cluster, 2, rows, _ -> false).isDone()).isTrue();
            assertThat(cluster.store().locks()).hasSize(70 - 2);
        }
    }

    /// Its first locks name another primary than the one that it commits by, for it never heard that it got them.
    @Test
    void locksOfAStatementThatWasGivenUpDecideNothing() {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            cluster.start(
                    4,
                    _ ->
                            request ->
                                    switch (request) {
                                        case RegionRequest.PessimisticLock lock
                                                when !lock.primary().equals(PRIMARY) ->
                                                Fate.ANSWER_LOST;
                                        case RegionRequest.Commit commit
                                                when !commit.keys().contains(PRIMARY) ->
                                                Fate.LOST;
                                        default -> Fate.ANSWERED;
                                    },
                    TxnFaults.NONE);
            cluster.on(
                    4,
                    () -> {
                        Transaction transaction = cluster.node(4).begin(TxnWorld.READ_COMMITTED);
                        List<ByteSlice> givenUp = List.of(TxnWorld.key("b1"), TxnWorld.key("c1"));
                        assertThatThrownBy(() ->
                                        transaction
                                                .statement()
                                                .lock(givenUp, RowLock.UPDATE, WaitPolicy.WAIT))
                                .hasMessageContaining("does not answer");
                        transaction
                                .statement()
                                .lock(
                                        KEYS.stream().map(TxnWorld::key).toList(),
                                        RowLock.UPDATE,
                                        WaitPolicy.WAIT);
                        KEYS.forEach(key ->
                                transaction.statement().put(TxnWorld.key(key), TxnWorld.key("1")));
                        return transaction.commit(Timestamp.MAX);
                    });
            cluster.world().runFor(Duration.ofSeconds(5));

            cluster.put(2, Map.of("b1", "2"));
            cluster.put(2, Map.of("c1", "2"));

            assertThat(cluster.read(2, KEYS)).isEqualTo(AFTER);
        }
    }

    @Test
    void theRowLocksOfADeadTransactionGoTogether() {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            List<ByteSlice> keys = manyRows().keySet().stream().map(TxnWorld::key).toList();
            cluster.on(
                    4,
                    () ->
                            cluster.node(4)
                                    .begin(TxnWorld.READ_COMMITTED)
                                    .statement()
                                    .lock(keys, RowLock.UPDATE, WaitPolicy.WAIT));
            cluster.kill(4);
            cluster.world().runFor(Duration.ofSeconds(60));

            cluster.put(2, Map.of("m10", "2", "m70", "2"));

            assertThat(cluster.store().locks()).hasSize(9);
        }
    }

    private static Map<String, String> manyRows() {
        Map<String, String> rows = new TreeMap<>(Map.of("a1", "1"));
        for (int i = 10; i < 80; i++) {
            rows.put("m" + i, "1");
        }
        return rows;
    }

    /// Starts the reader's node, whose requests to resolve a whole range take so long.
    private static AtomicInteger countResolutions(TxnWorld cluster, long rangeMillis) {
        AtomicInteger resolutions = new AtomicInteger();
        cluster.start(
                2,
                env ->
                        request -> {
                            if (request instanceof RegionRequest.ResolveRange) {
                                env.tasks().sleepNanos(rangeMillis * 1_000_000 + 1);
                                resolutions.incrementAndGet();
                            } else if (request instanceof RegionRequest.ResolveLock) {
                                resolutions.incrementAndGet();
                            }
                            return Fate.ANSWERED;
                        },
                TxnFaults.NONE);
        return resolutions;
    }

    private static void assertCommitsBesideAReader(Predicate<RegionRequest> slow) {
        try (TxnWorld cluster = new TxnWorld(1, List.of("m", "t"))) {
            assertThat(start(cluster, 3, BEFORE, _ -> false).isDone()).isTrue();
            Promise<Boolean> committed = start(cluster, 4, AFTER, slow);
            assertThat(committed.isDone()).as("is still under way").isFalse();

            assertThat(cluster.read(2, KEYS)).isEqualTo(BEFORE);
            cluster.world().runFor(Duration.ofSeconds(5));
            assertThat(committed.peek()).as("the reader did no harm").isTrue();
            assertThat(cluster.read(2, KEYS)).isEqualTo(AFTER);
        }
    }

    /// Commits on a node of its own, whose `slow` requests take a second, and gives it 200 ms.
    private static Promise<Boolean> start(
            TxnWorld cluster, int node, Map<String, String> rows, Predicate<RegionRequest> slow) {
        Promise<Boolean> committed = new Promise<>();
        cluster.start(
                node,
                env ->
                        (Faults)
                                request -> {
                                    if (slow.test(request)) {
                                        env.tasks().sleepNanos(1_000_000_000);
                                    }
                                    return Fate.ANSWERED;
                                },
                TxnFaults.NONE);
        cluster.env(node)
                .tasks()
                .start(
                        "commit",
                        () -> {
                            Transaction transaction =
                                    cluster.node(node).begin(TxnWorld.SERIALIZABLE);
                            transaction.beginStatement();
                            transaction.statement().get(TxnWorld.key("z"));
                            rows.forEach((key, value) ->
                                    transaction
                                            .statement()
                                            .put(TxnWorld.key(key), TxnWorld.key(value)));
                            transaction.commit(Timestamp.MAX);
                            committed.complete(true);
                        });
        cluster.world().runFor(Duration.ofMillis(200));
        return committed;
    }
}
