package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Where the leaders of a lightly loaded cluster are.
class PlacementSimTest extends SqlOnNodes {
    private int generation;

    PlacementSimTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void leadersAreTogetherAfterSplitsAndFailoversAndCommitInOneRound() {
        run(1, "ALTER TABLE t SPLIT AT (10), (20), (30), (40), (50), (60), (70), (80), (90)");
        int first = awaitHome(Duration.ofSeconds(3));
        world.machine(new NodeId(first)).kill();
        world.runFor(Duration.ofSeconds(3));
        int second = awaitHome(Duration.ofSeconds(5));
        world.machine(new NodeId(first)).restart();
        world.runFor(Duration.ofSeconds(35));
        assertThat(leaders()).as("a node that returns takes nothing").containsExactly(second);

        Cluster.Node node = cluster.node(new NodeId(second));
        SqlConversation session = world.call(node.env(), () -> engines.converse(node));
        assertThat(execute(node, session, "SELECT count(*) FROM t")).isEqualTo("100");
        long before = world.call(node.env(), session::roundTrips);
        assertThat(execute(node, session, "DELETE FROM t WHERE id % 10 = 5")).isEmpty();
        assertThat(world.call(node.env(), session::roundTrips) - before).isEqualTo(1);
    }

    @Test
    void placementByHandOutlastsSplitsRestartsAndTimeUntilItIsReleased() {
        run(1, "ALTER TABLE t SPLIT AT (50)");
        int home = awaitHome(Duration.ofSeconds(3));
        int other = home % 3 + 1;
        run(home, "ALTER TABLE t TRANSFER LEADER TO " + other, "ALTER TABLE t SPLIT AT (25), (75)");
        world.runFor(Duration.ofSeconds(5));
        assertThat(leadersOfTable(home)).hasSize(4).containsOnly(other);

        // The node that took the first request forgets it, as it does after ten minutes.
        for (int node : List.of(home, other)) {
            world.machine(new NodeId(node)).losePower();
            world.runFor(Duration.ofSeconds(5));
            world.machine(new NodeId(node)).restart();
            world.runFor(Duration.ofSeconds(3));
        }
        assertThat(leadersOfTable(home)).doesNotContain(other);
        await(
                "the leaders return",
                () -> leadersOfTable(home).equals(List.of(other, other, other, other)));
        world.runFor(Duration.ofSeconds(5));
        assertThat(leaders()).hasSize(2);

        run(home, "ALTER TABLE t TRANSFER LEADER TO DEFAULT");
        assertThat(awaitHome(Duration.ofSeconds(5))).isNotEqualTo(other);
        assertThat(sql(home, "ALTER TABLE t TRANSFER LEADER TO 0"))
                .isEqualTo("42704 node 0 does not exist");
    }

    @Test
    void leadersFollowClientsThatStayButNotThoseThatRoam() {
        run(1, "ALTER TABLE t SPLIT AT (50)");
        int home = awaitHome(Duration.ofSeconds(3));
        int other = home % 3 + 1;
        for (int turn = 0; turn < 3; turn++) {
            queryAt((home + turn) % 3 + 1);
            world.runFor(Duration.ofSeconds(12));
            assertThat(leaders()).containsExactly(home);
        }
        queryAt(other);
        await("the leaders follow", Duration.ofSeconds(45), () -> leaders().equals(List.of(other)));
    }

    @Test
    void showNodesTellsTheUseOfProcessors() {
        world.machine(new NodeId(2)).processor().occupy(0.4);
        world.runFor(Duration.ofSeconds(7));
        assertThat(sql(1, "SHOW NODES").lines().map(line -> line.split(" ", -1)[13]))
                .containsExactly("0", "40", "0");
    }

    /// Moves the one client, which sends about 25 statements a second.
    private void queryAt(int gateway) {
        int current = ++generation;
        Cluster.Node node = cluster.node(new NodeId(gateway));
        Runnable client =
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        while (generation == current) {
                            session.execute("SELECT id FROM t WHERE id = 7");
                            node.env().tasks().sleepNanos(40_000_000);
                        }
                    }
                };
        node.env().tasks().start("client", client);
    }

    private int awaitHome(Duration most) {
        await("one node leads the oracle and all regions", most, () -> leaders().size() == 1);
        RaftGroup oracle =
                cluster.node(new NodeId(leaders().getFirst())).raft().group(GroupId.ORACLE);
        assertThat(oracle != null && oracle.status().leading()).isTrue();
        return leaders().getFirst();
    }

    private List<Integer> leaders() {
        return cluster.running().stream()
                .filter(node -> Cluster.groupsOf(node).stream().anyMatch(GroupStatus::leading))
                .map(node -> node.id().value())
                .toList();
    }

    private List<Integer> leadersOfTable(int gateway) {
        return Stream.of(sql(gateway, "SHOW REGIONS FROM TABLE t").split("\n"))
                .map(row -> row.split(" ", -1)[3])
                .map(leader -> leader.equals("null") ? 0 : Integer.parseInt(leader))
                .toList();
    }
}
