package io.quorate.raftstore.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Where many rounds of the scheduler lead.
class BalancerTest {
    @Test
    void aNewNodeGetsItsShareWithFewMoves() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(4, 1);
        cluster.addGroups(300, 3, 0);
        cluster.converge();
        assertEven(replicas(cluster));
        assertEven(leaders(cluster));
        assertThat(cluster.replicaMoves).isLessThanOrEqualTo(225);
    }

    @Test
    void randomClustersComeToRestBalancedAndSpread() {
        for (long seed = 0; seed < 40; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int zones = 1 + random.nextInt(5);
            int nodes = 3 * zones + 3 + random.nextInt(6);
            ModelCluster cluster = new ModelCluster(seed);
            cluster.addNodes(nodes, zones);
            cluster.addGroups(1 + random.nextInt(400), 3 + random.nextInt(nodes - 2), 0);
            for (int hot = random.nextInt(30); hot > 0; hot--) {
                cluster.addGroups(1, 3, 50 + random.nextInt(5_000));
            }
            cluster.kill(1);
            cluster.decommission(2);
            cluster.converge();
            for (GroupReport group : cluster.groups) {
                assertThat(group.members().all())
                        .as("seed %d", seed)
                        .hasSize(3)
                        .allMatch(node -> node.value() > 2);
                assertThat(
                                group.members().all().stream()
                                        .map(node -> cluster.record(node).zone())
                                        .distinct())
                        .as("seed %d", seed)
                        .hasSize(Math.min(3, zones));
            }
            if (zones == 1) {
                assertEven(replicas(cluster));
            }
        }
    }

    @Test
    void hotRegionsAreSpreadAlthoughTheCountsAreEven() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(12, 3);
        cluster.addGroups(600, 12, 0);
        cluster.addGroups(24, 3, 1_000);
        cluster.converge();
        assertThat(cluster.perNode(group -> List.of(group.leader()), GroupReport::load).getMax())
                .isEqualTo(2_000);
        assertEven(replicas(cluster));
    }

    @Test
    void aLargeSurplusOfLeadersMovesFasterUnlessItIsHot() {
        assertThat(transfersInFirstRound(100, 0)).isEqualTo(16);
        assertThat(transfersInFirstRound(3_000, 0)).isEqualTo(256);
        assertThat(transfersInFirstRound(3_000, 100)).isEqualTo(16);
    }

    @Test
    void pinnedLeadersStay() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(5, 1);
        cluster.addGroups(60, 3, 0);
        List<GroupReport> pinned = List.copyOf(cluster.groups.subList(0, 30));
        pinned.forEach(cluster::pin);
        cluster.converge();
        assertThat(cluster.groups.subList(0, 30)).allMatch(group -> group.leader().value() == 1);
        assertThat(leaders(cluster).getMin()).isPositive();
    }

    /// Prints the figure of `docs/benchmarks.md`.
    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void plansForAThousandNodesAndAMillionRegions() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(1_000, 3);
        cluster.addGroups(990_000, 900, 0);
        cluster.addGroups(10_000, 900, 1_000);
        cluster.kill(1);
        cluster.decommission(500);
        ClusterState state = cluster.state();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        for (int round = 0; round < 8; round++) {
            long before = threads.getCurrentThreadCpuTime();
            int operators = Scheduler.plan(state).size();
            long millis = (threads.getCurrentThreadCpuTime() - before) / 1_000_000;
            System.out.println(operators + " operators in " + millis + " ms of CPU time");
            assertThat(operators).isGreaterThan(1_000);
        }
    }

    private static int transfersInFirstRound(int groups, long load) {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(3, 1);
        cluster.addGroups(groups, 3, load);
        return Scheduler.plan(cluster.state()).size();
    }

    private static LongSummaryStatistics replicas(ModelCluster cluster) {
        return cluster.perNode(group -> group.members().all(), _ -> 1);
    }

    private static LongSummaryStatistics leaders(ModelCluster cluster) {
        return cluster.perNode(group -> List.of(group.leader()), _ -> 1);
    }

    private static void assertEven(LongSummaryStatistics counts) {
        assertThat((double) counts.getMax() - counts.getMin())
                .as("%s", counts)
                .isLessThanOrEqualTo(Math.max(2, 0.1 * counts.getAverage()));
    }
}
