package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Tasks.Task;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.region.SplitConfig;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clients of the other nodes hardly notice that the leading node is drained and stopped.
@Scaled
class DrainPauseSimTest {
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);
    private static final long RESIGN_NANOS = 5_000_000_000L;
    private static final long THINK_NANOS = 30_000_000L;

    static LongStream seeds() {
        return Seeds.from(1, 1, 10).longs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noStatementFailsOrWaitsLong(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            new Run(world).run();
        }
    }

    private static final class Run {
        private final SimWorld world;
        private final Engines engines = new Engines(GarbageConfig.STANDARD);
        private final Cluster cluster;
        private final List<String> slow = new ArrayList<>();
        private String phase = "before";
        private boolean isOver;

        Run(SimWorld world) {
            this.world = world;
            cluster = Cluster.withoutCollector(world, SplitConfig.STANDARD, engines::start);
        }

        void run() {
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
            execute(
                    cluster.running().getFirst(),
                    "CREATE TABLE customer (id int PRIMARY KEY, spent int)",
                    "CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customer)",
                    "CREATE TABLE rare (id int PRIMARY KEY)",
                    "INSERT INTO customer SELECT generate_series(0, 9), 0",
                    "ALTER TABLE customer SPLIT AT (2)",
                    "ALTER TABLE orders SPLIT AT (0)",
                    "ALTER TABLE rare SPLIT AT (0)");
            world.runFor(Duration.ofMillis(5_000 + world.random("phase").nextInt(1_000)));
            Cluster.Node leader = cluster.node(cluster.running().getFirst().tso().leader());
            List<Cluster.Node> others =
                    cluster.running().stream().filter(node -> !node.equals(leader)).toList();
            Cluster.Node other = others.getLast();
            Cluster.NODES.forEach(
                    node -> world.machine(node).diskSpeed(DiskSpeed.syncing(Duration.ofMillis(2))));
            execute(
                    other,
                    "SELECT * FROM rare WHERE id = 1"); // caches a route that the drain outdates
            execute(leader, "INSERT INTO orders (customer) VALUES (0)"); // owns the sequence
            List<Task> clients =
                    others.stream()
                            .map(node -> node.env().tasks().start("client", () -> order(node)))
                            .toList();
            world.runFor(Duration.ofMillis(500));
            slow.clear();

            phase = "drain";
            world.run(
                    leader.env(),
                    () -> {
                        leader.raft().resign(RESIGN_NANOS);
                        engines.of(leader.id()).resign(RESIGN_NANOS);
                    });
            assertThat(Cluster.groupsOf(leader)).noneMatch(GroupStatus::leading);
            world.runFor(Duration.ofMillis(500));

            phase = "closing";
            world.run(
                    leader.env(),
                    () -> {
                        engines.of(leader.id()).close();
                        cluster.regionsOf(leader.id()).close();
                    });
            world.after(
                    Duration.ofMillis(500),
                    () -> {
                        phase = "stopped";
                        world.machine(leader.id()).kill();
                    });
            execute(other, "SELECT * FROM rare WHERE id = 1");
            world.runFor(Duration.ofSeconds(4));
            isOver = true;
            world.run(world.env(), () -> clients.forEach(Task::join));

            assertThat(slow).isEmpty();
            assertThat(
                            execute(
                                            other,
                                            "SELECT count(*) > 50, count(*) - 1 = (SELECT sum(spent) FROM customer) FROM orders")
                                    .getFirst())
                    .containsExactly(true, true);
        }

        private void order(Cluster.Node node) {
            int id = node.id().value();
            try (SqlConversation sql = engines.converse(node)) {
                while (!isOver) {
                    timed(
                            sql,
                            "BEGIN",
                            "SELECT pg_advisory_xact_lock(" + id + ")",
                            "UPDATE customer SET spent = spent + 1 WHERE id = " + id,
                            "INSERT INTO orders (customer) VALUES (" + id + ")",
                            "COMMIT");
                    node.env().tasks().sleepNanos(THINK_NANOS);
                }
            }
        }

        private List<Object[]> execute(Cluster.Node node, String... statements) {
            return world.call(
                    node.env(),
                    () -> {
                        try (SqlConversation sql = engines.converse(node)) {
                            return timed(sql, statements);
                        }
                    });
        }

        private List<Object[]> timed(SqlConversation sql, String... statements) {
            List<Object[]> rows = List.of();
            for (String statement : statements) {
                long beganNanos = world.nowNanos();
                rows = sql.execute(statement);
                Duration took = Duration.ofNanos(world.nowNanos() - beganNanos);
                if (took.compareTo(PAUSE_MAX) > 0) {
                    slow.add(phase + ": " + took.toMillis() + " ms for " + statement);
                }
            }
            return rows;
        }
    }
}
