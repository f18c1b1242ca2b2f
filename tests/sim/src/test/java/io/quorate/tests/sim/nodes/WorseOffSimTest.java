package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.region.SplitConfig;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Leaders leave a node that is worse off than the others. Node 1 leads at first, and node N is in zone N modulo 3.
@Scaled
class WorseOffSimTest extends SqlOnNodes {
    private static final NodeId HOME = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final NodeId THIRD = new NodeId(3);
    private static final String EVENTS = "SELECT message FROM quorate_internal.events";
    private static final Duration IN_TIME = Duration.ofSeconds(15);

    WorseOffSimTest() {
        super(new Cluster.Layout(PlacementConfig.STANDARD, 3, SplitConfig.STANDARD));
        cluster.tickEvery(100);
    }

    @BeforeEach
    void split() {
        run(1, "ALTER TABLE t SPLIT AT (50)");
        pass(5);
        assertThat(leaders()).containsOnly(HOME).hasSize(4);
    }

    @ParameterizedTest
    @EnumSource(names = {"BROKEN_LINKS", "SLOW_DISK", "PAUSES", "SLOW_LINKS"})
    void leadersLeaveTogetherAndStayAway(Fault fault) {
        long terms = terms();
        inject(fault);
        awaitLeader(fault == Fault.BROKEN_LINKS ? THIRD : SECOND);
        assertAllServe();
        pass(Tier.size(5, 60));
        assertThat(health(SECOND).nodesWith(fault)).contains(HOME);
        repair();
        pass(Tier.size(16, 60));
        assertThat(terms()).as("each group has moved once").isEqualTo(terms + 4);
        assertThat(health(SECOND).nodesWith(fault)).isEmpty();
    }

    @Test
    @LongTier
    void aSlowNodeLeadsIfOnlyItReachesAll() {
        inject(Fault.SLOW_DISK);
        awaitLeader(SECOND);
        world.network().cut(SECOND, THIRD);
        awaitLeader(HOME);
        assertAllServe();
        assertNothingMoves(20);
    }

    @Test
    @LongTier
    void leadersSettleIfOnlyAnOutpacedNodeReachesAll() {
        world.machine(HOME).diskSpeed(DiskSpeed.syncing(Duration.ofSeconds(2)));
        pass(15);
        world.network().partition(List.of(SECOND), List.of(THIRD));
        pass(25);
        awaitLeader(HOME);
        assertNothingMoves(40);
        assertAllServe();
    }

    @Test
    @LongTier
    void anOutpacedNodeLosesPinnedLeadersWhileOneOfFiveIsDown() {
        NodeId fifth = new NodeId(5);
        join(new NodeId(4), fifth);
        run(1, "ALTER TABLE t TRANSFER LEADER TO 1");
        world.machine(fifth).kill();
        pass(30);
        world.machine(HOME).diskSpeed(DiskSpeed.syncing(Duration.ofSeconds(2)));
        world.runFor(IN_TIME);
        assertThat(leaders()).hasSize(4).doesNotContain(HOME);
        assertNothingMoves(30);
    }

    @Test
    @LongTier
    void theNodeBesideOneSlowLinkLeads() {
        world.network().delay(HOME, SECOND, Duration.ofMillis(200));
        awaitLeader(THIRD);
        assertAllServe();
        assertNothingMoves(40);
    }

    @Test
    void nothingMovesWhenAllBecomeSlowOrRecover() {
        Cluster.NODES.forEach(this::slowDisk);
        inject(Fault.SLOW_LINKS);
        world.network().delay(SECOND, THIRD, Duration.ofMillis(200));
        assertNothingMoves(20);
        assertThat(health(HOME).nodesWith(Fault.SLOW_DISK)).isEqualTo(Cluster.NODES);
        repair();
        assertNothingMoves(15);
    }

    @Test
    void aPreferredZoneMayBeDistant() {
        run(1, "ALTER SYSTEM SET leader_zone = 'zone1'");
        delayHome(90);
        assertNothingMoves(20);
        assertThat(health(HOME).nodesWith(Fault.SLOW_LINKS)).isEmpty();
    }

    @Test
    @LongTier
    void pinnedAndPreferredLeadersReturnOnlyOnceTheFaultStopsRecurring() {
        run(1, "ALTER SYSTEM SET leader_zone = 'zone1'", "ALTER TABLE t TRANSFER LEADER TO 1");
        inject(Fault.SLOW_DISK);
        awaitLeader(SECOND);
        repair();
        assertNothingMoves(25);
        inject(Fault.SLOW_DISK);
        assertNothingMoves(12);
        repair();
        assertNothingMoves(60);
        awaitLeader(HOME);
    }

    @Test
    @LongTier
    void aDrainHandsOverToTheNodeThatIsBetterOff() {
        slowDisk(SECOND);
        pass(12);
        long terms = terms();
        Cluster.Node home = cluster.node(HOME);
        world.run(home.env(), () -> home.raft().resign(IN_TIME.toNanos()));
        awaitLeader(THIRD);
        assertThat(terms()).isEqualTo(terms + 4);
    }

    @Test
    void aNodeWhoseDiskStallsSaysSoAndEnds() {
        inject(Fault.STALLED_DISK);
        pass(10);
        for (NodeId asked : List.of(HOME, THIRD)) {
            Cluster.Node node = cluster.node(asked);
            assertThat(world.call(node.env(), node.raft()::health).getFirst().state())
                    .isEqualTo(NodeHealth.State.STALLED);
        }
        assertThat(sql(2, EVENTS)).contains("the disk of node 1 has stalled");
        run(3, "UPDATE t SET id = id");
        pass(8);
        assertThat(world.halts()).isEmpty();
        pass(4);
        assertThat(world.halts()).extracting(SimWorld.Halt::node).containsExactly(HOME);
        assertThat(sql(3, EVENTS)).containsOnlyOnce("node 1 reports a stalled disk");
    }

    @Test
    void aGatewayWithoutAReplicaDoesNotWaitForASilentLeader() {
        NodeId gateway = new NodeId(4);
        join(gateway);
        Cluster.Node node = cluster.node(gateway);
        world.run(node.env(), () -> node.raft().resign(0));
        assertThat(sql(4, "SELECT count(*) FROM t")).isEqualTo("100");
        world.machine(HOME).pause();
        pass(10);
        assertThat(status(gateway).replicas()).isLessThan(2);
        long beganNanos = world.nowNanos();
        assertThat(sql(4, "SELECT id FROM t WHERE id IN (1, 40, 70) ORDER BY id"))
                .isEqualTo("1\n40\n70");
        assertThat(Duration.ofNanos(world.nowNanos() - beganNanos))
                .isLessThan(Duration.ofSeconds(1));
    }

    private void inject(Fault fault) {
        switch (fault) {
            case STALLED_DISK -> world.machine(HOME).stallDisk();
            case BROKEN_LINKS -> world.network().partition(List.of(HOME), List.of(SECOND));
            case SLOW_DISK -> slowDisk(HOME);
            case PAUSES ->
                    world.machine(HOME).throttle(Duration.ofMillis(300), Duration.ofMillis(200));
            case SLOW_LINKS -> delayHome(200);
        }
    }

    /// Too mild to cost a lease.
    private void slowDisk(NodeId node) {
        world.machine(node).diskSpeed(DiskSpeed.syncing(Duration.ofMillis(200)));
    }

    private void delayHome(int millis) {
        List.of(SECOND, THIRD)
                .forEach(other -> world.network().delay(HOME, other, Duration.ofMillis(millis)));
    }

    private void repair() {
        world.network().heal();
        world.machine(HOME).unthrottle();
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(DiskSpeed.FAST));
    }

    private void awaitLeader(NodeId node) {
        await(
                node + " leads all",
                IN_TIME,
                () -> leaders().equals(List.of(node, node, node, node)));
    }

    private void assertAllServe() {
        Cluster.NODES.forEach(node -> run(node.value(), "UPDATE t SET id = id WHERE id % 30 = 1"));
    }

    private void assertNothingMoves(int seconds) {
        long terms = terms();
        pass(seconds);
        assertThat(terms()).as("%s", cluster).isEqualTo(terms);
    }

    private List<NodeId> leaders() {
        return groups().filter(GroupStatus::leading)
                .map(group -> Objects.requireNonNull(group.leader()))
                .toList();
    }

    private long terms() {
        return groups().filter(GroupStatus::leading).mapToLong(GroupStatus::term).sum();
    }

    private ClusterHealth health(NodeId node) {
        return cluster.node(node).raft().clusterHealth();
    }

    private void pass(int seconds) {
        world.runFor(Duration.ofSeconds(seconds));
    }
}
