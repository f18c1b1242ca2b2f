package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the readiness probe asks of a store: a node is catching up for as long as the cluster cannot spare another one.
class CatchingUpSimTest extends SqlOnNodes {
    private static final NodeId THIRD = new NodeId(3);

    CatchingUpSimTest() {
        super(SplitConfig.STANDARD);
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "5, 1"})
    void aWipedNodeCatchesUpUntilItsGroupsAreRepaired(int nodes, int leader) {
        spreadOver(nodes);
        run(1, "ALTER TABLE t TRANSFER LEADER TO " + leader);
        world.runFor(Duration.ofSeconds(10));
        cluster.loseDisk(world.machine(THIRD));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();

        await("node 3 has caught up", () -> !isCatchingUp(cluster.node(THIRD)));
        Map<GroupId, Long> votingReplicas =
                cluster.running().stream()
                        .flatMap(node ->
                                Cluster.groupsOf(node).stream()
                                        .filter(group -> group.voters().contains(node.id())))
                        .collect(Collectors.groupingBy(GroupStatus::group, Collectors.counting()));
        assertThat(votingReplicas.values())
                .as("%s", cluster)
                .isNotEmpty()
                .allMatch(count -> count >= 3);
    }

    @Test
    void aRegionWithoutAMajorityDoesNotKeepAReconnectedNodeFromClients() {
        spreadOver(5);
        List<NodeId> oracle =
                groups().filter(group -> group.leading() && group.group().equals(GroupId.ORACLE))
                        .findFirst()
                        .orElseThrow()
                        .voters();
        List<NodeId> voters =
                groups()
                        .filter(GroupStatus::leading)
                        .map(GroupStatus::voters)
                        .filter(each -> !Set.copyOf(each).equals(Set.copyOf(oracle)))
                        .findFirst()
                        .orElseThrow()
                        .stream()
                        .sorted(Comparator.comparing(oracle::contains))
                        .toList();
        NodeId survivor = voters.getLast();
        voters.subList(0, 2).forEach(node -> world.machine(node).kill());
        world.network()
                .partition(
                        List.of(survivor),
                        cluster.running().stream()
                                .map(Cluster.Node::id)
                                .filter(id -> !id.equals(survivor))
                                .toList());
        await("the node is cut off", () -> isCatchingUp(cluster.node(survivor)));
        world.network().heal();
        await("it has caught up where it can", () -> !isCatchingUp(cluster.node(survivor)));
    }

    private void spreadOver(int nodes) {
        run(1, "ALTER TABLE t SPLIT AT (20), (40), (60), (80)");
        join(IntStream.rangeClosed(4, nodes).mapToObj(NodeId::new).toArray(NodeId[]::new));
        world.runFor(Duration.ofSeconds(15));
        await(
                "all have caught up",
                () ->
                        voters().stream().allMatch(count -> count == 3)
                                && cluster.running().stream().noneMatch(this::isCatchingUp));
    }

    private boolean isCatchingUp(Cluster.Node node) {
        return world.call(node.env(), () -> node.raft().isCatchingUp());
    }
}
