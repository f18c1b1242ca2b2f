package io.quorate.region;

import static io.quorate.region.testing.RegionCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.api.MemberChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Stores that miss a split or a change of members, or forget that they applied it.
class SkippedEntriesTest extends ReshapedStores {
    @Test
    void aStoreThatSkippedASplitVotesForTheNewRegion() {
        start(NO_LOG_KEPT);
        cluster.awaitSameEverywhere();
        cluster.losePower(THREE);
        split("m", SOURCE);
        commit("x", "right");
        compactLogs();
        cluster.losePower(TWO);
        run(2);

        cluster.restart(THREE);

        await(() -> cluster.isSame(List.of(ONE, THREE)));
        commit("y", "later");
        assertThat(read("x")).isEqualTo("right");
    }

    @Test
    void aStoreWithANewEngineDoesNotVoteForAnOlderRegion() {
        twoRegions();
        cluster.losePower(TWO);
        commit("x", "only on nodes 1 and 3");
        cluster.losePower(ONE);

        cluster.loseEngine(THREE);
        cluster.restart(TWO);
        run(20);

        assertThat(cluster.leaderOf(key("x"))).isNull();
    }

    @Test
    void aStoreMakesTheRegionsOfASplitAgainByItself() {
        start();
        split("m", SOURCE);
        commit("x", "right");
        await(() -> regionsOn(THREE).size() == 2);
        run(1);
        NODES.forEach(cluster::losePower);

        cluster.restart(THREE);
        cluster.awaitRunning(THREE);

        await(() -> regionsOn(THREE).size() == 2);
    }

    @Test
    void aMemberThatCameBackIsNotToldToLeaveByOneThatMissedIt() {
        start(NO_LOG_KEPT);
        commit("a", "left");
        cluster.add(FOUR);
        change(TARGET, "a", MemberChange.addLearner(FOUR));
        change(TARGET, "a", MemberChange.remove(FOUR));
        await(() -> regionsOn(THREE).getFirst().epoch().confVersion() == 3);
        cluster.world().machine(THREE).pause();
        cluster.world().network().partition(List.of(THREE), List.of(ONE, TWO, FOUR));
        change(TARGET, "a", MemberChange.addLearner(FOUR));
        compactLogs();
        assertThat(regionsOn(FOUR)).hasSize(1);

        cluster.world().network().heal();
        cluster.world().machine(THREE).resume();
        run(10);

        assertThat(cluster.node(FOUR).rafts().hasLeft(TARGET.group())).isFalse();
        assertThat(cluster.isSame(cluster.machines())).isTrue();
    }
}
