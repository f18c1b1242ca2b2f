package io.quorate.tests.sim.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// How long the clients of the other nodes pause when the leading node fails. They see no error, and no write is lost or doubled.
class FailoverSimTest {
    @Test
    void killedLeaderCostsTwoSeconds() {
        assertPause(
                "killedLeaderCostsTwoSeconds",
                Duration.ofSeconds(2),
                cluster -> {
                    cluster.world.network().resetConnectionsOfDeadProcesses();
                    cluster.world.machine(cluster.leader()).kill();
                });
    }

    @Test
    void leaderWithAStalledDiskIsReplaced() {
        assertPause(
                "leaderWithAStalledDiskIsReplaced",
                Duration.ofSeconds(5),
                cluster -> cluster.world.machine(cluster.leader()).stallDisk());
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void leaderThatHearsNobodyIsReplaced() {
        assertPause(
                "leaderThatHearsNobodyIsReplaced",
                Duration.ofSeconds(5),
                cluster ->
                        cluster.followers()
                                .forEach(node ->
                                        cluster.world.network().cut(node, cluster.leader())));
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void leaderThatNobodyHearsIsReplaced() {
        assertPause(
                "leaderThatNobodyHearsIsReplaced",
                Duration.ofSeconds(5),
                cluster ->
                        cluster.followers()
                                .forEach(node ->
                                        cluster.world.network().cut(cluster.leader(), node)));
    }

    private static void assertPause(String test, Duration most, Consumer<TimedCluster> fault) {
        new SeedRunner("FailoverSimTest#" + test, 1, 50)
                .run(seed -> {
                    try (TimedCluster cluster = new TimedCluster(seed)) {
                        List<NodeId> survivors = cluster.followers();
                        Duration pause = Duration.ofMillis(10);
                        List<TimedCluster.Client> writers = new ArrayList<>();
                        for (NodeId node : survivors) {
                            int id = node.value();
                            writers.add(
                                    cluster.start(
                                            node,
                                            pause,
                                            "UPDATE t SET n = n + 2 WHERE id = " + id));
                            writers.add(
                                    cluster.start(
                                            node,
                                            pause,
                                            "UPDATE t SET n = n + 1 WHERE id IN (%d, %d)"
                                                    .formatted(10 + id, 60 + id)));
                        }
                        cluster.world.runFor(
                                Duration.ofMillis(cluster.world.random("fault").between(100, 400)));
                        fault.accept(cluster);
                        cluster.world.runFor(Duration.ofSeconds(2));

                        writers.forEach(TimedCluster.Client::stop);
                        long commits =
                                writers.stream()
                                        .mapToLong(writer -> writer.finishWithin(most))
                                        .sum();
                        assertThat(cluster.sum(survivors.getFirst())).isEqualTo(2 * commits);
                    }
                });
    }
}
