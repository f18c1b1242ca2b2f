package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.OneLeader.FOLLOWER;
import static io.quorate.txn.protocol.OneLeader.LEADER;
import static io.quorate.txn.protocol.OneLeader.key;
import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.trace.TraceLevel;
import io.quorate.common.trace.Wait;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimMachine;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole commits that follow each other on a key before the first is durable. All times are simulated.
class QueuedCommitsTest {
    private static final ByteSlice LEFT = key(0, "warm");
    private static final ByteSlice RIGHT = key(1, "warm");
    private static final ByteSlice OTHER = key(0, "other");
    private static final long ROUND_MILLIS = 40;
    private static final String QUEUED = "quorate_region_queued_commits_total";

    @Test
    void commitsOverSeveralRegionsShareRounds() {
        play(cluster -> {
            long beganNanos = cluster.world.nowNanos();
            together(cluster, 16, each -> Counters.increment(each, LEFT, RIGHT));

            assertThat(cluster.world.nowNanos() - beganNanos).isLessThan(2 * ROUND_MILLIS * MILLI);
            assertThat(cluster.read("warm")).startsWith("16", "16");
            cluster.sleep(600);
            assertThat(cluster.storedLocks(LEADER)).isEmpty();
        });
    }

    @Test
    void aCommitInOneRegionQueuesAsAnAsyncOne() {
        play(cluster -> {
            Promise<String> first = appendBoth(cluster, new Cancellation());
            long beganNanos = cluster.world.nowNanos();
            together(cluster, 1, each -> Counters.increment(each, LEFT));

            assertThat(cluster.world.nowNanos() - beganNanos)
                    .isLessThan(ROUND_MILLIS * 3 / 2 * MILLI);
            assertThat(cluster.metric(LEADER, QUEUED)).isEqualTo(1);
            assertThat(first.await()).isEqualTo(Counters.COMMITTED);
            assertThat(cluster.read("warm")).startsWith("2", "1");
        });
    }

    @Test
    void aQueueHasAtMost64Locks() {
        play(cluster -> {
            together(cluster, 80, each -> Counters.increment(each, LEFT, RIGHT));

            assertThat(
                            storedQueues(cluster)
                                    .mapToInt(locks -> LockRecord.decodeAll(locks).size())
                                    .max())
                    .hasValue(64);
            assertThat(cluster.read("warm")).startsWith("80", "80");
        });
    }

    /// The primary's lock lists the long key.
    @Test
    void noLockJoinsAQueueOf16KiB() {
        ByteSlice longKey = key(1, "k".repeat(900));
        play(cluster -> {
            together(
                    cluster,
                    40,
                    each -> {
                        Counters.increment(each, LEFT);
                        each.statement()
                                .put(
                                        longKey.concat(
                                                ByteSlice.utf8("" + cluster.world.nowNanos())),
                                        LEFT);
                    });

            assertThat(storedQueues(cluster).mapToInt(ByteSlice::length).max().orElseThrow())
                    .isBetween(15 << 10, 17 << 10);
            assertThat(cluster.read("warm")).startsWith("40");
        });
    }

    @Test
    void aLockThatAcceptsNoPendingVersionKeepsItsTurn() {
        play(cluster -> {
            Promise<String> first = appendBoth(cluster, new Cancellation());
            Promise<String> careful = cluster.start(() -> cluster.lockNewest(LEFT));
            cluster.sleep(2);
            Promise<Integer> later =
                    cluster.start(() -> Counters.increment(Counters.begin(cluster), LEFT));
            cluster.sleep(ROUND_MILLIS / 2);
            assertThat(careful.isDone()).isFalse();

            assertThat(careful.await()).isEqualTo("1");
            assertThat(first.await()).isEqualTo(Counters.COMMITTED);
            assertThat(later.isDone()).isFalse();
        });
    }

    @Test
    void aCancelFailsNoSuccessor() {
        play(cluster -> {
            Cancellation statement = new Cancellation();
            Promise<String> first = appendBoth(cluster, new Cancellation());
            Promise<String> second = appendBoth(cluster, statement);
            Promise<String> third = appendBoth(cluster, new Cancellation());
            statement.cancel("by the test");

            assertThat(List.of(first.await(), second.await(), third.await()))
                    .containsOnly(Counters.COMMITTED);
            assertThat(cluster.read("warm")).startsWith("3", "3");
        });
    }

    @Test
    void aSplitOrTransferFailsNoHolderBehindAQueue() {
        List<Consumer<OneLeader>> changes =
                List.of(
                        cluster -> cluster.split(key(0, "m")),
                        cluster -> cluster.moveLeader(cluster.router, 0, FOLLOWER));
        for (Consumer<OneLeader> change : changes) {
            play(cluster -> {
                appendBoth(cluster, new Cancellation());
                Transaction holder = Counters.begin(cluster);
                Counters.increment(holder, LEFT);
                change.accept(cluster);
                Promise<Integer> next =
                        cluster.start(() -> Counters.increment(Counters.begin(cluster), LEFT));
                cluster.sleep(5 * ROUND_MILLIS);

                holder.commit(Timestamp.MAX);

                assertThat(next.await()).isEqualTo(3);
            });
        }
    }

    @Test
    void anUpgradeWaitsForTheQueueWhileTheLeaderStoresItsLocks() {
        play(cluster -> {
            Transaction child = Counters.begin(cluster);
            child.beginStatement();
            child.statement().lock(List.of(LEFT), RowLock.KEY_SHARE, WaitPolicy.WAIT);
            appendBoth(cluster, new Cancellation());
            cluster.start(() -> {
                cluster.moveLeader(cluster.router, 0, FOLLOWER);
                return true;
            });
            cluster.sleep(2);

            assertThat(Counters.increment(child, LEFT)).isEqualTo(2);

            assertThat(child.hasDependencies()).isFalse();
            assertThat(Counters.commit(child)).isEqualTo(Counters.COMMITTED);
        });
    }

    @Test
    void aSuccessorFailsIfItsPredecessorLosesAnEntryInAnotherRegion() {
        playLosingTheRightLeader(cluster -> {
            Promise<String> first = appendBoth(cluster, new Cancellation());
            Transaction second = Counters.begin(cluster);
            assertThat(Counters.increment(second, LEFT)).isEqualTo(2);
            Promise<String> outcome = cluster.start(() -> Counters.commit(second));
            cluster.sleep(2 * ROUND_MILLIS);

            assertThat(cluster.metric(LEADER, QUEUED)).isEqualTo(1);
            assertThat(outcome.await()).isEqualTo("40001");
            String value = first.await().equals(Counters.COMMITTED) ? "1" : "0";
            assertThat(cluster.read("warm")).startsWith(value, value);
        });
    }

    /// The predecessor's repeated prewrite waits for a row lock of the successor, whose own wait the
    /// deadlock detector does not see. A predecessor that had locked that row would fail instead.
    @Test
    void aSuccessorThatSettlesDoesNotWaitForAPredecessorThatWaitsForIt() {
        playLosingTheRightLeader(cluster -> {
            cluster.put(1, "primary", "0");
            Transaction optimistic = cluster.writing(2, "warm", "1");
            Promise<String> first = cluster.start(() -> Counters.commit(optimistic));
            cluster.sleep(2);
            List<NodeId> candidates = cluster.followersOf(RIGHT);
            SimMachine firstGateway = cluster.world.machine(cluster.env.node());
            RegionCluster.Node gateway = cluster.stores.node(FOLLOWER);
            Env env = gateway.env();
            Promise<Boolean> isLost = new Promise<>();
            Runnable successor =
                    () -> {
                        Transaction second =
                                Counters.begin(
                                        new Transactions(
                                                env,
                                                cluster.stores.oracle(),
                                                gateway.router(),
                                                cluster.env::node,
                                                TxnFaults.NONE));
                        assertThat(Counters.increment(second, key(0, "primary"), LEFT))
                                .isEqualTo(2);
                        firstGateway.pause();
                        while (!candidates.contains(cluster.stores.leaderOf(RIGHT))) {
                            env.tasks().sleepNanos(MILLI);
                        }
                        assertThat(Counters.increment(second, RIGHT)).isEqualTo(1);
                        firstGateway.resume();
                        NodeId next = Objects.requireNonNull(cluster.stores.leaderOf(RIGHT));
                        while (cluster.metric(next, "quorate_region_lock_waits_total") == 0) {
                            env.tasks().sleepNanos(MILLI);
                        }
                        long beganNanos = cluster.world.nowNanos();

                        assertThatThrownBy(second::settle).isInstanceOf(QuorateException.class);

                        assertThat(cluster.world.nowNanos() - beganNanos).isLessThan(1_000 * MILLI);
                        second.rollback();
                        isLost.complete(second.hasLostDependency());
                    };
            env.tasks().start("successor", successor);

            assertThat(isLost.await()).isTrue();
            assertThat(first.await()).isEqualTo("40001");
            assertThat(cluster.read("warm")).startsWith("0", "0");
        });
    }

    /// The row lock is taken on the pending version, and its reply waits for a decision that never
    /// comes. The predecessor then commits after the request's timestamp.
    @Test
    void aRowLockDoesNotOutlastTheTimestampOfItsPendingVersion() {
        playLosingTheRightLeader(cluster -> {
            Promise<String> first = appendBoth(cluster, new Cancellation());
            Timestamp start = cluster.stores.oracle().next();
            Promise<RegionReply.Answer> locked =
                    cluster.start(() ->
                            cluster.ask(
                                    LEFT,
                                    header ->
                                            new RegionRequest.PessimisticLock(
                                                    header,
                                                    List.of(LEFT),
                                                    LEFT,
                                                    start,
                                                    start,
                                                    30_000,
                                                    9_000,
                                                    false,
                                                    false,
                                                    true,
                                                    RowLock.UPDATE,
                                                    null)));

            assertThat(first.await()).isEqualTo(Counters.COMMITTED);
            assertThat(locked.await().error()).isInstanceOf(KeyError.WriteConflict.class);
        });
    }

    /// The first commit only locks the row, and is rolled back. If its timestamp were the floor of the
    /// second transaction, the third, which draws no timestamp, could commit at that floor unnoticed.
    @Test
    void noUpdateIsLostBehindAPendingCommitThatOnlyLocksTheRow() {
        playLosingTheRightLeader(cluster -> {
            Transaction third = cluster.writing(1, "warm", "1");
            Transaction first = Counters.begin(cluster);
            first.beginStatement();
            first.statement().lockNewest(LEFT, RowLock.NO_KEY_UPDATE);
            Counters.increment(first, RIGHT);
            Transaction second = Counters.begin(cluster);
            Promise<Integer> granted = cluster.start(() -> Counters.increment(second, LEFT));
            cluster.sleep(2);
            Cancellation statement = new Cancellation();
            Promise<String> lost =
                    cluster.start(() -> statement.call(cluster.env, () -> Counters.commit(first)));
            cluster.sleep(2 * ROUND_MILLIS);
            statement.cancel("by the test");
            assertThat(lost.await()).isEqualTo("57014");
            assertThat(granted.await()).isEqualTo(1);

            Promise<String> outcome = cluster.start(() -> Counters.commit(third));
            cluster.sleep(5 * ROUND_MILLIS);

            assertThat(List.of(Counters.commit(second), outcome.await()))
                    .containsExactlyInAnyOrder(Counters.COMMITTED, "40001");
        });
    }

    /// The other key raises the floor beyond the pending commit. If the row lock were dropped, a third
    /// writer could commit between the two unnoticed.
    @Test
    void aGrantWaitsForTheQueueIfAnotherKeyRaisesItsFloor() {
        play(cluster -> {
            cluster.put(1, "other", "0");
            Timestamp start = cluster.stores.oracle().next();
            appendBoth(cluster, new Cancellation());
            appendOther(cluster);

            RegionReply.Locked locked = granted(lockOtherAndLeft(cluster, start));

            assertThat(locked.values()).map(Counters::valueOf).containsExactly(1, 1);
            assertThat(locked.dependencies()).map(Dependency::key).containsExactly(OTHER);
        });
    }

    /// 1. The first commit is pending, and another key has a later version.
    /// 2. The second transaction locks both keys, with that later version as its floor.
    /// 3. The first commit outlives its right leader, so it commits without a decision here.
    /// 4. The third transaction drops the row lock, and commits at the floor.
    ///
    /// The stores close a timestamp each second, which passes the floor like a read. So the last step
    /// follows the third at once.
    @Test
    void noUpdateIsLostBelowAFloorThatAnotherKeyHasRaised() {
        try (OneLeader cluster = withSeparateFollowers()) {
            cluster.run(() -> {
                cluster.put(2, "warm", "0");
                cluster.put(1, "other", "0");
                Timestamp start = cluster.stores.oracle().next();
                Promise<String> first = appendBoth(cluster, new Cancellation());
                cluster.sleep(ROUND_MILLIS * 3 / 4);
                cluster.cutLeaderOf(RIGHT);
                cluster.world
                        .network()
                        .partition(List.of(cluster.env.node()), cluster.followersOf(RIGHT));
                Transaction third = cluster.writing(1, "warm", "2");
                appendOther(cluster);
                Promise<SendResult> early = cluster.start(() -> lockOtherAndLeft(cluster, start));
                while (isLeading(cluster, RIGHT)) {
                    cluster.sleep(1);
                }
                Promise<String> outcome = cluster.start(() -> Counters.commit(third));
                cluster.sleep(2);
                cluster.world.network().heal();
                assertThat(List.of(first.await(), outcome.await()))
                        .containsOnly(Counters.COMMITTED);

                RegionReply.Locked locked =
                        granted(
                                early.await() instanceof SendResult.Answered answered
                                                && answered.answer().error() == null
                                        ? answered
                                        : lockOtherAndLeft(cluster, start));

                assertThat(incrementLeft(cluster, start, locked).error()).isNull();
                assertThat(cluster.read("warm")).startsWith("3", "1");
            });
        }
    }

    private static boolean isLeading(OneLeader cluster, ByteSlice key) {
        return LEADER.equals(
                cluster.stores
                        .node(LEADER)
                        .store()
                        .locate(KeyRange.prefix(key))
                        .getFirst()
                        .leader());
    }

    /// Increments the other key at a later timestamp, and returns when that commit is appended.
    private static void appendOther(OneLeader cluster) {
        Transaction later = Counters.begin(cluster);
        Counters.increment(later, OTHER);
        cluster.read("unrelated");
        cluster.start(() -> Counters.commit(later));
        cluster.sleep(2);
    }

    /// Asks for the newest versions of two keys in one request, and accepts pending ones.
    private static SendResult lockOtherAndLeft(OneLeader cluster, Timestamp start) {
        return cluster.router.call(
                OTHER,
                10_000 * MILLI,
                header ->
                        RegionCall.lock(
                                new RegionRequest.PessimisticLock(
                                        header,
                                        List.of(OTHER, LEFT),
                                        OTHER,
                                        start,
                                        start,
                                        30_000,
                                        0,
                                        false,
                                        true,
                                        true,
                                        RowLock.NO_KEY_UPDATE,
                                        null),
                                false,
                                false,
                                true));
    }

    private static RegionReply.Locked granted(SendResult result) {
        RegionReply.Locked locked = (RegionReply.Locked) ((SendResult.Answered) result).answer();
        assertThat(locked.error()).isNull();
        return locked;
    }

    /// Commits the sum of one and the value that [#lockOtherAndLeft] has returned for the left key.
    private static RegionReply.Answer incrementLeft(
            OneLeader cluster, Timestamp start, RegionReply.Locked locked) {
        ByteSlice sum = ByteSlice.utf8("" + (Counters.valueOf(locked.values().getLast()) + 1));
        Timestamp floor = locked.forUpdate();
        RowLock mode = RowLock.NO_KEY_UPDATE;
        List<Mutation> mutations =
                List.of(
                        new Mutation(
                                LockKind.LOCK, OTHER, ByteSlice.EMPTY, false, true, floor, mode),
                        new Mutation(LockKind.PUT, LEFT, sum, false, true, floor, mode));
        Timestamp fresh = cluster.stores.oracle().next();
        SendResult result =
                cluster.router.call(
                        OTHER,
                        10_000 * MILLI,
                        header ->
                                RegionCall.prewrite(
                                        new RegionRequest.Prewrite(
                                                header,
                                                mutations,
                                                OTHER,
                                                start,
                                                fresh,
                                                30_000,
                                                true,
                                                Timestamp.MAX,
                                                CommitProtocol.TWO_PHASE,
                                                List.of(),
                                                0),
                                        false,
                                        null,
                                        Objects.requireNonNullElse(
                                                locked.dependencies(), List.of())));
        return ((SendResult.Answered) result).answer();
    }

    /// Each holder has committed by the time that its status is known, and the next has the row.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nowaitGivesUpOnARowThatStaysHot(boolean hasSeveralRegions) {
        ByteSlice[] rows =
                hasSeveralRegions ? new ByteSlice[] {LEFT, RIGHT} : new ByteSlice[] {LEFT};
        play(cluster -> {
            Promise<Boolean> stop = new Promise<>();
            for (int i = 0; i < 8; i++) {
                cluster.start(() -> {
                    while (!stop.isDone()) {
                        Transaction writer = Counters.begin(cluster);
                        Counters.increment(writer, rows);
                        cluster.sleep(ROUND_MILLIS / 4);
                        Counters.commit(writer);
                    }
                    return true;
                });
            }
            cluster.sleep(2 * ROUND_MILLIS);
            Promise<Throwable> error =
                    cluster.start(() ->
                            catchThrowable(() ->
                                    Counters.begin(cluster)
                                            .beginStatement()
                                            .lock(
                                                    List.of(LEFT),
                                                    RowLock.UPDATE,
                                                    WaitPolicy.NOWAIT)));

            Throwable refusal = error.await(cluster.env, 10 * ROUND_MILLIS * MILLI);
            stop.complete(true);

            assertThat(refusal)
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            each -> assertThat(each.sqlState()).isEqualTo("55P03"));
        });
    }

    /// The entry of the left region is applied, and the decision waits for the right one.
    @Test
    void theWaitForADecisionIsTracedAsARowWait() {
        try (OneLeader cluster = withSeparateFollowers()) {
            cluster.run(() -> {
                cluster.put(2, "warm", "0");
                for (NodeId follower : cluster.followersOf(RIGHT)) {
                    cluster.world
                            .network()
                            .delay(LEADER, follower, Duration.ofMillis(2 * ROUND_MILLIS));
                }
                appendBoth(cluster, new Cancellation());
                cluster.sleep(2 * ROUND_MILLIS);
                Trace trace = new Trace(TraceLevel.BREAKDOWN);

                assertThat(trace.call(() -> cluster.lockNewest(LEFT))).isEqualTo("1");

                assertThat(trace.takeWaits())
                        .singleElement()
                        .satisfies(wait -> {
                            assertThat(wait.kind()).isEqualTo(Wait.Kind.ROW);
                            assertThat(wait.key()).isEqualTo(LEFT);
                            assertThat(wait.nanos()).isGreaterThan(ROUND_MILLIS * MILLI);
                        });
            });
        }
    }

    @Test
    void aTransactionGathersAtMost64Dependencies() {
        ByteSlice[] rows =
                IntStream.range(0, 65).mapToObj(i -> key(0, "row" + i)).toArray(ByteSlice[]::new);
        play(cluster -> {
            cluster.locking(List.of(rows), "0").commit(Timestamp.MAX);
            cluster.delayReplication(Duration.ofMillis(10 * ROUND_MILLIS));
            Transaction first = cluster.locking(List.of(rows), "1");
            Promise<String> outcome = cluster.start(() -> Counters.commit(first));
            cluster.sleep(2);
            Transaction second = Counters.begin(cluster);

            Counters.increment(second, Arrays.copyOf(rows, 64));
            assertThat(outcome.isDone()).isFalse();
            assertThat(Counters.increment(second, rows[64])).isEqualTo(2);

            assertThat(cluster.metric(LEADER, "quorate_region_pending_grants_total")).isEqualTo(64);
            assertThat(Counters.commit(second)).isEqualTo(Counters.COMMITTED);
            assertThat(cluster.read("row0")).startsWith("2");
        });
    }

    @Test
    void aCommitThatOneRegionRefusesReleasesNothing() {
        play(cluster -> assertThat(isGrantedBehindARefusedCommit(cluster)).isFalse());
    }

    @Test
    void aReleaseBeforeTheLastAppendGrantsAVersionThatIsNotThere() {
        play(cluster -> {
            cluster.disabledInRegions.add(RegionFaults.Rule.RELEASE_WAITS_FOR_ALL_APPENDS);
            assertThat(isGrantedBehindARefusedCommit(cluster)).isTrue();
        });
    }

    /// Another transaction holds the key that the commit writes in its second region.
    private static boolean isGrantedBehindARefusedCommit(OneLeader cluster) {
        cluster.locking(List.of(RIGHT), "7");
        Transaction first = cluster.writing(2, "warm", "1");
        cluster.start(() -> Counters.commit(first));
        cluster.sleep(2);
        Promise<Integer> second =
                cluster.start(() -> Counters.increment(Counters.begin(cluster), LEFT));
        cluster.sleep(5 * ROUND_MILLIS);
        return second.isDone();
    }

    private static void play(Consumer<OneLeader> scenario) {
        try (OneLeader cluster = new OneLeader(1, 1, 1, false, 2)) {
            cluster.delayReplication(Duration.ofMillis(ROUND_MILLIS));
            cluster.run(() -> scenario.accept(cluster));
        }
    }

    /// The right key's region commits nothing until it has another leader. The left one keeps its own.
    private static void playLosingTheRightLeader(Consumer<OneLeader> scenario) {
        try (OneLeader cluster = withSeparateFollowers()) {
            cluster.run(() -> {
                cluster.put(2, "warm", "0");
                cluster.cutLeaderOf(RIGHT);
                scenario.accept(cluster);
            });
            assertThat(cluster.stores.leaderOf(LEFT)).isEqualTo(LEADER);
        }
    }

    /// Returns a cluster whose right region can lose its leader alone.
    private static OneLeader withSeparateFollowers() {
        OneLeader cluster = new OneLeader(1, 1, 1, true, 2);
        cluster.replaceFollower(1, FOLLOWER);
        cluster.delayReplication(Duration.ofMillis(ROUND_MILLIS));
        return cluster;
    }

    /// Increments both keys, and returns when that commit is appended.
    private static Promise<String> appendBoth(OneLeader cluster, Cancellation statement) {
        Transaction transaction = Counters.begin(cluster);
        Counters.increment(transaction, LEFT, RIGHT);
        Promise<String> outcome =
                cluster.start(
                        () -> statement.call(cluster.env, () -> Counters.commit(transaction)));
        cluster.sleep(2);
        return outcome;
    }

    private static void together(OneLeader cluster, int clients, Consumer<Transaction> work) {
        List<Promise<String>> outcomes = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            outcomes.add(
                    cluster.start(() -> {
                        Transaction transaction = Counters.begin(cluster);
                        work.accept(transaction);
                        return Counters.commit(transaction);
                    }));
        }
        assertThat(outcomes).map(Promise::await).containsOnly(Counters.COMMITTED);
    }

    /// The encoded locks of the first key, each time that the leader has stored them.
    private static Stream<ByteSlice> storedQueues(OneLeader cluster) {
        return cluster.writesOf(LEADER).stream()
                .flatMap(written -> written.batch().writes().stream())
                .filter(write -> write.family() == Family.LOCK && write.key().equals(LEFT))
                .map(write -> write.value())
                .filter(Objects::nonNull);
    }
}
