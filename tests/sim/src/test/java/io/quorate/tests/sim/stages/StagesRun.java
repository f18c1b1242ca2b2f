package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.Worker;
import io.quorate.tests.sim.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Queries in stages from every node of a cluster, under faults drawn from the seed, while regions are
/// split and their leaders moved. The tables do not change, so every answer is known.
final class StagesRun implements AutoCloseable {
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration FAULTS_LAST = Duration.ofSeconds(6);
    private static final long THINK_NANOS_MAX = 200_000_000;
    private static final int MOVES_THINK = 3;

    private final SimWorld world;
    private final Workers workers;
    private final Cluster cluster;
    private final Engines engines = new Engines();
    private final Map<String, List<String>> answers = new TreeMap<>();
    private int lives;
    private int answered;

    /// What came of a run.
    record Outcome(long traceHash, int answered, int faults) {}

    static Outcome run(long seed) {
        try (StagesRun run = new StagesRun(seed)) {
            return run.run();
        }
    }

    private StagesRun(long seed) {
        world = new SimWorld(seed);
        world.varyScans();
        workers = new Workers(world, FaultPlan.drawn(world.random("run"), FAULTS_LAST));
        cluster = new Cluster(world, Cluster.Switches.NONE, this::startEngine);
    }

    private Outcome run() {
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        world.run(
                first.env(),
                () -> {
                    SqlConversation sql = engines.converse(first);
                    StagesTables.open(sql);
                    sql.execute("SET distributed_queries = off");
                    StagesTables.QUERIES.forEach(
                            query -> answers.put(query, StagesTables.ask(sql, query)));
                });
        assertThat(answers.get(StagesTables.QUERIES.getFirst()))
                .isEqualTo(StagesTables.sumsByKind());
        for (var id : Cluster.NODES) {
            Cluster.Node node = cluster.node(id);
            world.run(node.env(), () -> startWorkers(node));
        }
        int faults = workers.workThroughFaults();
        judgeStages(cluster.node(Cluster.NODES.getLast()));
        return new Outcome(world.traceHash(), answered, faults);
    }

    /// Without faults all of it is done in stages.
    private void judgeStages(Cluster.Node node) {
        long failures = StagesTables.metric(node, "failures");
        long attempts = StagesTables.metric(node, "attempts");
        world.run(
                node.env(),
                () -> {
                    SqlConversation sql = spreading(node);
                    for (String query : StagesTables.QUERIES) {
                        assertThat(StagesTables.ask(sql, query)).isEqualTo(answers.get(query));
                    }
                });
        assertThat(StagesTables.metric(node, "failures")).isEqualTo(failures);
        assertThat(StagesTables.metric(node, "attempts") - attempts)
                .isGreaterThan(3L * StagesTables.QUERIES.size());
    }

    @Override
    public void close() {
        world.close();
    }

    /// In each life of a node.
    private void startEngine(Cluster.Node node) {
        engines.start(node);
        if (!answers.isEmpty()) {
            startWorkers(node);
        }
    }

    private SqlConversation spreading(Cluster.Node node) {
        SqlConversation sql = engines.converse(node);
        sql.execute("SET distributed_queries = on");
        return sql;
    }

    private void startWorkers(Cluster.Node node) {
        int life = ++lives;
        SimRandom random = world.random("stages " + life);
        SqlConversation asking = spreading(node);
        SqlConversation splitting = engines.converse(node);
        LeaderMover mover = new LeaderMover(node, world.random("moves " + life));
        workers.started(
                node.id(),
                List.of(
                        new Worker(
                                world,
                                node.env(),
                                "questions " + life,
                                THINK_NANOS_MAX,
                                () -> ask(asking, StagesTables.drawQuery(random))),
                        new Worker(
                                world,
                                node.env(),
                                "splits and moves " + life,
                                MOVES_THINK * THINK_NANOS_MAX,
                                () ->
                                        random.chance(0.5)
                                                ? mover.move()
                                                : split(splitting, random))));
    }

    private boolean ask(SqlConversation sql, String query) {
        try {
            List<String> answer = StagesTables.ask(sql, query);
            assertThat(answer)
                    .as(query)
                    .isEqualTo(Check.present(answers.get(query), "all answers are known"));
            answered++;
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            sql.rollback();
            return false;
        }
    }

    private static boolean split(SqlConversation sql, SimRandom random) {
        try {
            sql.execute("ALTER TABLE sale SPLIT AT (" + random.nextInt(StagesTables.SALES) + ")");
            return true;
        } catch (QuorateException error) {
            // Another node may be at it.
            if (error.code() != ErrorCode.OBJECT_IN_USE) {
                Statements.checkAborted(error);
            }
            sql.rollback();
            return false;
        }
    }
}
