package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// A cluster without faults that has the table `t`, and an operator's means to work on it.
abstract class SqlOnNodes {
    final SimWorld world;
    final Engines engines = new Engines();
    final Cluster cluster;

    SqlOnNodes(SplitConfig split) {
        this(new Cluster.Layout(PlacementConfig.STANDARD, 1, split));
    }

    SqlOnNodes(Cluster.Layout layout) {
        this(1, layout);
    }

    SqlOnNodes(long seed, Cluster.Layout layout) {
        world = new SimWorld(seed);
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, engines::start);
    }

    @BeforeEach
    void open() {
        cluster.replicateBy(engines::policyOf);
        cluster.mergeBy(engines::mergePolicyOf);
        await("the nodes open", cluster::isOpen);
        run(1, "CREATE TABLE t (id INT PRIMARY KEY)");
        run(1, "INSERT INTO t SELECT generate_series(1, 100)");
    }

    @AfterEach
    void close() {
        world.close();
    }

    void join(NodeId... spares) {
        Administrator administrator = new Administrator(world, cluster);
        for (NodeId spare : spares) {
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        await(
                "all see each other",
                () ->
                        cluster.isOpen()
                                && cluster.running().stream()
                                        .allMatch(node ->
                                                node.raft().nodes().stream()
                                                                .filter(other ->
                                                                        other.liveness()
                                                                                == NodeStatus
                                                                                        .Liveness
                                                                                        .LIVE)
                                                                .count()
                                                        == cluster.running().size()));
    }

    NodeStatus status(NodeId node) {
        return cluster.node(node).raft().nodes().stream()
                .filter(each -> each.node().id().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /// How many voters each group with a leader has, in the order of their ids; 0 while they change.
    List<Integer> voters() {
        return groups().filter(GroupStatus::leading)
                .sorted(Comparator.comparing(GroupStatus::group))
                .map(GroupStatus::members)
                .map(members ->
                        members.all().equals(members.voters()) ? members.voters().size() : 0)
                .toList();
    }

    Stream<GroupStatus> groups() {
        return cluster.running().stream().flatMap(node -> Cluster.groupsOf(node).stream());
    }

    void await(String what, BooleanSupplier condition) {
        await(what, Duration.ofMinutes(1), condition);
    }

    void await(String what, Duration most, BooleanSupplier condition) {
        long deadline = world.nowNanos() + most.toNanos();
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() > deadline) {
                throw new AssertionError("not within " + most + ": " + what + "; " + cluster);
            }
            world.runFor(Duration.ofMillis(250));
        }
    }

    void run(int gateway, String... statements) {
        assertThat(sql(gateway, statements)).isEmpty();
    }

    /// In a session of its own: the rows of the last statement, or the first error.
    String sql(int gateway, String... statements) {
        Cluster.Node node = cluster.node(new NodeId(gateway));
        SqlConversation session = world.call(node.env(), () -> engines.converse(node));
        String result = execute(node, session, statements);
        world.run(node.env(), session::close);
        return result;
    }

    String execute(Cluster.Node node, SqlConversation session, String... statements) {
        return world.call(
                node.env(),
                () -> {
                    try {
                        List<@Nullable Object[]> rows = List.of();
                        for (String statement : statements) {
                            rows = session.execute(statement);
                        }
                        return rows.stream()
                                .map(row ->
                                        Stream.of(row)
                                                .map(String::valueOf)
                                                .collect(Collectors.joining(" ")))
                                .collect(Collectors.joining("\n"));
                    } catch (QuorateException error) {
                        return error.code().sqlState() + " " + error.message();
                    }
                });
    }
}
