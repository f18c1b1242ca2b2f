package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.FOLLOWER;
import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.REGIONS;
import static io.quorate.txn.protocol.OneLeader.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Decisions that are not logged yet, when notices, leaders and entries are lost.
class NoticeFaultsTest {
    private static final ByteSlice HOT = key(1, "warm");

    private final OneLeader cluster = new OneLeader(1, 1, 1, true);

    @BeforeEach
    void sendNotices() {
        cluster.world.decline(Shortcut.WHOLE_COMMIT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void anIdleStoreLogsAllItsDecisionsInOneWriteWithinHalfASecond() {
        cluster.run(() -> {
            commit("1");
            cluster.writes.clear();
            cluster.sleep(200);
            assertThat(cluster.storedLocks(LEADER)).hasSize(REGIONS);
            cluster.sleep(330);
        });

        assertThat(cluster.writesOf(LEADER)).hasSize(1);
        assertThat(cluster.storedLocks(FOLLOWER)).isEmpty();
    }

    @Test
    void readersAndWritersResolveTheLocksOfALostNotice() {
        cluster.world.network().loseMessages(message -> message instanceof CommitNotice);
        cluster.run(() -> {
            commit("1");
            commit("2");
            // A reader resolves the first lock that it meets, and reads through the others.
            for (int region = 0; region < REGIONS; region++) {
                assertThat(cluster.read("warm")).containsOnly("2");
                cluster.sleep(50);
            }
        });

        assertThat(cluster.storedLocks(LEADER)).isEmpty();
    }

    @Test
    void afterAFailoverAPrewriteResolvesItsPredecessorsLock() {
        Transaction successor = lockAfterACommitAndLoseTheLeader();

        cluster.run(() -> {
            successor.commit(Timestamp.MAX);
            assertThat(cluster.read("warm")).startsWith("1", "2", "1");
        });
    }

    @Test
    void aLostLockThatAnotherTransactionUsedStillFailsTheCommit() {
        Transaction successor = lockAfterACommitAndLoseTheLeader();

        cluster.run(() -> {
            cluster.world.network().loseMessages(message -> message instanceof CommitNotice);
            commit("3");
            assertThatThrownBy(() -> successor.commit(Timestamp.MAX))
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            error -> assertThat(error.sqlState()).isEqualTo("40001"));
            assertThat(cluster.read("warm")).containsOnly("3");
        });
    }

    /// The other lock looks like a predecessor's, but another region has put its commit after the lost lock.
    @Test
    void aLockThatMayBeThePredecessorsIsAConflictIfItCommitsLater() {
        cluster.run(() -> {
            Timestamp other = cluster.stores.oracle().next();
            prewrite(other, false);
            Timestamp start = cluster.stores.oracle().next();
            assertThat(prewrite(start, true)).isInstanceOf(KeyError.Locked.class);
            assertThat(prewrite(new Timestamp(other.value() - 2), true))
                    .isInstanceOf(KeyError.PessimisticLockNotFound.class);

            cluster.router.sendCommitNotices(other, new Timestamp(start.value() + 1), List.of(HOT));
            cluster.sleep(3);

            assertThat(prewrite(start, true)).isInstanceOf(KeyError.WriteConflict.class);
        });
    }

    @Test
    void splitsAndTransfersUnderLoadLeaveNoLocks() {
        cluster.delayReplication(Duration.ofMillis(10));
        cluster.run(() -> {
            Promise<Boolean> moved =
                    cluster.start(() -> {
                        for (int region = 0; region < 3; region++) {
                            cluster.split(key(region, "m"));
                            cluster.moveLeader(cluster.router, region, FOLLOWER);
                        }
                        return true;
                    });
            for (int i = 0; !moved.isDone(); i++) {
                String row = (i % 2 == 0 ? "left" : "right") + i;
                cluster.start(() -> cluster.writing(3, row, "1").commit(Timestamp.MAX));
                cluster.sleep(3);
            }
            cluster.sleep(3_000);
        });

        assertThat(cluster.storedLocks(LEADER)).isEmpty();
    }

    /// Logged twice, the record of a long value would refer to a value that the first one has moved.
    @Test
    void aWriteWaitsForTheEntryThatCarriesItsKey() {
        String value = "v".repeat(1_000);
        cluster.delayReplication(Duration.ofMillis(20));
        cluster.run(() -> {
            commit(value);
            Timestamp between = cluster.stores.oracle().next();
            cluster.start(() -> cluster.writing(REGIONS, "other", "1").commit(Timestamp.MAX));
            cluster.sleep(10);

            commit("2");

            assertThat(cluster.read("warm")).containsOnly("2");
            cluster.sleep(600);
            assertThat(cluster.transactions.readAt(between).statement().get(HOT))
                    .isEqualTo(ByteSlice.utf8(value));
        });
        cluster.stores.awaitSameEverywhere();
    }

    @Test
    void aLeaderLogsItsDecisionsBeforeItSplitsOrHandsOver() {
        cluster.run(() -> {
            commit("1");
            cluster.split(key(0, "m"));
            cluster.moveLeader(cluster.router, 1, FOLLOWER);
        });

        assertThat(cluster.storedLocks(LEADER))
                .doesNotContain(key(0, "warm"), HOT)
                .contains(key(2, "warm"));
    }

    /// The notice arrives after the split is proposed, and the entry that carries it follows the split in the log.
    @Test
    void aDecisionOutlastsAnEntryThatASplitVoids() {
        List<ByteSlice> keys = List.of(key(0, "left"), key(0, "right"), HOT);
        cluster.delayReplication(Duration.ofMillis(40));
        cluster.run(() -> {
            Transaction first =
                    cluster.begin(
                            ProtocolWorld.AUTOCOMMIT,
                            each ->
                                    keys.forEach(
                                            key -> each.statement().put(key, ByteSlice.utf8("1"))));
            cluster.start(() -> {
                cluster.sleep(30);
                cluster.split(key(0, "m"));
                return true;
            });
            first.commit(Timestamp.MAX);
            cluster.sleep(5);

            cluster.put(1, "another", "1");

            assertThat(cluster.metric(LEADER, "quorate_region_stale_entries_total")).isEqualTo(1);
            assertThat(cluster.storedLocks(LEADER)).doesNotContain(key(0, "left"));
            assertThat(cluster.read("left")).startsWith("1");
            assertThat(cluster.read("right")).startsWith("1");
        });
        cluster.stores.awaitSameEverywhere();
    }

    /// Garbage collection deletes commit records once these requests have reported the locks gone.
    @Test
    void lockScansAndResolutionsAnswerOnlyWhatTheLogHas() {
        cluster.run(() -> {
            Timestamp commit = commit("1");
            ByteSlice lock =
                    Objects.requireNonNull(
                            cluster.stores.node(LEADER).engine().get(Family.LOCK, HOT));
            Timestamp start = LockRecord.decodeAll(lock).getFirst().start();
            ByteSlice scanned = key(0, "warm");
            ByteSlice committed = key(2, "warm");

            assertThat(
                            cluster.ask(
                                    scanned,
                                    header ->
                                            new RegionRequest.ScanLocks(
                                                    header, KeyRange.prefix(scanned), commit, 10)))
                    .isEqualTo(new RegionReply.Locks(null, List.of()));
            cluster.ask(
                    HOT,
                    header -> new RegionRequest.ResolveLock(header, List.of(HOT), start, commit));
            cluster.ask(
                    committed,
                    header -> new RegionRequest.Commit(header, List.of(committed), start, commit));

            assertThat(cluster.storedLocks(LEADER))
                    .hasSize(REGIONS - 3)
                    .doesNotContain(scanned, HOT, committed);
        });
    }

    private @Nullable KeyError prewrite(Timestamp start, boolean hadLock) {
        List<Mutation> put = List.of(new Mutation(LockKind.PUT, HOT, HOT, false, hadLock, start));
        return cluster.ask(
                        HOT,
                        header ->
                                new RegionRequest.Prewrite(
                                        header,
                                        put,
                                        HOT,
                                        start,
                                        start,
                                        3_000,
                                        false,
                                        Timestamp.MAX,
                                        CommitProtocol.ASYNC,
                                        List.of(),
                                        0))
                .error();
    }

    /// Returns when the notice has arrived.
    private Timestamp commit(String value) {
        Timestamp commit = cluster.writing(REGIONS, "warm", value).commit(Timestamp.MAX);
        cluster.sleep(3);
        return commit;
    }

    private Transaction lockAfterACommitAndLoseTheLeader() {
        Transaction successor =
                cluster.world.call(
                        cluster.env,
                        () -> {
                            commit("1");
                            return cluster.locking(List.of(HOT), "2");
                        });
        cluster.stores.losePower(LEADER);
        cluster.world.runFor(Duration.ofSeconds(3));
        assertThat(cluster.storedLocks(FOLLOWER)).contains(HOT);
        return successor;
    }
}
