package io.quorate.raftstore.placement.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Co-location groups in a [ModelCluster].
@Scaled
@DefaultTier
class SlicesTest {
    private static final int TENANTS = 60;
    private static final Tenants GROUP = new Tenants(4);

    @Test
    void aGroupStaysInOneRegionWhileItsNodeHasCapacity() {
        ModelCluster cluster = cluster(1, 6, 1);
        load(cluster, GROUP, _ -> 2, 0.7);
        cluster.converge();
        assertThat(cluster.groups).hasSize(1);
    }

    @Test
    void randomClustersSpreadWholeTenantsAndComeToRest() {
        for (int seed : Seeds.of(8, 100)) {
            Random random = new Random(seed);
            int nodes = 3 + random.nextInt(10);
            Tenants group = new Tenants(2 + random.nextInt(6));
            ModelCluster cluster = cluster(seed, nodes, random.nextBoolean() ? 1 : 3);
            cluster.rules = group.rules();
            load(cluster, group, _ -> 1 + random.nextInt(3), 0.6 * nodes);
            cluster.converge();
            assertTogether(cluster, group, "seed " + seed);
            assertThat(cluster.perNode(each -> List.of(each.leader()), GroupReport::load).getMax())
                    .as("the busiest of %d nodes, seed %d", nodes, seed)
                    .isLessThan(cluster.capacity * 9 / 10);
            assertThat(cluster.groups).hasSizeLessThan(8 * nodes * group.tables());

            if (nodes > 4) {
                cluster.kill(1 + random.nextInt(3));
                cluster.decommission(4);
                cluster.converge();
                assertTogether(cluster, group, "after losses, seed " + seed);
            }
        }
    }

    @Test
    void slicesLeaveANodeThatIsWorseOffTogetherAndNoneIsSentBack() {
        for (int nodes = 5; nodes <= 8; nodes++) {
            ModelCluster cluster = cluster(nodes, nodes, 1);
            load(cluster, GROUP, _ -> 2, 0.6 * nodes);
            cluster.converge();
            int slow = cluster.lastHome.value();
            cluster.slowDown(slow);
            assertTogether(cluster, GROUP, nodes + " nodes");
            cluster.decommission(slow % nodes + 1);
            cluster.converge();
            assertTogether(cluster, GROUP, nodes + " nodes, after a decommission");
            assertThat(cluster.leaders()).doesNotContain(slow);
            assertThat(cluster.lastHome.value()).isNotEqualTo(slow);
        }
    }

    @Test
    void aBusyTenantGetsASliceOfItsOwn() {
        ModelCluster cluster = cluster(1, 3, 1);
        load(cluster, GROUP, tenant -> tenant == 20 ? 50 : 1, 1.5);
        cluster.converge();
        assertTogether(cluster, GROUP, "");
        for (int member = 0; member < GROUP.tables(); member++) {
            assertThat(cluster.regionOf(Tenants.key(member, 20)).keys())
                    .isEqualTo(new KeySpan(boundary(member, 20), boundary(member, 21)));
        }
    }

    @Test
    void ascendingValuesAreNotCut() {
        ModelCluster cluster = cluster(1, 3, 1);
        load(cluster, GROUP, _ -> 3, 1.5);
        cluster.requests.sort((one, other) -> one.slice(1).compareTo(other.slice(1)));
        cluster.converge();
        assertThat(cluster.splits).isZero();
    }

    @Test
    void aBusyTableBetweenTheMembersIsPlacedByItself() {
        ModelCluster cluster = cluster(1, 6, 1);
        load(cluster, GROUP, _ -> 2, 2.5);
        ByteSlice outside = ByteSlice.of(5, 7);
        cluster.requests.addAll(Collections.nCopies(60, outside));
        Collections.shuffle(cluster.requests, new Random(1));
        cluster.converge();
        assertTogether(cluster, GROUP, "");
        assertThat(cluster.regionOf(outside).keys())
                .isEqualTo(new KeySpan(ByteSlice.of(5), ByteSlice.of(6)));
    }

    @Test
    void aHomeThatIsBusyWithTimestampsGivesUpItsLastSlices() {
        ModelCluster cluster = cluster(1, 6, 1);
        load(cluster, GROUP, _ -> 2, 3);
        cluster.converge();
        assertThat(cluster.leaders()).contains(cluster.lastHome.value());

        cluster.useOfTimestamps = 95;
        cluster.converge();
        assertThat(cluster.groups)
                .noneMatch(group -> group.leader().equals(cluster.lastHome) && group.load() > 0);
    }

    @Test
    void aNewMemberIsCutAndJoinsTheSlicesWhereTheyAre() {
        ModelCluster cluster = cluster(1, 6, 1);
        load(cluster, GROUP, _ -> 2, 3.5);
        cluster.converge();
        List<Object> before = placesOfTenants(cluster);

        Tenants grown = new Tenants(GROUP.tables() + 1);
        cluster.rules = grown.rules();
        cluster.converge();
        assertTogether(cluster, grown, "");
        assertThat(placesOfTenants(cluster)).isEqualTo(before);
    }

    @Test
    void aRegionThatIsPlacedByHandDrawsItsSlice() {
        ModelCluster cluster = cutAt(30);
        cluster.moveLeader(Tenants.key(2, 40), 2);
        cluster.pin(cluster.regionOf(Tenants.key(2, 40)));
        cluster.converge();
        assertTogether(cluster, GROUP, "");
        assertThat(cluster.regionOf(Tenants.key(0, 40)).leader().value()).isEqualTo(2);
        assertThat(cluster.regionOf(Tenants.key(0, 10)).leader().value()).isEqualTo(3);
    }

    /// The first table has 20 GiB in regions that were split by size, and the balancer has scattered them.
    @Test
    void aLargeGroupIsCutBySizeAndSpreadInWholeSlices() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(9, 3);
        cluster.addRegion();
        IntStream.range(0, TENANTS).forEach(tenant -> cluster.splitAt(Tenants.key(0, tenant)));
        cluster.groupBytes = group -> group.keys().start().length() == 3 ? 340L << 20 : 0;
        cluster.converge();

        cluster.rules = GROUP.rules();
        cluster.converge();
        assertTogether(cluster, GROUP, "");
        assertThat(cluster.perNode(group -> group.members().voters(), cluster.groupBytes).getMin())
                .isGreaterThan(1L << 30);
    }

    @Test
    void nothingIsCutOrMovedWhileARegionOfTheGroupIsMissing() {
        ModelCluster cluster = cutAt(30);
        cluster.moveLeader(Tenants.key(1, 40), 2);
        assertThat(Scheduler.plan(cluster.state())).hasSize(1);
        cluster.groups.remove(cluster.regionOf(Tenants.key(3, 40)));
        assertThat(Scheduler.plan(cluster.state())).isEmpty();
    }

    @Test
    void slicesMergeOnlyOnOneLeaderAndWhileTheyAreSmall() {
        ModelCluster cluster = cutAt(30);
        assertThat(permitsMerge(cluster)).isTrue();
        cluster.groupBytes = _ -> 400L << 20;
        assertThat(permitsMerge(cluster)).isFalse();

        cluster = cutAt(30);
        cluster.moveLeader(Tenants.key(2, 40), 2);
        cluster.pin(cluster.regionOf(Tenants.key(2, 40)));
        cluster.converge();
        assertThat(permitsMerge(cluster)).isFalse();
    }

    @Test
    void noMergeIsPermittedWhileAVoterIsDown() {
        ModelCluster cluster = cutAt(30);
        cluster.kill(1);
        assertThat(permitsMerge(cluster)).isFalse();
    }

    @Test
    void idleSlicesMergeIntoOneRegionFromWhereverTheyAre() {
        for (int seed : Seeds.of(2, 100)) {
            Tenants group = new Tenants(6 - seed % 5);
            ModelCluster cluster = spreadAndIdle(seed, 9 + seed % 4, seed % 2 == 0 ? 1 : 3, group);
            cluster.mergesAt = _ -> true;
            cluster.converge();
            assertThat(cluster.groups).as("seed %d", seed).hasSize(1);
        }
    }

    /// Half of the members keep their boundaries, as large tables do, or those that were split by hand.
    @Test
    void slicesWhoseCutsStayAreNotMovedForMerges() {
        ModelCluster cluster = spreadAndIdle(1, 9, 1, GROUP);
        cluster.groupBytes = _ -> 50L << 20;
        cluster.converge();
        int moves = cluster.replicaMoves;
        cluster.mergesAt = key -> key.compareTo(GROUP.members().get(2).start()) >= 0;
        cluster.converge();
        assertTogether(cluster, GROUP, "");
        assertThat(cluster.replicaMoves).isEqualTo(moves);
    }

    @Test
    void aSliceIsNotCopiedToANodeThatIsShortOfSpace() {
        ModelCluster cluster = cutAt(30);
        cluster.addNodes(1, 1);
        cluster.shortOfSpace.add(new NodeId(4));
        cluster.moveReplica(Tenants.key(0, 40), 1, 4);
        cluster.converge();
        assertTogether(cluster, GROUP, "");
        assertThat(cluster.groups).noneMatch(each -> each.members().contains(new NodeId(4)));
    }

    @Test
    void aTenantThatIsTooLargeForOneNodeStaysSpreadWhileANodeIsFull() {
        ModelCluster cluster = cluster(1, 4, 1);
        IntStream.range(1, 50).forEach(row -> cluster.splitAt(ByteSlice.of(2, 7, row)));
        cluster.groupBytes = group -> group.keys().start().length() == 3 ? 400L << 20 : 0;
        cluster.converge();
        cluster.full.add(new NodeId(4));
        assertThat(new Plan(cluster.state()).groups)
                .filteredOn(group -> group.bytes > 0)
                .allMatch(PlannedGroup::isIndependent);
    }

    @Test
    void aMemberWithMoreReplicasHasThoseOfItsSliceAmongThem() {
        for (int member : List.of(0, 2)) {
            ModelCluster cluster = cluster(member, 9, 3);
            KeySpan keys = GROUP.members().get(member);
            cluster.splitAt(keys.start());
            cluster.splitAt(keys.end());
            cluster.setRule(keys, PlacementRule.DEFAULT.withReplicas(5));
            load(cluster, GROUP, _ -> 2, 5);
            cluster.converge();
            cluster.decommission(2);
            cluster.converge();
            for (int tenant = 0; tenant < TENANTS; tenant++) {
                GroupReport wide = cluster.regionOf(Tenants.key(member, tenant));
                GroupReport other = cluster.regionOf(Tenants.key(3, tenant));
                assertThat(wide.members().voters())
                        .hasSize(5)
                        .containsAll(other.members().voters());
                assertThat(wide.leader()).isEqualTo(other.leader());
            }
            cluster.setRule(keys, PlacementRule.DEFAULT);
            cluster.converge();
            assertTogether(cluster, GROUP, "with equal replicas");
        }
    }

    private static boolean permitsMerge(ModelCluster cluster) {
        cluster.mergesAt = key -> key.length() == 2;
        return IntStream.range(0, 30)
                .mapToObj(_ -> Scheduler.plan(cluster.state()))
                .flatMap(List::stream)
                .anyMatch(operator -> operator.step() instanceof Operator.PermitMerge);
    }

    /// A cluster whose load has spread the group, and then ended.
    private static ModelCluster spreadAndIdle(long seed, int nodes, int zones, Tenants group) {
        ModelCluster cluster = cluster(seed, nodes, zones);
        cluster.rules = group.rules();
        load(cluster, group, _ -> 2, 0.6 * nodes);
        cluster.converge();
        cluster.requests = List.of();
        return cluster;
    }

    private static ModelCluster cutAt(int tenant) {
        ModelCluster cluster = cluster(1, 3, 1);
        for (int member = 0; member < GROUP.tables(); member++) {
            cluster.splitAt(GROUP.members().get(member).start());
            cluster.splitAt(boundary(member, tenant));
        }
        cluster.converge();
        return cluster;
    }

    private static ByteSlice boundary(int member, int tenant) {
        return GROUP.keyOf(member, ByteSlice.of(tenant));
    }

    private static ModelCluster cluster(long seed, int nodes, int zones) {
        ModelCluster cluster = new ModelCluster(seed);
        cluster.addNodes(nodes, zones);
        cluster.addRegion();
        cluster.rules = GROUP.rules();
        return cluster;
    }

    /// @param weights the requests a second of a tenant for each table
    /// @param nodes how many nodes the load would use fully
    private static void load(
            ModelCluster cluster, Tenants group, IntUnaryOperator weights, double nodes) {
        cluster.requests = new ArrayList<>();
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            for (int left = 4 * weights.applyAsInt(tenant); left > 0; left--) {
                cluster.requests.addAll(group.keysOf(tenant));
            }
        }
        Collections.shuffle(cluster.requests, new Random(1));
        cluster.capacity = (long) (cluster.requests.size() / nodes);
    }

    private static List<Object> placesOfTenants(ModelCluster cluster) {
        return IntStream.range(0, TENANTS)
                .<Object>mapToObj(tenant -> cluster.regionOf(Tenants.key(0, tenant)).leader())
                .toList();
    }

    private static void assertTogether(ModelCluster cluster, Tenants group, String when) {
        for (int tenant = 0; tenant < TENANTS; tenant++) {
            List<GroupReport> regions =
                    group.keysOf(tenant).stream().map(cluster::regionOf).toList();
            assertThat(regions.stream().map(GroupReport::leader).distinct())
                    .as("leaders of tenant %d %s", tenant, when)
                    .hasSize(1);
            assertThat(regions.stream().map(each -> Set.copyOf(each.members().all())).distinct())
                    .as("replicas of tenant %d %s", tenant, when)
                    .hasSize(1);
        }
    }
}
