package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.backup.schedule.BackupScheduler;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sim.SimMachine;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Scaled
final class ScheduleSimTest {
    private static final Duration EVERY = Duration.ofSeconds(2);
    private static final String FINISHED = "quorate_server_backups_total";
    private static final String FAILURES = "quorate_server_backup_failures_total";
    private static final String AGE = "quorate_server_backup_age_seconds";
    private static final String FILL =
            "CREATE TABLE t (k INT PRIMARY KEY, v INT); INSERT INTO t SELECT generate_series(1, 100), 0";
    private static final String SUM = "SELECT count(*), sum(v) FROM t";

    @TempDir private Path directory = Path.of("");
    private final List<BackupScheduler> schedulers = new ArrayList<>();
    private boolean isStorageDown;
    private IntConsumer beforeWriteOfNode = _ -> {};

    @Test
    void oneNodeTakesEachBackupAndAnotherClusterLeavesThemAlone() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    schedule(source);
                    await(source, () -> source.counted(FINISHED) > 0);
                    source.sql("UPDATE t SET v = 2");
                    stop(source);
                    assertThat(names()).containsExactly("000001-full", "000002-incremental");
                    assertThat(source.counted(FAILURES)).isZero();
                });
        with(
                new BackupCluster(2, 1),
                target -> {
                    // With the settings of the lost cluster, it must leave those backups alone.
                    List<String> before = names();
                    schedule(target);
                    await(target, () -> target.counted(FAILURES) > 0);
                    assertThat(names()).isEqualTo(before);
                    target.restore(directory, null);
                    assertThat(target.sql(SUM)).containsExactly("100 200");
                    assertThat(target.counted(FINISHED)).isZero();
                });
    }

    @Test
    @LongTier
    void theScheduleOutlastsAnOutageOfTheStorageAndGoesOnAfterARestore() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    schedule(source);
                    source.sleep(EVERY.multipliedBy(3));
                    // One in each period, and at most one more where a full backup is due.
                    assertThat(source.counted(FINISHED)).isBetween(3L, 5L);
                    assertThat(source.counted(FAILURES)).isZero();
                    // The sum over three nodes.
                    assertThat(source.counted(AGE)).isLessThanOrEqualTo(3 * 3);

                    // Longer than the cluster keeps the history for an incremental backup.
                    isStorageDown = true;
                    source.sql("UPDATE t SET v = 1");
                    source.sleep(EVERY.multipliedBy(4));
                    assertThat(source.counted(FAILURES)).isPositive();
                    assertThat(source.counted(AGE)).isGreaterThanOrEqualTo(3 * 7);
                    source.sql("UPDATE t SET v = 2");
                    isStorageDown = false;
                    await(source, () -> !names().contains("000001-full"));
                    assertThat(source.counted(AGE)).isLessThanOrEqualTo(3 * 3);
                    stop(source);
                });
        with(
                new BackupCluster(2, 1),
                target -> {
                    target.restore(directory, null);
                    assertThat(target.sql(SUM)).containsExactly("100 200");
                    folders().forEach(folder -> move(folder.name()));
                    schedule(target);
                    await(target, () -> target.counted(FINISHED) > 0);
                    assertThat(target.counted(FAILURES)).isZero();
                });
    }

    @Test
    @LongTier
    void anotherNodeTakesOverFromOneThatDiesOrPausesInABackup() {
        for (int seed : Seeds.of(4, 100)) {
            boolean dies = seed % 2 == 0;
            folders().forEach(folder -> move(folder.name()));
            with(
                    new BackupCluster(seed, 0),
                    source -> {
                        source.sql(FILL);
                        AtomicInteger victim = new AtomicInteger(-1);
                        AtomicBoolean isStruck = new AtomicBoolean();
                        beforeWriteOfNode =
                                node -> {
                                    if (source.counted(FINISHED) > 0
                                            && victim.compareAndSet(-1, node)) {
                                        while (!isStruck.get()) {
                                            source.world
                                                    .machine(Cluster.NODES.get(node))
                                                    .env()
                                                    .tasks()
                                                    .sleepNanos(100_000_000);
                                        }
                                    }
                                };
                        schedule(source);
                        await(source, () -> victim.get() >= 0);
                        SimMachine machine = source.world.machine(Cluster.NODES.get(victim.get()));
                        if (dies) {
                            machine.kill();
                            schedulers.remove(victim.get());
                        } else {
                            machine.pause();
                        }
                        isStruck.set(true);
                        source.retry(() ->
                                source.sql(
                                        (victim.get() + 1) % 3, "quorate", "UPDATE t SET v = 3"));
                        long before = source.counted(FINISHED);
                        await(source, () -> source.counted(FINISHED) > before + 1);
                        if (!dies) {
                            machine.resume();
                            await(source, () -> source.counted(FAILURES) > 0);
                        }
                        stop(source);
                        assertThat(folders()).allMatch(Folder::isFinished);
                    });
            with(
                    new BackupCluster(seed, 1),
                    target -> {
                        target.restore(directory, null);
                        assertThat(target.sql(SUM)).containsExactly("100 300");
                    });
        }
    }

    private void schedule(BackupCluster cluster) {
        schedulers.clear();
        for (int index = 0; index < cluster.count(); index++) {
            int node = index;
            UnlockedStorage.Fault fault =
                    (_, isWrite) -> {
                        if (isWrite) {
                            beforeWriteOfNode.accept(node);
                        }
                        if (isStorageDown) {
                            throw new IOException("the storage is down");
                        }
                    };
            schedulers.add(
                    cluster.schedule(
                            node,
                            new BackupSchedule(
                                    UnlockedStorage.NAME,
                                    () ->
                                            new BackupLocation(
                                                    new UnlockedStorage(directory, fault),
                                                    BackupKeys.NONE),
                                    EVERY,
                                    EVERY.multipliedBy(5),
                                    EVERY)));
        }
    }

    /// Just after a backup, when no node has the turn.
    private void stop(BackupCluster cluster) {
        long before = cluster.counted(FINISHED);
        await(cluster, () -> cluster.counted(FINISHED) > before);
        schedulers.forEach(BackupScheduler::close);
    }

    private static void await(BackupCluster cluster, BooleanSupplier condition) {
        for (int polls = 0; !condition.getAsBoolean(); polls++) {
            assertThat(polls).isLessThan(1_000);
            cluster.sleep(Duration.ofMillis(200));
        }
    }

    private List<String> names() {
        return folders().stream()
                .map(folder -> folder.name().replaceFirst("-[0-9a-f]{16}", ""))
                .toList();
    }

    private List<Folder> folders() {
        try {
            return new UnlockedStorage(directory, (_, _) -> {}).folders();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Out of the way of the next seed.
    private void move(String name) {
        try {
            Files.move(
                    directory.resolve(name),
                    Files.createTempDirectory(directory, "old").resolve(name));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void with(BackupCluster cluster, Consumer<BackupCluster> script) {
        try (cluster) {
            cluster.client(() -> {
                script.accept(cluster);
                return true;
            });
        }
    }
}
