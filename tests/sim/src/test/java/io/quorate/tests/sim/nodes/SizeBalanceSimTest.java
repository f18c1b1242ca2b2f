package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.region.format.VersionKey;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// New nodes get their share of the bytes when regions differ in size.
class SizeBalanceSimTest {
    private static final int REGIONS = 24;

    @Test
    void largeRegionsAreSpreadAndThenStay() {
        try (LoadedCluster loaded =
                new LoadedCluster(1, LoadedCluster.Limit.SPACE, 1, SplitConfig.STANDARD)) {
            // The last regions are those that balancing by number would leave in place.
            List<ByteSlice> large =
                    IntStream.range(REGIONS - 6, REGIONS)
                            .mapToObj(region -> LoadedCluster.key(2 * region, ""))
                            .toList();
            large.forEach(start -> loaded.regionBytes.put(VersionKey.prefix(start), 400L << 20));
            loaded.split(REGIONS);
            loaded.growTo(5);
            // The home keeps a replica of everything.
            List<Long> even = List.of(3L, 3L, 3L, 3L, 6L);
            loaded.await("large regions spread", 60, () -> heldPerNode(loaded, large).equals(even));
            loaded.world.runFor(Duration.ofSeconds(30));
            long changes = loaded.cluster.everCounted("quorate_raftstore_placement_changes_total");
            loaded.world.runFor(Duration.ofSeconds(70));
            assertThat(loaded.cluster.everCounted("quorate_raftstore_placement_changes_total"))
                    .isEqualTo(changes);
            assertThat(heldPerNode(loaded, large)).isEqualTo(even);
        }
    }

    private static List<Long> heldPerNode(LoadedCluster loaded, List<ByteSlice> starts) {
        return loaded.cluster.running().stream()
                .map(node ->
                        loaded.cluster.regionsOf(node.id()).locate(KeyRange.ALL).stream()
                                .filter(each -> starts.contains(each.region().range().start()))
                                .count())
                .sorted()
                .toList();
    }
}
