package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.tests.sim.Cluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the lookups and cursor moves of all three engines during an incremental backup and a round of garbage collection.
final class MaintenanceCostTest {
    private static final int CHANGES = 50;
    private static final String SWEPT = "quorate_region_swept_versions_total";
    private static final Set<String> READS =
            Set.of(
                    "get",
                    "seek",
                    "seekForPrevious",
                    "seekToFirst",
                    "seekToLast",
                    "next",
                    "previous");

    @TempDir Path directory;
    private long reads;

    /// @param unchanged a backup without changes, after a split and a restart
    private record Work(long backup, long collection, long unchanged) {}

    @Test
    void theSameChangesCostAtMostTwiceAsMuchInATableTenTimesAsLarge() {
        Work small = measure(1_000);
        Work large = measure(10_000);

        assertThat(large.backup()).isBetween((long) CHANGES, 2 * small.backup());
        assertThat(large.collection()).isBetween((long) CHANGES, 2 * small.collection());
        assertThat(large.unchanged()).isLessThan(Math.min(2_000, 2 * small.unchanged()));
    }

    /// The table's region has a neighbour and is soon idle, so that its size is checked for a merge.
    private Work measure(int rows) {
        Path location = directory.resolve("rows" + rows);
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD,
                        1,
                        new SplitConfig(512 << 20, 0, 1_000_000_000L, 1_000_000_000L),
                        (_, engine) -> counting(StorageEngine.class, engine));
        try (BackupCluster cluster = new BackupCluster(1, 0, VersionRange.SUPPORTED, layout)) {
            return cluster.client(() -> {
                cluster.sql(
                        "CREATE TABLE t (id int PRIMARY KEY, n int); ALTER TABLE t SPLIT AT (1); INSERT INTO t SELECT g, 0 FROM generate_series(1, %d) g"
                                .formatted(rows));
                String update =
                        "UPDATE t SET n = n + 1 WHERE id %% %d = 0".formatted(rows / CHANGES);
                cluster.sql(update);
                cluster.sleep(Duration.ofSeconds(15));

                cluster.sql(update);
                long swept = cluster.counted(SWEPT);
                reads = 0;
                cluster.sleep(Duration.ofSeconds(8));
                long collection = reads;
                assertThat(cluster.counted(SWEPT) - swept).isGreaterThanOrEqualTo(3L * CHANGES);

                cluster.backup(location, false, Duration.ofHours(1));
                cluster.sql(update);
                reads = 0;
                cluster.backup(location, true, Duration.ofHours(1));
                long backup = reads;

                cluster.sql("ALTER TABLE t SPLIT AT (500)");
                Cluster.NODES.forEach(node -> cluster.world.machine(node).kill());
                Cluster.NODES.forEach(node -> cluster.world.machine(node).restart());

                cluster.sleep(Duration.ofSeconds(10));
                reads = 0;
                cluster.backup(location, true, Duration.ofHours(1));
                return new Work(backup, collection, reads);
            });
        }
    }

    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    reads += READS.contains(method.getName()) ? 1 : 0;
                    if (Set.of("getAll", "countBytes").contains(method.getName())) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    Object result = method.invoke(target, arguments);
                    return switch (result) {
                        case EngineSnapshot snapshot -> counting(EngineSnapshot.class, snapshot);
                        case EngineSnapshot.Cursor cursor ->
                                counting(EngineSnapshot.Cursor.class, cursor);
                        case null, default -> result;
                    };
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
