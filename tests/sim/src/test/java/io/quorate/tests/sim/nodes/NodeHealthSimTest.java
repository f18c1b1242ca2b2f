package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node counts as live only when the cluster can do without another one.
class NodeHealthSimTest extends SqlOnNodes {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId THIRD = new NodeId(3);

    NodeHealthSimTest() {
        super(SplitConfig.STANDARD);
    }

    /// @param leader of the regions when node 3 goes back in time
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNodeOnAnOlderCopyOfItsDiskHeals(int leader) {
        run(1, "ALTER TABLE t SPLIT AT (20)");
        awaitAllLive();
        Runnable startFromCopy = cluster.copyDisk(THIRD);
        run(1, "ALTER TABLE t SPLIT AT (50), (80)");
        run(1, "ALTER TABLE t TRANSFER LEADER TO " + leader);
        run(1, "UPDATE t SET id = id + 1");
        world.runFor(Duration.ofSeconds(30));

        startFromCopy.run();

        await("node 3 says that it recovers", () -> stateOfThird() == State.RECOVERING);
        await("regions are under-replicated", () -> underReplicated() > 0);
        await("node 3 is live", Duration.ofMinutes(2), () -> stateOfThird() == State.LIVE);
        assertThat(cluster.isWhole()).as("%s", cluster).isTrue();
        assertThat(underReplicated()).isZero();
        servesWithoutSecond();
    }

    @Test
    void aNodeThatExitsIsNotLiveAgainBeforeItHasCaughtUp() {
        awaitAllLive();
        world.machine(THIRD).kill();
        assertThat(stateOfThird()).isEqualTo(State.UNREACHABLE);
        await("all groups are under-replicated", () -> underReplicated() == 2);
        await(
                "the gauge follows",
                () ->
                        cluster.running().stream()
                                        .mapToLong(node ->
                                                node.env()
                                                        .metrics()
                                                        .snapshot()
                                                        .getOrDefault(
                                                                "quorate_raftstore_under_replicated_groups",
                                                                0L))
                                        .sum()
                                == 2);

        world.machine(THIRD).restart();
        cluster.loseDisk(world.machine(THIRD));

        await("node 3 says that it recovers", () -> stateOfThird() == State.RECOVERING);
        awaitAllLive();
        assertThat(cluster.isWhole()).as("%s", cluster).isTrue();
        servesWithoutSecond();
    }

    /// A recovery leaves such a map too: all former nodes are removed.
    @Test
    void removedNodesDoNotCountTowardsTheReplicasOfARule() {
        join(new NodeId(4), new NodeId(5), new NodeId(6), new NodeId(7));

        Administrator administrator = new Administrator(world, cluster);
        for (int id = 1; id <= 4; id++) {
            NodeId leaving = new NodeId(id);
            world.run(world.env(), () -> administrator.decommission(leaving));
            await(
                    "the node is removed",
                    () -> cluster.node(new NodeId(5)).tso().registry().map().isRemoved(leaving));
            cluster.retire(leaving);
        }

        PlacementRules rules =
                new PlacementRules(
                        List.of(), PlacementRule.DEFAULT.withReplicas(4), Map.of(), List.of());
        cluster.running().forEach(node -> node.raft().regionPlacement().follow(() -> rules));

        await("three nodes are healthy", () -> sql(5, "SHOW HEALTH").contains("null healthy"));
    }

    @Test
    void groupsAreUnavailableOnlyWithoutAMajority() {
        awaitAllLive();
        world.machine(THIRD).kill();
        world.runFor(Duration.ofSeconds(10));
        assertThat(unavailable()).isZero();

        world.machine(new NodeId(2)).kill();
        await("the oracle and the region are unavailable", () -> unavailable() == 2);

        world.machine(THIRD).restart();
        await("they have leaders again", () -> unavailable() == 0);
    }

    @Test
    void aGroupThatChangesItsLeaderIsAvailable() {
        run(1, "ALTER TABLE t SPLIT AT (20), (50), (80)");
        awaitAllLive();
        for (int turn = 0; turn < 30; turn++) {
            Cluster.Node node = cluster.node(Cluster.NODES.get(turn % Cluster.NODES.size()));
            node.env()
                    .tasks()
                    .start(
                            "drain",
                            () -> {
                                node.raft().resign(Duration.ofSeconds(5).toNanos());
                                node.raft().resume();
                            });
            for (int check = 0; check < 5; check++) {
                assertThat(unavailable()).as("turn %d", turn).isZero();
            }
            world.runFor(Duration.ofSeconds(2));
        }
    }

    @Test
    void aGroupIsAvailableBeforeItsLeadersFirstHeartbeatArrives() {
        run(1, "ALTER TABLE t TRANSFER LEADER TO 3");
        awaitAllLive();
        world.network().partition(List.of(FIRST), List.of(THIRD));
        world.runFor(Duration.ofSeconds(10));
        world.network().heal();

        assertThat(unavailable()).isZero();
    }

    @Test
    void aNodeThatStartsLaterIsSeenAsSoonAsItSeesTheOthers() {
        awaitAllLive();
        world.machine(THIRD).kill();
        cluster.losePowerAndRestart(FIRST);
        world.runFor(Duration.ofMillis(10_300));
        assertThat(sees(FIRST, THIRD)).isFalse();

        world.machine(THIRD).restart();
        cluster.losePowerAndRestart(THIRD);
        assertThat(
                        world.runUntil(
                                () -> cluster.isOpen() && sees(THIRD, FIRST),
                                Duration.ofMinutes(1)))
                .isTrue();

        assertThat(sees(FIRST, THIRD)).isTrue();
    }

    private boolean sees(NodeId observer, NodeId other) {
        return cluster.node(observer).raft().nodes().stream()
                .anyMatch(
                        node -> node.node().id().equals(other) && node.liveness() == Liveness.LIVE);
    }

    private int unavailable() {
        return health().stream()
                .mapToInt(node -> Objects.requireNonNullElse(node.unavailable(), 0))
                .sum();
    }

    private void servesWithoutSecond() {
        world.machine(new NodeId(2)).pause();
        await("every region commits", () -> sql(1, "UPDATE t SET id = id").isEmpty());
        assertThat(sql(3, "SELECT count(*) FROM t")).isEqualTo("100");
    }

    private void awaitAllLive() {
        await("all are live", () -> health().stream().allMatch(node -> node.state() == State.LIVE));
    }

    private State stateOfThird() {
        return health().getLast().state();
    }

    private int underReplicated() {
        return health().stream()
                .mapToInt(node -> Objects.requireNonNullElse(node.underReplicated(), 0))
                .sum();
    }

    private List<NodeHealth> health() {
        Cluster.Node first = cluster.node(FIRST);
        return world.call(first.env(), () -> first.tso().registry().health());
    }
}
