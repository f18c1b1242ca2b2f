package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;

/// A query in stages, in the middle of which one of the other nodes dies for good.
final class LostNodeRun {
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final NodeId GATEWAY = Cluster.NODES.getFirst();

    /// Of the first of the [StagesTables]' queries: two tables, a join, a grouping.
    private static final int STAGES = 4;

    private LostNodeRun() {}

    /// What came of it.
    ///
    /// @param repeated how many tasks were begun more than once
    record Outcome(long traceHash, long repeated) {}

    static Outcome run(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            Engines engines = new Engines();
            Cluster cluster = new Cluster(world, Cluster.Switches.NONE, engines::start);
            assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("nodes open").isTrue();
            Cluster.Node gateway = cluster.node(GATEWAY);
            SqlConversation sql = world.call(gateway.env(), () -> engines.converse(gateway));
            world.run(
                    gateway.env(),
                    () -> {
                        StagesTables.open(sql);
                        sql.execute("SET distributed_queries = on");
                        // Everything is known and compiled, so the time is that of the query.
                        StagesTables.ask(sql, StagesTables.queryOfSums());
                    });
            // An undisturbed run gives the time within which a loss meets the query.
            long startNanos = world.nowNanos();
            world.run(gateway.env(), () -> StagesTables.ask(sql, StagesTables.queryOfSums()));
            long queryNanos = world.nowNanos() - startNanos;
            long tasksBefore = StagesTables.metric(gateway, "tasks");
            long attemptsBefore = StagesTables.metric(gateway, "attempts");
            SimRandom random = world.random("loss");
            List<NodeId> others = Cluster.NODES.subList(1, Cluster.NODES.size());
            NodeId lost = others.get(random.nextInt(others.size()));
            NodeId spared = others.get(others.size() - 1 - others.indexOf(lost));
            long outputsBefore =
                    StagesTables.metric(gateway, "outputs")
                            + StagesTables.metric(cluster.node(spared), "outputs");
            world.after(
                    Duration.ofNanos(random.between(1, queryNanos)),
                    () -> world.machine(lost).kill());
            List<String> answer =
                    world.call(
                            gateway.env(), () -> StagesTables.ask(sql, StagesTables.queryOfSums()));
            assertThat(answer).isEqualTo(StagesTables.sumsByKind());
            assertThat(StagesTables.metric(gateway, "failures")).as("done at the gateway").isZero();
            long outputs =
                    StagesTables.metric(gateway, "outputs")
                            + StagesTables.metric(cluster.node(spared), "outputs")
                            - outputsBefore;
            long tasks = StagesTables.metric(gateway, "tasks") - tasksBefore;
            assertThat(tasks).as("tasks").isGreaterThan(STAGES);
            assertThat(outputs).as("outputs of the nodes that lived").isLessThanOrEqualTo(tasks);
            return new Outcome(
                    world.traceHash(),
                    StagesTables.metric(gateway, "attempts") - attemptsBefore - tasks);
        }
    }
}
