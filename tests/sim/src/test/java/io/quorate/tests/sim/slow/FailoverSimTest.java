package io.quorate.tests.sim.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// How long the clients of the other nodes pause when the leading node fails. They see no error, and no write is lost or doubled.
@Scaled
class FailoverSimTest {
    @Test
    void killedLeaderCostsTwoSeconds() {
        assertPause(
                Duration.ofSeconds(2),
                cluster -> {
                    cluster.world.network().resetConnectionsOfDeadProcesses();
                    cluster.world.machine(cluster.leader()).kill();
                });
    }

    @Test
    void leaderWithAStalledDiskIsReplaced() {
        assertPause(
                Duration.ofSeconds(5),
                cluster -> cluster.world.machine(cluster.leader()).stallDisk());
    }

    @Test
    @LongTier
    void leaderThatHearsNobodyIsReplaced() {
        assertPause(
                Duration.ofSeconds(5),
                cluster ->
                        cluster.followers()
                                .forEach(node ->
                                        cluster.world.network().cut(node, cluster.leader())));
    }

    @Test
    @LongTier
    void leaderThatNobodyHearsIsReplaced() {
        assertPause(
                Duration.ofSeconds(5),
                cluster ->
                        cluster.followers()
                                .forEach(node ->
                                        cluster.world.network().cut(cluster.leader(), node)));
    }

    private static void assertPause(Duration most, Consumer<TimedCluster> fault) {
        new SeedRunner(1, 50)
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
