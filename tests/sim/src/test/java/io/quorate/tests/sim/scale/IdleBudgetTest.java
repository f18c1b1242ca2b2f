package io.quorate.tests.sim.scale;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.quorate.common.env.NodeId;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts what each of three idle nodes does in a second, with the timers of a real node.
final class IdleBudgetTest {
    private static final int SECONDS = 30;

    /// @param steps of the simulator: runs of threads, timers and deliveries
    private record Counts(long steps, long calls, long messages, long syncs) {
        static Counts of(SimWorld world, Cluster cluster) {
            return new Counts(
                    world.steps(),
                    cluster.everCounted("quorate_network_calls_total"),
                    cluster.everCounted("quorate_network_messages_total"),
                    cluster.everCounted("quorate_raftstore_fsyncs_total"));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void anIdleNodeKeepsItsBudget(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            Cluster cluster = startAtDifferentTimes(world);
            Counts before = Counts.of(world, cluster);
            world.runFor(Duration.ofSeconds(SECONDS));
            Counts after = Counts.of(world, cluster);

            assertSoftly(softly -> {
                softly.assertThat(rate(after.steps() - before.steps()))
                        .as("steps")
                        .isBetween(1.0, 168.0);
                softly.assertThat(rate(after.calls() - before.calls()))
                        .as("calls")
                        .isBetween(1.0, 7.0);
                softly.assertThat(rate(after.messages() - before.messages()))
                        .as("messages")
                        .isBetween(1.0, 24.2);
                softly.assertThat(rate(after.syncs() - before.syncs()))
                        .as("syncs")
                        .isBetween(1.0, 4.1);
            });
        }
    }

    /// Nodes that start at the same moment would have their timers in step by accident.
    private static Cluster startAtDifferentTimes(SimWorld world) {
        Engines engines = new Engines(GarbageConfig.STANDARD);
        Cluster cluster = new Cluster(world, engines::start);
        cluster.collectNoGarbage();
        cluster.tickEvery(100);
        for (NodeId node : Cluster.NODES) {
            world.runFor(Duration.ofMillis(5_310));
            cluster.losePowerAndRestart(node);
        }
        world.runFor(Duration.ofSeconds(20));
        return cluster;
    }

    private static double rate(long count) {
        return (double) count / SECONDS / Cluster.NODES.size();
    }
}
