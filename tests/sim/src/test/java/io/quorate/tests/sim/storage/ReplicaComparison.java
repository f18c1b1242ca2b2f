package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import java.util.List;

/// Compares the checksums of the replicas of all regions.
final class ReplicaComparison {
    private ReplicaComparison() {}

    /// Fails if a replica differs. Returns whether all replicas could be compared.
    static boolean run(SimWorld world, Cluster cluster, Engines engines) {
        Cluster.Node node = cluster.running().getLast();
        List<String> verdicts =
                world.call(
                        node.env(),
                        () -> {
                            try (SqlConversation session = engines.converse(node)) {
                                return session.execute("ADMIN CHECK REPLICAS").stream()
                                        .map(row -> String.valueOf(row[1]))
                                        .toList();
                            } catch (QuorateException error) {
                                Statements.checkAborted(error);
                                return List.of("unavailable");
                            }
                        });
        assertThat(verdicts).isNotEmpty().isSubsetOf("consistent", "incomplete", "unavailable");
        return verdicts.stream().allMatch("consistent"::equals);
    }
}
