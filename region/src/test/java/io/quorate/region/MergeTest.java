package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.replica.RegionRecords;
import io.quorate.region.testing.RegionCluster;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MergeTest {
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private static final NodeId THREE = new NodeId(3);
    private static final NodeId FOUR = new NodeId(4);
    private static final RegionId TARGET = RegionStore.FIRST_REGION;
    private static final RegionId SOURCE = new RegionId(100);
    private static final long TIMEOUT_NANOS = 20_000_000_000L;
    private static final int REGION_BYTES = 8_000;
    private static final SplitConfig SOON =
            new SplitConfig(REGION_BYTES, 1_000, 100_000_000L, 1_000_000_000L);

    /// A replica that falls behind at all needs a snapshot.
    private static final SnapshotConfig NO_LOG_KEPT =
            new SnapshotConfig(1, 200, 1 << 20, 64 << 20, 32, 600_000);

    private RegionCluster cluster;
    private boolean mergesManual;

    @AfterEach
    void closeCluster() {
        assertThat(cluster.world().halts()).isEmpty();
        cluster.close();
    }

    @Test
    void emptiedRegionsMergeButFullOnesDoNot() {
        start();
        IntStream.range(0, 100).forEach(i -> commit("k%03d".formatted(i), "x".repeat(400)));
        run(10);
        int regions = regionsOn(ONE).size();
        assertThat(regions).isGreaterThan(8);
        run(10);
        assertThat(regionsOn(ONE)).hasSize(regions);

        for (RegionDescriptor region : regionsOn(ONE)) {
            send(
                    region.range().start(),
                    header -> new RegionRequest.Destroy(header, region.range()));
        }

        await(() -> NODES.stream().allMatch(node -> regionsOn(node).size() == 1));
        run(1);
        assertThat(cluster.counted("quorate_region_replicas_count")).isEqualTo(3);
    }

    @Test
    void aManualBoundaryStaysAndAnAutomaticOneCanBecomeManual() {
        start();
        List<Mutation> load =
                IntStream.range(0, 40)
                        .mapToObj(i -> put("k%03d".formatted(i), "x".repeat(400)))
                        .toList();
        cluster.world().run(env(), () -> cluster.node(ONE).router().prepareCommit(load, 16_000));
        await(() -> regionsOn(ONE).size() == 4);
        ByteSlice kept = regionsOn(ONE).get(2).range().start();
        split(kept.toUtf8(), new RegionId(101));
        split("z", SOURCE);

        run(10);
        restartAll();
        run(10);

        assertThat(regionsOn(ONE))
                .extracting(region -> region.range().start())
                .containsExactly(ByteSlice.EMPTY, kept, key("z"));
    }

    @Test
    void aBusyRegionMergesOnlyAfterItCalmsDown() {
        twoRegions();
        cluster.world()
                .run(
                        env(),
                        () -> {
                            for (int i = 0; i < 1_500; i++) {
                                mergesManual = i > 300;
                                answer(
                                        key("x"),
                                        header -> get(header, "x", cluster.oracle().next()));
                                env().tasks().sleepNanos(2_000_000);
                            }
                        });
        assertThat(regionsOn(ONE)).hasSize(2);

        awaitMerged(NODES);
    }

    @Test
    void aCommitInOnePhaseLandsAfterTheReadsThatTheSourceServed() {
        twoRegions();
        run(2);
        send(key("x"), header -> new RegionRequest.TransferLeader(header, TWO));
        await(() -> TWO.equals(cluster.leaderOf(key("x"))));
        Mutation late = put("x", "late");
        Timestamp start = cluster.oracle().next();
        Timestamp[] read = new Timestamp[1];
        mergesManual = true;
        cluster.world()
                .run(
                        env(),
                        () -> {
                            // The last read goes to the source, on another node than the target's
                            // leader.
                            while (regionsOn(ONE).size() == 2) {
                                Timestamp now = cluster.oracle().next();
                                RegionDescriptor source = regionsOn(TWO).getLast();
                                if (source.id().equals(SOURCE)
                                        && cluster.node(TWO)
                                                        .store()
                                                        .handle(
                                                                get(
                                                                        RegionLeaders.headerOf(
                                                                                source),
                                                                        "x",
                                                                        now),
                                                                0)
                                                instanceof RegionReply.Values) {
                                    read[0] = now;
                                }
                                env().tasks().sleepNanos(20_000_000);
                            }
                        });

        RegionReply.Prewritten committed =
                (RegionReply.Prewritten) send(key("x"), header -> prewrite(header, late, start));

        assertThat(cluster.leaderOf(key("x"))).isEqualTo(ONE);
        assertThat(committed.committedAt()).isGreaterThan(read[0]);
    }

    @Test
    void locksInMemoryAndTheHigherSafePointSurvive() {
        twoRegions();
        Timestamp old = cluster.oracle().next();
        Timestamp safePoint = cluster.oracle().next();
        send(key("x"), header -> new RegionRequest.Collect(header, safePoint, false));
        Timestamp holder = cluster.oracle().next();
        for (String key : List.of("a", "x")) {
            assertThat(send(key(key), header -> lock(header, key, holder)).error()).isNull();
        }

        awaitMerged(NODES);

        for (String key : List.of("a", "x")) {
            assertThat(send(key(key), header -> lock(header, key, cluster.oracle().next())).error())
                    .isInstanceOf(KeyError.Locked.class);
        }
        assertThat(send(key("y"), header -> prewrite(header, put("y", "old"), old)).error())
                .isInstanceOf(KeyError.TooOld.class);
    }

    @Test
    void rowsCachedBeforeASplitAreNotServedAfterTheMerge() {
        start();
        commit("x", "before");
        assertThat(read("x")).isEqualTo("before");
        split("m", SOURCE);
        commit("x", "after");

        awaitMerged(NODES);

        assertThat(read("x")).isEqualTo("after");
    }

    /// The power fails so many tenths of a millisecond after the source froze somewhere.
    @ParameterizedTest
    @ValueSource(ints = {0, 5, 15, 30, 60, 120})
    void aMergeSurvivesTheLossOfPowerAtAnyStep(int tenths) {
        for (List<NodeId> lost : List.of(List.of(ONE), List.of(THREE), NODES)) {
            twoRegions();
            awaitFrozen(NODES.subList(0, 1));
            cluster.world().runFor(Duration.ofNanos(tenths * 100_000L));
            lost.forEach(cluster::losePower);
            run(2);
            lost.forEach(cluster::restart);
            lost.forEach(cluster::awaitRunning);

            commit("x", "later");
            awaitMerged(NODES);
            cluster.awaitSameEverywhere();
            assertThat(List.of(read("a"), read("x"))).containsExactly("left", "later");
            if (!lost.equals(NODES)) {
                closeCluster();
            }
        }
    }

    @Test
    void theSourceServesAgainWhenAStoreFailsDuringTheMerge() {
        twoRegions();
        awaitFrozen(List.of(ONE));
        cluster.losePower(THREE);

        commit("x", "later");
        run(5);

        assertThat(regionsOn(ONE)).hasSize(2);
        assertThat(cluster.counted("quorate_region_aborted_merges_total"))
                .as("none is begun while a store is down")
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "m", "t"})
    void aStoreThatMissedTheCommitCatchesUpBySnapshot(String splitAgainAt) {
        twoRegions(NO_LOG_KEPT);
        missTheCommit();
        if (!splitAgainAt.isEmpty()) {
            split(splitAgainAt, new RegionId(101));
        }
        commit("x", "later");
        compactLogs();

        cluster.restart(THREE);

        await(() -> cluster.isSame(NODES));
        assertThat(RegionRecords.tombstone(cluster.node(THREE).engine(), SOURCE))
                .isEqualTo(key("m"));
        restartAll();
        assertThat(read("x")).isEqualTo("later");
    }

    @Test
    void aStoreThatWasReplacedBeforeTheMergeDropsBothReplicas() {
        twoRegions();
        replaceThreeByFour();
        awaitMerged(List.of(ONE, TWO, FOUR));

        cluster.restart(THREE);
        cluster.awaitRunning(THREE);

        await(() -> cluster.isEmpty(THREE));
    }

    @Test
    void aFormerMemberThatMeetsTheCommitInTheLogIsFilledAgain() {
        twoRegions();
        replaceThreeByFour();
        awaitMerged(List.of(ONE, TWO, FOUR));
        commit("x", "later");
        change(TARGET, "a", MemberChange.addLearner(THREE));

        cluster.restart(THREE);
        cluster.awaitRunning(THREE);
        await(() -> cluster.node(THREE).rafts().hasLeft(TARGET.group()));
        await(() -> !regionsOn(ONE).getFirst().replicas().contains(THREE));
        change(TARGET, "a", MemberChange.addLearner(THREE));

        await(() -> cluster.isSame(List.of(ONE, THREE)));
    }

    @Test
    void theLogOfARegionThatMergedWhileItsDataWasLostIsDiscarded() {
        twoRegions();
        missTheCommit();
        cluster.restart(THREE);

        cluster.loseEngine(THREE);
        cluster.awaitRunning(THREE);
        run(70);

        assertThat(cluster.node(THREE).rafts().hasLeft(SOURCE.group())).isTrue();
    }

    private void start() {
        start(SnapshotConfig.STANDARD);
    }

    private void start(SnapshotConfig snapshots) {
        mergesManual = false;
        RegionStoreOptions options =
                new RegionStoreOptions(
                        5_000_000_000L, 60_000_000_000L, 64L << 20, 1_000, 1 << 20, 1, 2 << 20);
        MergePolicy policy = (_, _, isManual) -> mergesManual || !isManual;
        cluster =
                new RegionCluster(1, options, RegionFaults.NONE, snapshots)
                        .splitting(SOON)
                        .merging(policy);
        if (snapshots.equals(NO_LOG_KEPT)) {
            cluster.keepingMembers();
        }
        NODES.forEach(cluster::awaitRunning);
        cluster.awaitLeader(ByteSlice.EMPTY);
    }

    private void twoRegions() {
        twoRegions(SnapshotConfig.STANDARD);
    }

    private void twoRegions(SnapshotConfig snapshots) {
        start(snapshots);
        split("m", SOURCE);
        commit("a", "left");
        commit("x", "right");
    }

    private void awaitFrozen(List<NodeId> nodes) {
        long version = regionsOn(ONE).getLast().epoch().version();
        mergesManual = true;
        await(() ->
                nodes.stream()
                        .allMatch(node -> regionsOn(node).getLast().epoch().version() > version));
    }

    /// Node 3 confirms the freeze, and has forgotten the commit when it starts again.
    private void missTheCommit() {
        mergesManual = true;
        await(() -> regionsOn(ONE).size() == 1);
        mergesManual = false;
        assertThat(regionsOn(THREE)).hasSize(2);
        cluster.losePower(THREE);
    }

    private void compactLogs() {
        run(2);
        List.of(ONE, TWO).forEach(node -> cluster.node(node).engine().flush());
        run(70);
    }

    /// Node 3 is down meanwhile, and keeps both replicas.
    private void replaceThreeByFour() {
        cluster.awaitSameEverywhere();
        cluster.add(FOUR);
        cluster.node(THREE).engine().flush();
        cluster.losePower(THREE);
        change(TARGET, "a", MemberChange.addLearner(FOUR));
        change(SOURCE, "x", MemberChange.addLearner(FOUR));
        change(TARGET, "a", MemberChange.replace(THREE, FOUR));
        change(SOURCE, "x", MemberChange.replace(THREE, FOUR));
    }

    private void change(RegionId region, String key, MemberChange change) {
        for (int tries = 0; tries < 200; tries++) {
            RegionCluster.Node leader = cluster.node(cluster.awaitLeader(key(key)));
            if (cluster.world()
                            .call(leader.env(), () -> leader.store().changeMembers(region, change))
                    instanceof ProposeResult.Applied) {
                return;
            }
            cluster.world().runFor(Duration.ofMillis(100));
        }
        throw new AssertionError(region + " refuses " + change);
    }

    private void awaitMerged(List<NodeId> nodes) {
        mergesManual = true;
        await(() -> nodes.stream().allMatch(node -> regionsOn(node).size() == 1));
    }

    private void restartAll() {
        NODES.forEach(cluster::losePower);
        NODES.forEach(cluster::restart);
        NODES.forEach(cluster::awaitRunning);
    }

    private void await(BooleanSupplier condition) {
        List<Object> regions = new ArrayList<>();
        boolean came = cluster.world().runUntil(condition, Duration.ofSeconds(60));
        if (!came) {
            cluster.machines().stream()
                    .filter(node -> cluster.world().machine(node).up())
                    .forEach(node -> regions.add(regionsOn(node)));
        }
        assertThat(came).as("regions %s, halts %s", regions, cluster.world().halts()).isTrue();
    }

    private void run(int seconds) {
        cluster.world().runFor(Duration.ofSeconds(seconds));
    }

    private List<RegionDescriptor> regionsOn(NodeId node) {
        return cluster.node(node).store().locate(KeyRange.ALL).stream()
                .map(RegionLocation::region)
                .toList();
    }

    private void split(String at, RegionId id) {
        send(key(at), header -> new RegionRequest.Split(header, List.of(key(at)), List.of(id)));
    }

    private void commit(String key, String value) {
        Timestamp start = cluster.oracle().next();
        Mutation put = put(key, value);
        assertThat(send(key(key), header -> prewrite(header, put, start)).error()).isNull();
    }

    private @Nullable String read(String key) {
        Timestamp now = cluster.oracle().next();
        ByteSlice value =
                ((RegionReply.Values) send(key(key), header -> get(header, key, now)))
                        .values()
                        .getFirst();
        return value == null ? null : value.toUtf8();
    }

    private RegionReply.Answer send(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        return cluster.world().call(env(), () -> answer(key, request));
    }

    private RegionReply.Answer answer(
            ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        SendResult sent = cluster.node(ONE).router().send(key, TIMEOUT_NANOS, request);
        assertThat(sent).isInstanceOf(SendResult.Answered.class);
        return ((SendResult.Answered) sent).answer();
    }

    private Env env() {
        return cluster.node(ONE).env();
    }

    private Mutation put(String key, String value) {
        return new Mutation(
                LockKind.PUT, key(key), key(value), false, false, cluster.oracle().next());
    }

    private static RegionRequest prewrite(RegionHeader header, Mutation put, Timestamp start) {
        return new RegionRequest.Prewrite(
                header, List.of(put), put.key(), start, Timestamp.ZERO, 3_000, true, Timestamp.MAX);
    }

    private static RegionRequest get(RegionHeader header, String key, Timestamp read) {
        return new RegionRequest.Get(header, List.of(key(key)), 1_000, read, List.of(), List.of());
    }

    private static RegionRequest lock(RegionHeader header, String key, Timestamp start) {
        return new RegionRequest.PessimisticLock(
                header, List.of(key(key)), key(key), start, start, 20_000, 0, false, false, false);
    }

    private static ByteSlice key(String text) {
        return ByteSlice.utf8(text);
    }
}
