package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.testing.DefaultTier;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DefaultTier
class MergeTest extends ReshapedStores {
    @Test
    void emptiedRegionsMergeButFullOnesDoNot() {
        start();
        IntStream.range(0, 100).forEach(i -> commit("k%03d".formatted(i), "x".repeat(400)));
        run(10);
        int regions = regionsOn(ONE).size();
        assertThat(regions).isGreaterThan(8);
        run(10);
        assertThat(regionsOn(ONE)).hasSize(regions);
        assertThat(
                        cluster.world()
                                .call(
                                        env(),
                                        () ->
                                                cluster.node(ONE)
                                                        .router()
                                                        .askLeadersOf(KeyRange.ALL)))
                .hasSize(regions)
                .allMatch(location -> location.leader() != null);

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
    void oneRecordIsWorthCollectingOnceHistoryIsInGenerations() {
        start();
        assertThat(garbage()).isZero();

        commit("a", "small");

        assertThat(garbage()).isOne();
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
        keepsMembers = true;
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
}
