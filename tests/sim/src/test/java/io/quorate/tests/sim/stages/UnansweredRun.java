package io.quorate.tests.sim.stages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;

/// Queries in stages that end before they are answered: the other nodes keep nothing of them.
final class UnansweredRun {
    private static final Duration OPENING_MAX = Duration.ofSeconds(30);
    private static final Duration FORGETTING_MAX = Duration.ofSeconds(60);
    private static final Duration CANCELLING_MAX = Duration.ofMillis(20);
    private static final NodeId GATEWAY = Cluster.NODES.getFirst();
    private static final List<NodeId> OTHERS = Cluster.NODES.subList(1, Cluster.NODES.size());

    private final SimWorld world;
    private final Cluster cluster;
    private final SqlConversation sql;

    private UnansweredRun(SimWorld world) {
        this.world = world;
        Engines engines = new Engines();
        cluster = new Cluster(world, Cluster.Switches.NONE, engines::start);
        assertThat(world.runUntil(cluster::isOpen, OPENING_MAX)).as("the nodes open").isTrue();
        Cluster.Node gateway = cluster.node(GATEWAY);
        sql = world.call(gateway.env(), () -> engines.converse(gateway));
        world.run(
                gateway.env(),
                () -> {
                    StagesTables.open(sql);
                    sql.execute("SET distributed_queries = on");
                });
    }

    /// The node that was asked dies.
    static void loseGateway(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            UnansweredRun run = new UnansweredRun(world);
            run.ask(() -> {});
            run.awaitTasks();
            world.machine(GATEWAY).kill();
            run.expectNothingKept(FORGETTING_MAX);
        }
    }

    /// The user has had enough.
    static void cancel(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            UnansweredRun run = new UnansweredRun(world);
            boolean[] cancelled = new boolean[1];
            run.ask(() -> cancelled[0] = true);
            run.awaitTasks();
            run.sql.cancel();
            assertThat(world.runUntil(() -> cancelled[0], CANCELLING_MAX)).isTrue();
            run.expectNothingKept(CANCELLING_MAX);
        }
    }

    private void ask(Runnable cancelled) {
        cluster.node(GATEWAY)
                .env()
                .tasks()
                .start(
                        "question",
                        () -> {
                            try {
                                StagesTables.ask(sql, StagesTables.QUERIES.getFirst());
                            } catch (QuorateException error) {
                                assertThat(error.code()).isEqualTo(ErrorCode.QUERY_CANCELED);
                                cancelled.run();
                            }
                        });
    }

    private void awaitTasks() {
        assertThat(world.runUntil(() -> kept("stage_queries_count") == OTHERS.size(), OPENING_MAX))
                .as("both others work for the query")
                .isTrue();
    }

    private void expectNothingKept(Duration most) {
        boolean isGone =
                world.runUntil(
                        () ->
                                kept("stage_queries_count") == 0
                                        && kept("temporary_files") == 0
                                        && kept("query_memory_bytes") == 0,
                        most);
        assertThat(isGone).as("nothing is kept").isTrue();
    }

    private long kept(String name) {
        return OTHERS.stream()
                .mapToLong(node ->
                        cluster.node(node)
                                .env()
                                .metrics()
                                .snapshot()
                                .getOrDefault("quorate_sql_" + name, 0L))
                .sum();
    }
}
