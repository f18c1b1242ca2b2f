package io.quorate.tests.sim.slow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Three nodes with the shipped Raft timing and log segments, the table `t` in two regions, and clients that record their waits and errors.
final class TimedCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(50);

    final SimWorld world;
    private final Engines engines = new Engines();
    private final Cluster cluster;

    TimedCluster(long seed) {
        this(seed, _ -> {});
    }

    TimedCluster(long seed, Consumer<TimedCluster> beforeBootstrap) {
        world = new SimWorld(seed);
        cluster = new Cluster(world, engines::start);
        cluster.collectNoGarbage(); // The engines start their own collector.
        cluster.tickEvery(100);
        cluster.logInSegmentsOf(64 << 20);
        beforeBootstrap.accept(this);
        awaitOpen();
        run(
                Cluster.NODES.getFirst(),
                "CREATE TABLE t (id int PRIMARY KEY, n int)",
                "INSERT INTO t SELECT generate_series(1, 100), 0",
                "ALTER TABLE t SPLIT AT (50)");
        world.runFor(Duration.ofSeconds(3));
    }

    /// Repeats statements in one session, at least once.
    final class Client {
        private final List<String> errors = new ArrayList<>();
        private long longestNanos;
        private String slowest = "";
        private long rounds;
        private boolean isStopping;
        private boolean isDone;

        private void work(Cluster.Node node, Duration pause, List<String> statements) {
            long beganNanos = world.nowNanos();
            try (SqlConversation session = engines.converse(node)) {
                do {
                    for (String statement : statements) {
                        try {
                            session.execute(statement);
                        } catch (QuorateException error) {
                            errors.add(
                                    statement
                                            + ": "
                                            + error.code().sqlState()
                                            + " "
                                            + error.message());
                        }
                    }
                    if (world.nowNanos() - beganNanos > longestNanos) {
                        longestNanos = world.nowNanos() - beganNanos;
                        slowest =
                                statements
                                        + " on "
                                        + node.id()
                                        + " at "
                                        + Duration.ofNanos(beganNanos);
                    }
                    rounds++;
                    node.env().tasks().sleepNanos(pause.toNanos());
                    beganNanos = world.nowNanos();
                } while (!isStopping);
            }
            isDone = true;
        }

        void stop() {
            isStopping = true;
        }

        /// Stops the client, checks that all its rounds succeeded in time, and returns their number. The first includes the login.
        long finishWithin(Duration most) {
            stop();
            assertThat(world.runUntil(() -> isDone, PATIENCE)).as("the client ends").isTrue();

            assertThat(errors).isEmpty();
            assertThat(Duration.ofNanos(longestNanos)).as(slowest).isLessThanOrEqualTo(most);
            return rounds;
        }
    }

    Client start(NodeId gateway, Duration pause, String... statements) {
        Client client = new Client();
        Cluster.Node node = cluster.node(gateway);
        node.env().tasks().start("client", () -> client.work(node, pause, List.of(statements)));
        return client;
    }

    void run(NodeId gateway, String... statements) {
        start(gateway, Duration.ZERO, statements).finishWithin(PATIENCE);
    }

    /// How long the last statement takes to fail with the code, in a new session.
    Duration timeToFail(NodeId gateway, ErrorCode code, String setup, String statement) {
        Cluster.Node node = cluster.node(gateway);
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        session.execute(setup);
                        long beganNanos = world.nowNanos();
                        assertThatThrownBy(() -> session.execute(statement))
                                .isInstanceOfSatisfying(
                                        QuorateException.class,
                                        error -> assertThat(error.code()).isEqualTo(code));
                        return Duration.ofNanos(world.nowNanos() - beganNanos);
                    }
                });
    }

    long sum(NodeId gateway) {
        Cluster.Node node = cluster.node(gateway);
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        return Long.parseLong(
                                String.valueOf(
                                        session.execute("SELECT sum(n) FROM t").getFirst()[0]));
                    }
                });
    }

    void slowDisks(List<NodeId> nodes, Duration sync) {
        nodes.forEach(node -> world.machine(node).diskSpeed(DiskSpeed.syncing(sync)));
    }

    void awaitOpen() {
        world.runFor(Duration.ofMillis(1));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(10)))
                .as("the nodes open")
                .isTrue();
    }

    NodeId leader() {
        return Check.present(
                cluster.running().getFirst().tso().leader(), "the oracle has a leader");
    }

    List<NodeId> followers() {
        return Cluster.NODES.stream().filter(node -> !node.equals(leader())).toList();
    }

    long oracleTerm() {
        return cluster.node(leader()).tso().status().term();
    }

    @Override
    public void close() {
        world.close();
    }
}
