package io.quorate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.internal.DiskReserve;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionFaults.Rule;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.internal.CollectionSurvey;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands build on entries that are appended and not yet applied, and tell nothing that depends on
/// one. A test with the parameter `isFaulty` also shows the damage without its rule.
class RegionTailTest {
    private static final ByteSlice HOT = ByteSlice.utf8("hot");
    private static final long TTL_MILLIS = 1_000_000;

    private TailLeader leader;

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void childrenOfOneParentShareARound() {
        start();
        long beganNanos = leader.cluster.world().nowNanos();
        List<Promise<RegionReply>> commits = new ArrayList<>();
        for (int child = 0; child < 32; child++) {
            Timestamp start = leader.next();
            assertThat(valueOf(leader.begin(lock(start, RowLock.KEY_SHARE)).peek())).isEqualTo("0");
            ByteSlice key = ByteSlice.utf8("z" + child);
            commits.add(leader.begin(commit(start, share(start), put(key, "child", start))));
        }
        commits.forEach(this::awaitCommit);

        assertThat(leader.cluster.world().nowNanos() - beganNanos)
                .isLessThan(2 * TailLeader.ROUND.toNanos());
    }

    @Test
    void keySharePassesAPendingUpdateAndGetsTheDurableValue() {
        start();
        Promise<RegionReply> update = update("1");

        assertThat(valueOf(leader.begin(lock(leader.next(), RowLock.KEY_SHARE)).peek()))
                .isEqualTo("0");
        assertThat(update.isDone()).isFalse();
    }

    /// The sharer rewrites the first update's record, and is applied in a batch of its own.
    @Test
    void aSharerOfAnOlderPendingUpdateLeavesTheNewerOneInPlace() {
        start();
        Timestamp sharer = leader.next();
        Promise<RegionReply> older = update("1");
        // The sharer's commit follows this read, and so has the first update's timestamp.
        leader.begin(get(leader.now()));
        update("2");
        leader.cluster.world().runFor(TailLeader.ROUND.dividedBy(4));
        Promise<RegionReply> shared = leader.begin(commit(sharer, share(sharer)));

        assertThat(leader.await(shared)).isEqualTo(leader.await(older));
        // A request would be answered from the row cache.
        try (EngineSnapshot snapshot = leader.node.engine().snapshot();
                MvccReader stored = new MvccReader(snapshot, KeyRange.ALL)) {
            assertThat(stored.newestValue(HOT)).isEqualTo(ByteSlice.utf8("2"));
        }
    }

    @Test
    void keyShareWaitsForAPendingDeletionAndForAPendingInsert() {
        start();
        Timestamp start = leader.next();
        leader.begin(
                commit(
                        start,
                        new Mutation(LockKind.DELETE, HOT, ByteSlice.EMPTY, false, false, start)));
        Promise<RegionReply> absent = leader.begin(lock(leader.next(), RowLock.KEY_SHARE));
        assertThat(absent.isDone()).isFalse();
        assertThat(valueOf(leader.await(absent))).isNull();

        update("1");
        Promise<RegionReply> inserted = leader.begin(lock(leader.next(), RowLock.KEY_SHARE));
        assertThat(inserted.isDone()).isFalse();
        assertThat(valueOf(leader.await(inserted))).isEqualTo("1");
    }

    @Test
    void aConflictingLockAndADuplicateAreToldOnceTheCommitIsApplied() {
        start();
        ByteSlice unique = ByteSlice.utf8("unique");
        Timestamp first = leader.next();
        leader.begin(commit(first, put(HOT, "1", first), put(unique, "1", first)));
        Timestamp second = leader.next();
        Promise<RegionReply> duplicate =
                leader.begin(
                        commit(
                                second,
                                new Mutation(LockKind.PUT, unique, HOT, true, false, second)));
        Promise<RegionReply> lock = leader.begin(lock(leader.next(), RowLock.NO_KEY_UPDATE));

        assertThat(List.of(duplicate, lock)).noneMatch(Promise::isDone);
        assertThat(valueOf(leader.await(lock))).isEqualTo("1");
        assertThat(errorOf(leader.await(duplicate))).isEqualTo(new KeyError.AlreadyExists(unique));
    }

    @Test
    void skipLockedTakesAPendingCommitForALock() {
        start();
        Promise<RegionReply> update = update("1");
        RegionCall skipping =
                RegionCall.lock(lock(leader.next(), RowLock.UPDATE), true, false, false);

        assertThat(errorOf(leader.begin(skipping).peek())).isInstanceOf(KeyError.Locked.class);
        awaitCommit(update);
        assertThat(valueOf(leader.await(leader.begin(skipping)))).isEqualTo("1");
    }

    @Test
    void aReadDoesNotWaitForACommitThatOnlyLocksItsKey() {
        start();
        Timestamp start = leader.next();
        leader.begin(commit(start, share(start)));

        assertThat(valueOf(leader.begin(get(leader.next())).peek())).isEqualTo("0");
    }

    @Test
    void aLockIsGrantedAtOnceWhileADecidedCommitIsBeingLogged() {
        start();
        Timestamp start = leader.next();
        leader.answer(prewrite(start, CommitProtocol.ASYNC, put(HOT, "1", start)));
        CommitNotice notice =
                new CommitNotice(
                        start,
                        leader.next(),
                        List.of(new CommitNotice.Part(leader.header.region(), List.of(HOT))));
        leader.cluster.world().run(leader.node.env(), () -> leader.node.store().receive(notice));
        Timestamp other = leader.next();
        leader.begin(commit(other, put(ByteSlice.utf8("other"), "carries", other)));

        assertThat(valueOf(leader.begin(lock(leader.next(), RowLock.KEY_SHARE)).peek()))
                .isEqualTo("1");
        assertThat(valueOf(leader.begin(lock(leader.next(), RowLock.NO_KEY_UPDATE)).peek()))
                .isEqualTo("1");
        assertThat(leader.commandsOnTail()).isEqualTo(2);
    }

    @Test
    void nothingIsToldOfACommitThatIsLostWithItsTerm() {
        start();
        NodeId old = leader.node.env().node();
        leader.cluster
                .world()
                .network()
                .partition(
                        List.of(old),
                        RegionCluster.NODES.stream().filter(node -> !node.equals(old)).toList());
        List<Promise<RegionReply>> replies =
                List.of(
                        update("1"),
                        update("2"),
                        leader.begin(lock(leader.next(), RowLock.UPDATE)));

        assertThat(leader.commandsOnTail()).isEqualTo(2);
        assertThat(replies).map(leader::await).allMatch(RegionError.class::isInstance);
    }

    @Test
    void aKeyHasAtMost64EntriesInTheTail() {
        start();
        List<Promise<RegionReply>> updates = new ArrayList<>();
        for (int i = 1; i <= 70; i++) {
            updates.add(update(Integer.toString(i)));
        }

        assertThat(leader.commandsOnTail()).isEqualTo(64);
        updates.forEach(this::awaitCommit);
        assertThat(valueOf(leader.answer(get(leader.next())))).isEqualTo("70");
    }

    @Test
    void aRegionHasAtMost8MibInTheTail() {
        start();
        List<Promise<RegionReply>> updates = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            updates.add(update("v".repeat(3 << 20)));
        }

        assertThat(leader.commandsOnTail()).isEqualTo(2);
        updates.forEach(this::awaitCommit);
    }

    @Test
    void aCommitWithAttachedKeysKeepsItsLatches() {
        start();
        ByteSlice attached =
                AttachedKeys.of(HOT, ByteSlice.utf8("n".repeat(AttachedKeys.NAME_BYTES)));
        Timestamp start = leader.next();
        leader.begin(commit(start, put(HOT, "1", start), put(attached, "long", start)));

        awaitCommit(update("2"));
        assertThat(leader.commandsOnTail()).isZero();
    }

    /// A key of this length is locked through the log.
    @Test
    void aLoggedLockIsGrantedAtItsAppendAndNotIfRaftRefusesIt() {
        start();
        assertThat(errorOf(leader.begin(lockOf("a".repeat(2_000))).peek())).isNull();

        fillDisk();
        assertThat(leader.await(leader.begin(lockOf("b".repeat(2_000)))))
                .isEqualTo(new RegionError.DiskFull());
    }

    @Test
    void aScanOfLocksFindsALockThatHasLeftTheMemoryForTheTail() {
        start();
        Timestamp start = leader.next();
        leader.answer(lock(start, RowLock.UPDATE));
        leader.begin(prewrite(start, CommitProtocol.TWO_PHASE, put(HOT, "1", start)));

        RegionReply.Locks found =
                (RegionReply.Locks)
                        leader.answer(
                                new RegionRequest.ScanLocks(leader.header, KeyRange.ALL, start, 9));
        assertThat(found.locks()).map(LockInfo::start).containsExactly(start);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntryThatRaftRefusesReleasesNoRowLock(boolean isFaulty) {
        start(Rule.RELEASE_WAITS_FOR_APPEND, isFaulty);
        Timestamp start = leader.next();
        leader.answer(lock(start, RowLock.UPDATE));
        fillDisk();
        Promise<RegionReply> refused =
                leader.begin(new RegionRequest.Rollback(leader.header, List.of(HOT), start, false));
        assertThat(leader.await(refused)).isEqualTo(new RegionError.DiskFull());

        List<LockInfo> locks =
                leader.cluster
                        .world()
                        .call(
                                leader.node.env(),
                                () -> leader.node.store().localLocks(leader.header.region()));
        assertThat(locks).hasSize(isFaulty ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noCommandBuildsOnAnEntryBehindASplit(boolean isFaulty) {
        start(Rule.RELEASE_STOPS_AT_SPLIT, isFaulty);
        leader.begin(
                new RegionRequest.Split(
                        leader.header, List.of(ByteSlice.utf8("m")), List.of(new RegionId(100))));
        List<Promise<RegionReply>> updates = List.of(update("1"), update("2"));

        assertThat(updates)
                .map(leader::await)
                .allMatch(RegionError.EpochNotMatch.class::isInstance);
        assertThat(leader.commandsOnTail()).isEqualTo(isFaulty ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommitThatASafePointVoidsLeavesNoVersion(boolean isFaulty) {
        start(Rule.RELEASE_STOPS_AT_COLLECT, isFaulty);
        Timestamp old = leader.next();
        leader.begin(new RegionRequest.Collect(leader.header, leader.next(), false));
        Promise<RegionReply> voided = leader.begin(commit(old, put(HOT, "void", old)));
        Timestamp between = leader.next();
        awaitCommit(update("2"));

        assertThat(errorOf(leader.await(voided))).isInstanceOf(KeyError.TooOld.class);
        assertThat("0".equals(valueOf(leader.answer(get(between))))).isEqualTo(!isFaulty);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotBetweenTwoPendingCommitsSeesTheFirst(boolean isFaulty) {
        start(Rule.KEY_KEEPS_ALL_PUBLICATIONS, isFaulty);
        update("1");
        Timestamp between = leader.next();
        update("2");

        assertThat(valueOf(leader.answer(get(between)))).isEqualTo(isFaulty ? "0" : "1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegionWithAPendingLockIsNotReportedAsLockFree(boolean isFaulty) {
        start(Rule.IDLE_REGION_HAS_NO_TAIL, isFaulty);
        Timestamp start = leader.next();
        leader.begin(prewrite(start, CommitProtocol.TWO_PHASE, put(HOT, "1", start)));
        TimestampOracle.Marks marks = new TimestampOracle.Marks(leader.next(), Timestamp.ZERO);
        RegionCluster.Node node = leader.node;

        CallResult<CollectionSurvey> survey =
                leader.cluster
                        .world()
                        .call(
                                node.env(),
                                () ->
                                        node.env()
                                                .network()
                                                .call(
                                                        node.env().node(),
                                                        CollectionSurvey.SERVICE,
                                                        marks,
                                                        1_000_000_000L));
        assertThat(((CallResult.Answered<CollectionSurvey>) survey).reply().lockFree())
                .hasSize(isFaulty ? 1 : 0);
    }

    private void start(Rule rule, boolean isFaulty) {
        start(isFaulty ? new Rule[] {rule} : new Rule[0]);
    }

    private void start(Rule... disabled) {
        leader = new TailLeader(1, disabled);
        awaitCommit(update("0"));
    }

    private void fillDisk() {
        DiskReserve reserve = leader.node.rafts().diskReserve();
        leader.cluster
                .world()
                .run(
                        leader.node.env(),
                        () -> reserve.update(new DiskReserve.Demand(0, true, false)));
    }

    private RegionRequest lockOf(String key) {
        return ReshapedStores.lock(leader.header, key, leader.next());
    }

    private Promise<RegionReply> update(String value) {
        Timestamp start = leader.next();
        return leader.begin(commit(start, put(HOT, value, start)));
    }

    private void awaitCommit(Promise<RegionReply> reply) {
        assertThat(leader.await(reply))
                .isInstanceOfSatisfying(
                        RegionReply.Prewritten.class,
                        done -> assertThat(done.committedAt()).isNotNull());
    }

    private RegionRequest commit(Timestamp start, Mutation... mutations) {
        return request(start, true, CommitProtocol.TWO_PHASE, List.of(mutations));
    }

    private RegionRequest prewrite(Timestamp start, CommitProtocol protocol, Mutation mutation) {
        return request(start, false, protocol, List.of(mutation));
    }

    private RegionRequest request(
            Timestamp start, boolean onePhase, CommitProtocol protocol, List<Mutation> mutations) {
        return new RegionRequest.Prewrite(
                leader.header,
                mutations,
                mutations.getFirst().key(),
                start,
                start,
                TTL_MILLIS,
                onePhase,
                Timestamp.MAX,
                protocol,
                List.of(),
                0);
    }

    private RegionRequest.PessimisticLock lock(Timestamp start, RowLock mode) {
        return new RegionRequest.PessimisticLock(
                leader.header,
                List.of(HOT),
                HOT,
                start,
                start,
                TTL_MILLIS,
                0,
                false,
                true,
                true,
                mode,
                null);
    }

    private RegionRequest get(Timestamp read) {
        return new RegionRequest.Get(
                leader.header, List.of(HOT), 1_000, read, List.of(), List.of());
    }

    private static Mutation put(ByteSlice key, String value, Timestamp floor) {
        return new Mutation(LockKind.PUT, key, ByteSlice.utf8(value), false, false, floor);
    }

    private static Mutation share(Timestamp floor) {
        return new Mutation(
                LockKind.LOCK, HOT, ByteSlice.EMPTY, false, true, floor, RowLock.KEY_SHARE);
    }

    private static @Nullable KeyError errorOf(@Nullable RegionReply reply) {
        if (reply instanceof RegionReply.Answer answer) {
            return answer.error();
        }
        throw new AssertionError("no answer: " + reply);
    }

    private static @Nullable String valueOf(@Nullable RegionReply reply) {
        assertThat(errorOf(reply)).isNull();
        ByteSlice value =
                switch (reply) {
                    case RegionReply.Locked locked -> locked.values().getFirst();
                    case RegionReply.Values found -> found.values().getFirst();
                    case null, default -> throw new AssertionError("no value: " + reply);
                };
        return value == null ? null : value.toUtf8();
    }
}
