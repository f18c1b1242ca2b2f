package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Clusters that get more writes than their first three nodes should take.
class OverloadSimTest {
    /// A node applies 50 rows a second, so the larger load is five seconds of work.
    @Test
    void throughputLevelsOffAndNoLeaseIsLost() {
        try (LoadedCluster loaded =
                new LoadedCluster(1, LoadedCluster.Limit.STORAGE, 50, SplitConfig.STANDARD)) {
            loaded.split(4);
            loaded.awaitOneLeader(20);
            loaded.load(4);
            double saturated = loaded.commitsPerSecond(4);
            long elections = elections(loaded);

            loaded.load(80);
            // Commits come in bursts of up to five seconds of work, so the window must be far
            // longer.
            assertThat(loaded.commitsPerSecond(60)).isGreaterThan(0.8 * saturated);
            assertThat(elections(loaded)).as("elections").isLessThanOrEqualTo(elections);
        }
    }

    @Test
    void aRegionThatIsSplitOffForALoadMovesAReplicaAtOnce() {
        try (LoadedCluster loaded =
                new LoadedCluster(1, LoadedCluster.Limit.CPU, 10, SplitConfig.STANDARD)) {
            loaded.growTo(6);
            loaded.world.runFor(Duration.ofSeconds(3));
            Cluster.Node gateway = loaded.cluster.running().getFirst();
            ByteSlice key = ByteSlice.utf8("table");
            Supplier<List<NodeId>> replicas =
                    () ->
                            loaded.world.call(
                                    gateway.env(),
                                    () ->
                                            gateway.router()
                                                    .askLeadersOf(new KeyRange(key, null))
                                                    .getFirst()
                                                    .region()
                                                    .replicas());
            List<NodeId> before = replicas.get();

            loaded.world.run(gateway.env(), () -> gateway.router().splitAhead(key));
            assertThat(replicas.get()).hasSize(4);
            loaded.await("the move ends", 10, () -> replicas.get().size() == 3);
            assertThat(replicas.get()).anyMatch(node -> !before.contains(node));
        }
    }

    @Test
    void aLoadIsNotScatteredToANodeThatIsShortOfSpace() {
        try (LoadedCluster loaded =
                new LoadedCluster(1, LoadedCluster.Limit.CPU, 10, SplitConfig.STANDARD)) {
            NodeId small = new NodeId(4);
            loaded.world.machine(small).disk().limitBytes(900L << 20);
            loaded.growTo(4);
            loaded.world.runFor(Duration.ofSeconds(3));
            Cluster.Node gateway = loaded.cluster.running().getFirst();
            loaded.world.run(
                    gateway.env(), () -> gateway.router().splitAhead(ByteSlice.utf8("table")));
            loaded.world.runFor(Duration.ofSeconds(10));
            assertThat(
                            loaded.world.call(
                                    gateway.env(),
                                    () -> gateway.router().askLeadersOf(KeyRange.ALL)))
                    .hasSizeGreaterThan(1)
                    .noneMatch(each -> each.region().replicas().contains(small));
        }
    }

    /// The terms of all regions, without those that placement began.
    private static long elections(LoadedCluster loaded) {
        Cluster.Node node = loaded.cluster.running().getFirst();
        return loaded.world.call(node.env(), () -> node.router().regionsOf(KeyRange.ALL)).stream()
                        .mapToLong(region ->
                                Objects.requireNonNull(node.raft().group(region.id().group()))
                                        .status()
                                        .term())
                        .sum()
                - loaded.transfers();
    }
}
