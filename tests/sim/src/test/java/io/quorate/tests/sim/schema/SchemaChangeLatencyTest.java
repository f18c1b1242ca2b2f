package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.api.GroupId;
import io.quorate.region.RegionStore;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// What a migration's statements wait for, in simulated time.
final class SchemaChangeLatencyTest {
    private static final long HOP_NANOS = 100_000;

    private static final List<String> MIGRATION =
            List.of(
                    "CREATE TABLE t# (id serial PRIMARY KEY, code text UNIQUE, up int)",
                    "CREATE INDEX ON t# (up)",
                    "ALTER TABLE t# ADD FOREIGN KEY (up) REFERENCES t1");

    @Test
    void statementsWaitForFewMessagesAndNoTimer() {
        try (Scenario scenario = new Scenario()) {
            List<Scenario.Connection> gateways =
                    List.of(scenario.connect(1), scenario.connect(2), scenario.connect(3));
            awaitLeases(scenario);
            for (int node = 1; node <= 3; node++) {
                scenario.machine(node).diskSpeed(new DiskSpeed(1, 1, 0));
            }
            scenario.world.network().quality(new LinkQuality(1, 1, 0, 0, 0, 0));
            // Syncs and messages that are under way still have the old speed.
            scenario.world.runFor(Duration.ofMillis(10));
            int table = 0;
            for (Scenario.Connection gateway : gateways) {
                assertThat(migrationNanos(scenario, gateway, ++table))
                        .as("with an instant network and disk")
                        .isLessThan(1_000_000);
            }

            // The fastest run counts: its gateway has the leaders, and renews no lease meanwhile.
            scenario.world.network().quality(new LinkQuality(HOP_NANOS, HOP_NANOS, 0, 0, 0, 0));
            long leastNanos = Long.MAX_VALUE;
            for (Scenario.Connection gateway : gateways) {
                for (int run = 0; run < 2; run++) {
                    leastNanos = Math.min(leastNanos, migrationNanos(scenario, gateway, ++table));
                }
            }
            assertThat(leastNanos / HOP_NANOS).as("messages in sequence").isLessThanOrEqualTo(40);
        }
    }

    /// A new cluster serves before its leaders have leases, and until then confirms each read with a round of messages.
    private static void awaitLeases(Scenario scenario) {
        for (GroupId group : List.of(GroupId.ORACLE, RegionStore.FIRST_REGION.group())) {
            BooleanSupplier hasLease =
                    () ->
                            Cluster.NODES.stream()
                                    .map(scenario.cluster()::node)
                                    .anyMatch(node -> node.raft().group(group).isReadable());
            assertThat(scenario.world.runUntil(hasLease, Duration.ofSeconds(1)))
                    .as("a lease of %s", group)
                    .isTrue();
        }
    }

    private static long migrationNanos(Scenario scenario, Scenario.Connection gateway, int table) {
        long began = scenario.world.nowNanos();
        MIGRATION.forEach(statement -> gateway.run(statement.replace("#", String.valueOf(table))));
        return scenario.world.nowNanos() - began;
    }
}
