package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.JobContext;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.tests.sim.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which nodes read for a backup, and how its lanes become files.
final class BackupSpreadTest {
    private static final String BYTES = "quorate_region_backup_bytes_total";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int ROWS = 1_200;
    private static final int ROWS_PER_CUT = 300;

    @TempDir private Path directory;
    private boolean enginesCut;
    private long readNanos;

    /// The most reads for backups that one store has run at once.
    private int readsAtOnceMax;

    @Test
    void theFollowersShareAFullBackup() {
        with(
                12,
                cluster -> {
                    NodeId leader = awaitOneLeader(cluster);
                    cluster.backup(directory, false, HOUR);
                    double total = (double) cluster.counted(BYTES);
                    assertThat(total).isGreaterThan(ROWS * 100);
                    for (NodeId node : Cluster.NODES) {
                        double share = (double) counted(cluster, node, BYTES) / total;
                        assertThat(share)
                                .isBetween(
                                        node.equals(leader) ? 0 : 0.3,
                                        node.equals(leader) ? 0.1 : 0.6);
                    }
                    assertRestored(cluster);
                });
    }

    @Test
    void regionsWithFewChangesShareAFileAndManyChangesDivideTheirLane() {
        with(
                12,
                cluster -> {
                    cluster.backup(directory, false, HOUR);
                    cluster.sql("UPDATE t SET v = 2, pad = '' WHERE k % 200 = 1");
                    cluster.backup(directory, true, HOUR);
                    assertThat(filesOf("000002")).hasSize(1);

                    cluster.sql("UPDATE t SET v = k");
                    cluster.backup(directory, true, HOUR);
                    assertThat(filesOf("000003")).hasSizeGreaterThan(2);
                    assertRestored(cluster);
                });
    }

    @Test
    void aFullBackupCutsALargeRegionIntoLanes() {
        with(
                1,
                cluster -> {
                    enginesCut = true;
                    cluster.backup(directory, false, HOUR);
                    assertThat(
                                    filesOf("000001").stream()
                                            .map(name -> name.split("-")[0])
                                            .distinct())
                            .hasSizeGreaterThanOrEqualTo(ROWS / ROWS_PER_CUT);
                    assertRestored(cluster);
                });
    }

    /// Each follower in turn loses its disk, so that one of them is the first that a backup asks.
    @Test
    void aReplicaThatCameByASnapshotLeavesTheChangesToAnother() {
        with(
                1,
                cluster -> {
                    NodeId leader = awaitOneLeader(cluster);
                    cluster.backup(directory, false, HOUR);
                    for (NodeId node :
                            Cluster.NODES.stream().filter(each -> !each.equals(leader)).toList()) {
                        cluster.retry(() -> cluster.sql("UPDATE t SET v = v + 1 WHERE k = 7"));
                        cluster.nodes().loseDisk(cluster.world.machine(node));
                        cluster.sleep(Duration.ofSeconds(30));
                        assertThat(cluster.nodes().regionsOf(node).locate(KeyRange.ALL))
                                .isNotEmpty();
                        long before = cluster.counted(BYTES);
                        long byLeader = counted(cluster, leader, BYTES);

                        cluster.backup(directory, true, HOUR);

                        assertThat(cluster.counted(BYTES)).isGreaterThan(before);
                        assertThat(counted(cluster, node, BYTES)).isZero();
                        assertThat(counted(cluster, leader, BYTES)).isEqualTo(byLeader);
                    }
                    assertRestored(cluster);
                });
    }

    @Test
    void aStoreRunsEightReadsAtOnceHoweverManyLanesABackupHas() {
        with(
                48,
                cluster -> {
                    NodeId leader = awaitOneLeader(cluster);
                    readNanos = 200_000_000L;
                    Env env = cluster.world.env();
                    JobContext context =
                            JobContext.of(
                                    cluster, env.tasks(), env.clock(), env.random(), 64, _ -> {});
                    try {
                        new BackupJob(context, BackupLocation.of(directory), 1).run(false, HOUR);
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                    assertThat(readsAtOnceMax).isEqualTo(8);
                    assertThat(counted(cluster, leader, BYTES)).isZero();
                    assertRestored(cluster);
                });
    }

    private void with(int regions, Consumer<BackupCluster> script) {
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD,
                        1,
                        SplitConfig.STANDARD,
                        (env, engine) -> slowed(env, cutting(engine)));
        try (BackupCluster cluster = new BackupCluster(1, 0, VersionRange.SUPPORTED, layout)) {
            cluster.client(() -> {
                cluster.sql("CREATE TABLE t (k int PRIMARY KEY, v int, pad text)");
                cluster.sql(
                        "INSERT INTO t SELECT n, 1, md5(n::text) || md5((-n)::text) || md5((n * 0.5)::text) FROM generate_series(1, %d) n"
                                .formatted(ROWS));
                if (regions > 1) {
                    cluster.sql(
                            IntStream.range(1, regions)
                                    .mapToObj(i -> "(" + i * ROWS / regions + ")")
                                    .collect(
                                            Collectors.joining(
                                                    ", ", "ALTER TABLE t SPLIT AT ", "")));
                }
                cluster.sleep(Duration.ofSeconds(3));
                script.accept(cluster);
                return true;
            });
        }
    }

    private void assertRestored(BackupCluster cluster) {
        cluster.restorePart(
                directory, null, new PartialRestore.Selection("quorate", "t", "u", null));
        assertThat(cluster.sql("TABLE u ORDER BY k"))
                .hasSize(ROWS)
                .isEqualTo(cluster.sql("TABLE t ORDER BY k"));
    }

    private static NodeId awaitOneLeader(BackupCluster cluster) {
        for (int seconds = 0; ; seconds++) {
            List<NodeId> leaders =
                    cluster
                            .nodes()
                            .regionsOf(Cluster.NODES.getFirst())
                            .locate(KeyRange.ALL)
                            .stream()
                            .map(RegionLocation::leader)
                            .distinct()
                            .toList();
            if (leaders.size() == 1 && leaders.getFirst() != null) {
                return leaders.getFirst();
            }
            assertThat(seconds).as("seconds with the leaders %s", leaders).isLessThan(60);
            cluster.sleep(Duration.ofSeconds(1));
        }
    }

    private static long counted(BackupCluster cluster, NodeId node, String metric) {
        return Objects.requireNonNull(
                cluster.nodes().node(node).env().metrics().snapshot().get(metric));
    }

    /// Returns the names of the files with rows in the backup of a number.
    private List<String> filesOf(String backup) {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.getParent().getFileName().toString().startsWith(backup))
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".data") && !name.startsWith("0000000"))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Makes each read for a backup take `readNanos`, and counts those that overlap.
    private StorageEngine slowed(Env env, StorageEngine engine) {
        AtomicInteger running = new AtomicInteger();
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (readNanos > 0 && method.getName().equals("uncachedSnapshot")) {
                        readsAtOnceMax = Math.max(readsAtOnceMax, running.incrementAndGet());
                        env.tasks().sleepNanos(readNanos);
                        running.decrementAndGet();
                    }
                    return method.invoke(engine, arguments);
                };
        return proxy(handler);
    }

    /// Lets an engine in memory, which has no files, name every so many keys as cuts.
    private StorageEngine cutting(StorageEngine engine) {
        InvocationHandler handler =
                (_, method, arguments) ->
                        enginesCut && method.getName().equals("cutKeys")
                                ? cuts(engine, (ByteSlice) arguments[1], (ByteSlice) arguments[2])
                                : method.invoke(engine, arguments);
        return proxy(handler);
    }

    private static StorageEngine proxy(InvocationHandler handler) {
        return (StorageEngine)
                Proxy.newProxyInstance(
                        StorageEngine.class.getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        handler);
    }

    private static List<ByteSlice> cuts(StorageEngine engine, ByteSlice lower, ByteSlice upper) {
        List<ByteSlice> keys = new ArrayList<>();
        try (EngineSnapshot now = engine.snapshot();
                EngineSnapshot.Cursor cursor = now.cursor(Family.WRITE, lower, upper)) {
            cursor.seekToFirst();
            for (int count = 1; cursor.valid(); cursor.next(), count++) {
                if (count % ROWS_PER_CUT == 0) {
                    keys.add(cursor.key());
                }
            }
        }
        return keys;
    }
}
