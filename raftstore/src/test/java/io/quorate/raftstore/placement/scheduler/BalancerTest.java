package io.quorate.raftstore.placement.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Usage;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where many rounds of the scheduler lead.
@Scaled
@DefaultTier
class BalancerTest {
    @Test
    void aNewNodeGetsItsShareWithFewMoves() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(4, 1);
        cluster.addGroups(300, 3, 0);
        cluster.converge();
        assertEven(cluster);
        assertThat(cluster.replicaMoves).isLessThanOrEqualTo(225);
    }

    @Test
    void bytesAreEvenedOutAndNoiseMovesNothingBack() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.tellsUsage = false;
        cluster.addNodes(6, 1);
        cluster.addGroups(300, 6, 0);
        cluster.converge();
        Set<GroupId> large =
                cluster.groups.stream()
                        .filter(group -> group.members().contains(new NodeId(1)))
                        .map(GroupReport::id)
                        .collect(Collectors.toSet());
        ToLongFunction<GroupReport> bytes =
                group -> large.contains(group.id()) ? 500 << 20 : 1 << 20;
        cluster.groupBytes = bytes;
        cluster.converge();
        LongSummaryStatistics held = cluster.perNode(group -> group.members().all(), bytes);
        assertThat((double) held.getMax() / held.getMin()).isLessThan(1.1);

        int moves = cluster.replicaMoves;
        SplittableRandom noise = new SplittableRandom(1);
        cluster.groupBytes = group -> bytes.applyAsLong(group) * noise.nextInt(90, 111) / 100;
        for (int i = 0; i < 30; i++) {
            cluster.converge();
        }
        assertThat(cluster.replicaMoves - moves).isLessThan(20);
    }

    @Test
    void aDiskOfTwiceTheSizeGetsTwiceTheBytes() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.tellsUsage = false;
        cluster.addNodes(9, 1);
        cluster.addGroups(300, 9, 0);
        cluster.groupBytes = _ -> 400 << 20;
        cluster.diskBytes = node -> node.value() == 1 ? 2L << 40 : 1L << 40;
        cluster.converge();
        assertThat(cluster.groups)
                .filteredOn(group -> group.members().contains(new NodeId(1)))
                .hasSizeBetween(165, 190);
    }

    @Test
    void randomSizesAndDisksComeToRest() {
        for (long seed : Seeds.from(220, 20, 300)) {
            SplittableRandom random = new SplittableRandom(seed);
            int nodes = 4 + random.nextInt(10);
            ModelCluster cluster = new ModelCluster(seed);
            cluster.addNodes(nodes, 1 + random.nextInt(4));
            cluster.addGroups(1 + random.nextInt(300), 3 + random.nextInt(nodes - 2), 0);
            for (int hot = random.nextInt(30); hot > 0; hot--) {
                cluster.addGroups(1, 3, 50 + random.nextInt(5_000));
            }
            cluster.capacity = 2_000L + random.nextInt(50_000);
            int[] draws = random.ints(400, 0, 10).toArray();
            cluster.groupBytes = group -> 1L << (20 + draws[(int) group.id().value()]);
            cluster.diskBytes = node -> (3L + draws[node.value()]) << 38;
            assertThatCode(cluster::converge).as("seed %d", seed).doesNotThrowAnyException();
            assertThat(cluster.replicaMoves)
                    .as("seed %d", seed)
                    .isLessThan(5 * cluster.groups.size());
        }
    }

    @Test
    void randomClustersComeToRestBalancedAndSpread() {
        for (long seed : Seeds.of(20, 400)) {
            SplittableRandom random = new SplittableRandom(seed);
            int zones = 1 + random.nextInt(5);
            int nodes = 3 * zones + 3 + random.nextInt(6);
            ModelCluster cluster = new ModelCluster(seed);
            cluster.addNodes(nodes, zones);
            cluster.addGroups(1 + random.nextInt(400), 3 + random.nextInt(nodes - 2), 0);
            for (int hot = random.nextInt(30); hot > 0; hot--) {
                cluster.addGroups(1, 3, 50 + random.nextInt(5_000));
            }
            cluster.capacity = 2_000L + random.nextInt(50_000);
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
                assertEven(cluster);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "5, 1", "12, 1", "12, 3"})
    void aSmallClusterIsLedByOneNodeThatSpreadsOnlyWhileItIsShort(int nodes, int zones) {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(nodes, zones);
        cluster.addGroups(48, nodes, 10);
        cluster.capacity = 4_800;
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(3);

        int transfers = cluster.transfers;
        cluster.setLoad(79);
        cluster.converge();
        assertThat(cluster.transfers).as("at 79 percent").isEqualTo(transfers);

        cluster.setLoad(100);
        cluster.converge();
        assertThat(cluster.leaders()).hasSizeGreaterThan(1);
        assertThat(loads(cluster).getMax()).isLessThan(4_800 * Usage.SHORT / 100);

        cluster.setLoad(75);
        cluster.converge();
        assertThat(cluster.leaders()).as("at 75 percent").hasSizeGreaterThan(1);

        cluster.setLoad(60);
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(3);
    }

    @Test
    void hotRegionsAreSpreadAlthoughTheCountsAreEven() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(12, 3);
        cluster.addGroups(600, 12, 0);
        cluster.addGroups(24, 3, 1_000);
        cluster.capacity = 2_600;
        cluster.converge();
        assertThat(loads(cluster).getMax()).isEqualTo(2_000);
        assertEven(cluster);
    }

    @Test
    void aLargeClusterBringsOnlyItsHotRegionsHome() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(12, 1);
        cluster.addGroups(200, 12, 0);
        cluster.addGroups(40, 12, 100);
        cluster.converge();
        assertThat(loads(cluster).getMax()).isEqualTo(4_000);
        assertEven(cluster);
    }

    @Test
    void groupsLeaveWhenAllTheirVotersAreDecommissioned() {
        for (long seed = 0; seed < 10; seed++) {
            ModelCluster cluster = new ModelCluster(seed);
            cluster.addNodes(7, 1);
            cluster.addGroups(6, 3, 0);
            cluster.addGroups(6, 5, 0);
            List.of(1, 2, 3).forEach(cluster::decommission);
            cluster.converge();
            assertThat(cluster.groups)
                    .flatMap(group -> group.members().all())
                    .allMatch(node -> node.value() > 3);
        }
    }

    @Test
    void nodesOnOneHostKeepTheirLeadersTogether() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(5, 1);
        cluster.addGroups(30, 5, 1_000);
        cluster.capacity = 1_000;
        cluster.isOneHost = true;
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(3);
    }

    @Test
    void leadersStayWhereTheyAreWhileNodesTellNoUsage() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(3, 1);
        cluster.addGroups(30, 3, 1_000);
        cluster.tellsUsage = false;
        cluster.converge();
        assertThat(cluster.transfers).isZero();
    }

    @Test
    void leadersFollowMostOfTheClientsUnlessTheLoadIsPinned() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(5, 1);
        cluster.addGroups(20, 3, 10);
        cluster.setStatements(3, 100);
        cluster.setStatements(5, 250);
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(3);
        cluster.setStatements(5, 400);
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(5);

        List.copyOf(cluster.groups.subList(0, 15)).forEach(cluster::pin);
        cluster.setStatements(3, 10_000);
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(5);
    }

    @Test
    void fewerLeadersMoveAtOnceIfTheyHaveLoad() {
        assertThat(transfersInFirstRound(3_000, 0)).isEqualTo(256);
        assertThat(transfersInFirstRound(3_000, 100)).isEqualTo(64);
    }

    @Test
    void pinnedLeadersStayAndTheOthersJoinThemIfTheyHaveMostLoad() {
        for (long load : new long[] {0, 100}) {
            ModelCluster cluster = new ModelCluster(1);
            cluster.addNodes(5, 1);
            cluster.addGroups(40, 3, load);
            cluster.addGroups(20, 3, 0);
            List.copyOf(cluster.groups.subList(0, 40)).forEach(cluster::pin);
            cluster.converge();
            assertThat(cluster.groups.subList(0, 40))
                    .allMatch(group -> group.leader().value() == 1);
            assertThat(cluster.leaders()).isEqualTo(load == 0 ? List.of(1, 3) : List.of(1));
        }
    }

    /// Prints the figure of `docs/internals/measurements.md`.
    @Test
    @LongTier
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

    private static LongSummaryStatistics loads(ModelCluster cluster) {
        return cluster.perNode(group -> List.of(group.leader()), GroupReport::load);
    }

    /// All nodes hold about as many replicas, except that one may have the home's extra ones.
    private static void assertEven(ModelCluster cluster) {
        Map<NodeId, Long> byNode =
                cluster.groups.stream()
                        .flatMap(group -> group.members().all().stream())
                        .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        List<Long> counts = byNode.values().stream().sorted().toList();
        LongSummaryStatistics all = cluster.perNode(group -> group.members().all(), _ -> 1);
        double tolerance = Math.max(2, 0.1 * all.getAverage());
        assertThat((double) counts.get(counts.size() - 2) - all.getMin())
                .as("%s", byNode)
                .isLessThanOrEqualTo(tolerance);
        long hot = cluster.groups.stream().filter(group -> group.load() > 0).count();
        assertThat((double) all.getMax() - all.getMin())
                .as("%s", byNode)
                .isLessThanOrEqualTo(tolerance + Home.EXTRA_REPLICAS + (double) hot);
    }
}
