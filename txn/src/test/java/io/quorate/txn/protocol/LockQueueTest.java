package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.key;
import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.internal.TransactionManager.Outcome;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Resolves queues of locks as a new leader finds them: stored, undecided, and without a gateway.
/// Their locks never expire here, so a test hangs if it has to wait for that.
class LockQueueTest {
    private static final long TTL_MILLIS = 3_600_000;
    private static final String ROW = "hot";

    private final OneLeader cluster = new OneLeader(1, 1, 1, true, 3);
    private final LockResolver resolver =
            new LockResolver(new RegionCalls(cluster.env, cluster.router), cluster.stores.oracle());
    private final Map<ByteSlice, List<LockRecord>> queues = new TreeMap<>();

    /// @param regions in which it writes the row; the first has its primary
    private record Txn(Timestamp start, Timestamp commit, String value, List<Integer> regions) {
        ByteSlice primary() {
            return key(regions.getFirst(), ROW);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aReaderCommitsEveryTransactionOfAChainOverSeveralKeys() {
        cluster.run(() -> {
            prewrite(begin("1", 0, 1));
            prewrite(begin("2", 1, 2));
            prewrite(begin("3", 2, 0));
            prewrite(begin("4", 0));
            store();

            assertThat(read()).containsExactly("4", "2", "3");
        });
    }

    @Test
    void aLostPrewriteRollsBackAllThatDependOnItAtOnce() {
        cluster.run(() -> {
            prewrite(begin("1", 0));
            prewrite(begin("2", 0, 1), 0);
            prewrite(begin("3", 1, 0));
            Txn last = begin("4", 2, 1);
            prewrite(last);
            store();
            long beganNanos = cluster.env.clock().nanos();

            assertThat(resolver.outcome(last.primary(), last.start(), () -> true))
                    .isEqualTo(Outcome.ABORTED);
            assertThat(read()).containsExactly("1", "-", "-");
            assertThat(cluster.env.clock().nanos() - beganNanos).isLessThan(1_000 * MILLI);
        });
    }

    @Test
    void aPrewriteThatWasRepeatedLaterCommitsWithoutItsQueue() {
        cluster.run(() -> {
            Txn first = begin("1", 0, 1);
            prewrite(first, 0);
            prewrite(begin("2", 0, 2));
            prewrite(new Txn(first.start(), computedCommit(), "1", first.regions()), 1);
            store();

            assertThat(read()).containsExactly("1", "1", "-");
        });
    }

    @Test
    void aForcedDecisionCommitsAQueuedTransactionAndSparesItsSuccessor() {
        cluster.run(() -> {
            prewrite(begin("1", 0, 1));
            Txn cancelled = begin("2", 2, 0);
            prewrite(cancelled);
            prewrite(begin("3", 0));
            store();

            assertThat(resolver.forceOutcome(cancelled.primary(), cancelled.start()))
                    .isEqualTo(Outcome.COMMITTED);
            assertThat(read()).containsExactly("3", "1", "2");
        });
    }

    @Test
    void aWriterThatKnowsOfTheLastCommitResolvesThoseAheadOfIt() {
        cluster.run(() -> {
            Txn last = longestQueue();
            ByteSlice hot = key(0, ROW);

            assertThat(resolver.resolveForWrite(lastLock(hot).info(hot), List.of(hot)))
                    .isEqualTo(new Resolution.Cleared());
            assertThat(cluster.storedLocks(LEADER)).doesNotContain(hot);
            assertThat(cluster.lockNewest(hot)).isEqualTo(last.value());
        });
    }

    @Test
    void garbageCollectionResolvesAQueuedLockWithThoseAheadOfIt() {
        cluster.run(() -> {
            Txn last = longestQueue();
            ByteSlice hot = key(0, ROW);

            assertThat(resolver.resolveInRegion(lastLock(hot).info(hot)))
                    .isEqualTo(new Resolution.Cleared());
            assertThat(cluster.storedLocks(LEADER)).doesNotContain(hot);
            assertThat(read()).containsExactly(last.value(), last.value(), "-");
        });
    }

    @Test
    void noticesInAnyOrderCommitAQueue() {
        cluster.run(() -> {
            List<Txn> all = List.of(begin("1", 0, 1), begin("2", 0, 1), begin("3", 0, 1));
            all.forEach(this::prewrite);
            store();

            for (Txn txn : all.reversed()) {
                cluster.router.sendCommitNotices(
                        txn.start(), txn.commit(), List.copyOf(queues.keySet()));
            }
            cluster.sleep(1_000);

            assertThat(cluster.storedLocks(LEADER)).isEmpty();
            assertThat(read()).containsExactly("3", "3", "-");
        });
    }

    @Test
    void aQueueMovesWithItsKeyInASplitAndAChangeOfLeader() {
        cluster.run(() -> {
            prewrite(begin("1", 0, 1));
            prewrite(begin("2", 1, 0));
            store();

            cluster.split(key(0, "h"));
            cluster.moveLeader(cluster.router, 1, OneLeader.FOLLOWER);

            assertThat(read()).containsExactly("2", "2", "-");
        });
    }

    /// Stores 64 transactions on two keys, and returns the last. The resolver knows that it is committed.
    private Txn longestQueue() {
        List<Txn> all = new ArrayList<>();
        while (all.size() < 64) {
            all.add(begin("value " + all.size(), 1, 0));
        }
        all.forEach(this::prewrite);
        store();
        resolver.committed(all.getLast().start(), all.getLast().commit());
        return all.getLast();
    }

    private Txn begin(String value, Integer... regions) {
        return new Txn(cluster.stores.oracle().next(), computedCommit(), value, List.of(regions));
    }

    private Timestamp computedCommit() {
        return new Timestamp(cluster.stores.oracle().next().value() + 1);
    }

    private void prewrite(Txn txn) {
        txn.regions().forEach(region -> prewrite(txn, region));
    }

    /// Adds a lock to the queue of one key.
    private void prewrite(Txn txn, int region) {
        ByteSlice key = key(region, ROW);
        List<LockRecord> queue = queues.computeIfAbsent(key, _ -> new ArrayList<>());
        List<ByteSlice> secondaries =
                txn.regions().stream().skip(1).sorted().map(other -> key(other, ROW)).toList();
        queue.add(
                new LockRecord(
                        LockKind.PUT,
                        txn.start(),
                        txn.primary(),
                        TTL_MILLIS,
                        txn.start(),
                        txn.commit(),
                        ByteSlice.utf8(txn.value()),
                        RowLock.NO_KEY_UPDATE,
                        CommitProtocol.ASYNC,
                        key.equals(txn.primary()) ? secondaries : List.of(),
                        false,
                        queue.isEmpty() ? null : queue.getLast().minCommit()));
    }

    private LockRecord lastLock(ByteSlice key) {
        return queues.getOrDefault(key, List.of()).getLast();
    }

    /// Writes the queues to all replicas. No cache has their keys yet.
    private void store() {
        EngineBatch batch = new EngineBatch();
        queues.forEach((key, locks) -> batch.put(Family.LOCK, key, LockRecord.encode(locks)));
        cluster.stores.running().forEach(node -> node.engine().write(batch));
    }

    private List<String> read() {
        return cluster.read(ROW).subList(0, 3);
    }
}
