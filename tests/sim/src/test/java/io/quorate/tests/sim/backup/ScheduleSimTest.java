package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.Taken;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.backup.schedule.BackupScheduler;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sim.SimMachine;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
                    assertThat(names())
                            .filteredOn(name -> !name.contains("concurrent"))
                            .containsExactly("000001-full", "000002-incremental");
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
                    assertThat(target.sql("SHOW HEALTH"))
                            .contains(
                                    "recovery point null null no scheduled backup is known to be complete");
                });
    }

    @Test
    void turnsGoOnBesideASlowFullBackupAndLeaveNoGap() {
        List<Timestamp> times = new ArrayList<>();
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    AtomicBoolean isSlow = new AtomicBoolean(true);
                    source.bucket =
                            node ->
                                    new BackupLocation(
                                            new UnlockedStorage(directory, (_, _) -> {}) {
                                                @Override
                                                public Folder finish(
                                                        Folder folder, ByteSlice manifest)
                                                        throws IOException {
                                                    while (folder.kind()
                                                                    == Folder.Kind.CONCURRENT_FULL
                                                            && isSlow.get()) {
                                                        source.world
                                                                .machine(Cluster.NODES.get(node))
                                                                .env()
                                                                .tasks()
                                                                .sleepNanos(100_000_000);
                                                    }
                                                    return super.finish(folder, manifest);
                                                }
                                            },
                                            BackupKeys.NONE);
                    source.scheduleForGood(node -> merging(() -> source.bucket.apply(node)));
                    await(source, () -> has(Folder.Kind.CONCURRENT_FULL, false));
                    for (int turn = 1; turn <= 8; turn++) {
                        source.sql("UPDATE t SET v = " + turn);
                        times.add(source.now());
                        source.sleep(EVERY);
                        assertThat(recoveryPoint(source))
                                .isLessThanOrEqualTo(2 * EVERY.toSeconds());
                    }
                    assertThat(has(Folder.Kind.MERGED, true)).isTrue();
                    isSlow.set(false);
                    await(source, () -> has(Folder.Kind.CONCURRENT_FULL, true));
                    assertThat(source.counted(FAILURES)).isZero();
                    assertThat(source.coverage(directory, times.get(2)))
                            .matches("The backups cover \\S+ to \\S+");
                    assertThat(source.output)
                            .anyMatch(line -> line.matches(".*concurrent-full.* is intact.*"));
                });
        with(
                new BackupCluster(2, 1),
                target -> {
                    target.restore(directory, times.get(2));
                    assertThat(target.sql(SUM)).containsExactly("100 300");
                });
    }

    /// The concurrent full backup lacks the table, which the incremental one around it has at both ends.
    @Test
    void aTableThatIsDroppedOnlyDuringAFullBackupIsRestored() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL + "; ALTER SYSTEM SET history_retention = '1h'");
                    Timestamp first = source.backup(directory, false, Duration.ofHours(1));
                    source.sql("DROP TABLE t");
                    source.takeConcurrentFull(
                            directory,
                            new Taken(1, Timestamp.of(first.millis() + 1, 0), "000001-full"));
                    source.sql("FLASHBACK TABLE t TO BEFORE DROP");
                    source.backup(directory, true, Duration.ZERO);
                });
        with(
                new BackupCluster(2, 1),
                target -> {
                    target.restore(directory, null);
                    assertThat(target.output)
                            .anyMatch(line -> line.matches(".*concurrent-full.* is intact.*"));
                    assertThat(target.sql(SUM)).containsExactly("100 0");
                });
    }

    @Test
    void damageThatAMergeFindsVoidsTheRecoveryPointUntilAFullBackup() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    AtomicBoolean corrupts = new AtomicBoolean(true);
                    AtomicBoolean refusesFulls = new AtomicBoolean(true);
                    source.bucket =
                            _ ->
                                    new BackupLocation(
                                            faulty(corrupts, refusesFulls), BackupKeys.NONE);
                    source.scheduleForGood(node ->
                            new BackupSchedule(
                                    UnlockedStorage.NAME,
                                    () -> source.bucket.apply(node),
                                    EVERY,
                                    EVERY.multipliedBy(60),
                                    EVERY.multipliedBy(3),
                                    null));
                    await(source, () -> source.counted(FINISHED) > 0);
                    for (int turn = 1; turn <= 6; turn++) {
                        source.sql("UPDATE t SET v = " + turn);
                        source.sleep(EVERY);
                    }
                    assertThat(source.sql("SHOW HEALTH").getLast())
                            .endsWith("no scheduled backup is known to be complete");
                    assertThat(source.counted(FAILURES)).isPositive();

                    corrupts.set(false);
                    refusesFulls.set(false);
                    await(source, () -> source.sql("SHOW HEALTH").getLast().contains("would lose"));
                    Timestamp now = source.now();
                    source.sleep(EVERY.multipliedBy(2));
                    source.restorePart(
                            directory,
                            now,
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT sum(v) FROM u")).containsExactly("600");
                });
    }

    /// Returns a storage that can flip a bit in each incremental backup, and refuse concurrent full ones.
    private UnlockedStorage faulty(AtomicBoolean corrupts, AtomicBoolean refusesFulls) {
        return new UnlockedStorage(directory, (_, _) -> {}) {
            @Override
            public void write(Folder folder, String file, ByteSlice bytes) throws IOException {
                if (folder.kind() == Folder.Kind.CONCURRENT_FULL && refusesFulls.get()) {
                    throw new IOException("the storage is full");
                }
                byte[] stored = bytes.toByteArray();
                if (folder.kind() == Folder.Kind.INCREMENTAL
                        && file.endsWith(".data")
                        && !file.startsWith("0000000")
                        && corrupts.get()) {
                    stored[6] ^= 1;
                }
                super.write(folder, file, ByteSlice.wrap(stored));
            }
        };
    }

    enum Loss {
        NOTHING,
        ALL_FOLDERS,
        NEWEST_FOLDER,
        NEWEST_MANIFEST,
        ALL_MANIFESTS,
        FILE_OF_THE_FULL_BACKUP
    }

    /// The storage refuses writes for longer than the history lasts, so the turns must start over.
    @ParameterizedTest
    @CsvSource({
        "NOTHING, true",
        "ALL_FOLDERS, true",
        "NEWEST_FOLDER, true",
        "NEWEST_MANIFEST, true",
        "ALL_MANIFESTS, true",
        "FILE_OF_THE_FULL_BACKUP, true",
        "FILE_OF_THE_FULL_BACKUP, false"
    })
    void theRecoveryPointCountsOnlyFromAChainThatCanBeRestored(Loss loss, boolean isUpgraded) {
        int released = ClusterFeature.BACKUP_ORIGIN.since() - 1;
        with(
                new BackupCluster(
                        1,
                        0,
                        isUpgraded ? VersionRange.SUPPORTED : new VersionRange(released, released)),
                source -> {
                    source.sql(FILL);
                    AtomicInteger refusedFulls = new AtomicInteger();
                    source.bucket =
                            _ -> new BackupLocation(refusingWrites(refusedFulls), BackupKeys.NONE);
                    source.scheduleForGood(node ->
                            new BackupSchedule(
                                    UnlockedStorage.NAME,
                                    () -> source.bucket.apply(node),
                                    EVERY,
                                    Duration.ofDays(1),
                                    EVERY,
                                    null));
                    await(source, () -> source.counted(FINISHED) > 2);
                    isStorageDown = true;
                    inflict(loss);
                    source.sql("UPDATE t SET v = 1");
                    source.sleep(EVERY.multipliedBy(6));
                    assertThat(refusedFulls.get() > 0).isEqualTo(loss != Loss.ALL_MANIFESTS);
                    assertThat(source.sql("SHOW HEALTH").getLast())
                            .contains(loss == Loss.NOTHING ? "would lose" : "no scheduled backup");

                    if (loss == Loss.ALL_MANIFESTS) {
                        inflict(Loss.ALL_FOLDERS);
                    }
                    isStorageDown = false;
                    source.sleep(EVERY.multipliedBy(2));
                    assertThat(recoveryPoint(source)).isLessThanOrEqualTo(2 * EVERY.toSeconds());
                    assertThat(names()).noneMatch(name -> name.contains("concurrent"));
                    source.restorePart(
                            directory,
                            isUpgraded ? null : newestTimestamp(),
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT sum(v) FROM u")).containsExactly("100");
                });
    }

    private Timestamp newestTimestamp() {
        Folder newest = folders().stream().filter(Folder::isFinished).toList().getLast();
        try {
            return StoredBackup.open(new DirectoryStorage(directory), BackupKeys.NONE, newest)
                    .manifest()
                    .at();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private UnlockedStorage refusingWrites(AtomicInteger refusedFulls) {
        return new UnlockedStorage(directory, (_, _) -> {}) {
            @Override
            public void write(Folder folder, String file, ByteSlice bytes) throws IOException {
                if (isStorageDown) {
                    refusedFulls.addAndGet(folder.kind() == Folder.Kind.FULL ? 1 : 0);
                    throw new IOException("the storage is full");
                }
                super.write(folder, file, bytes);
            }
        };
    }

    private void inflict(Loss loss) {
        List<Folder> all = folders();
        try {
            switch (loss) {
                case NOTHING -> {}
                case ALL_FOLDERS -> all.forEach(folder -> move(folder.name()));
                case NEWEST_FOLDER -> move(all.getLast().name());
                case NEWEST_MANIFEST, ALL_MANIFESTS -> {
                    for (Folder folder :
                            loss == Loss.ALL_MANIFESTS ? all : List.of(all.getLast())) {
                        Files.write(directory.resolve(folder.name(), "manifest"), new byte[100]);
                    }
                }
                case FILE_OF_THE_FULL_BACKUP -> {
                    Folder full = all.getFirst();
                    String file =
                            Collections.min(new DirectoryStorage(directory).sizes(full).keySet());
                    Files.delete(directory.resolve(full.name(), file));
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commandsJoinTheChainOfAScheduleAndKeepItsHistory(boolean isBucket) {
        Duration every = Duration.ofSeconds(10);
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    source.bucket =
                            _ ->
                                    new BackupLocation(
                                            isBucket
                                                    ? new UnlockedStorage(directory, (_, _) -> {})
                                                    : new DirectoryStorage(directory),
                                            BackupKeys.NONE);
                    schedulers.add(
                            source.schedule(
                                    0,
                                    new BackupSchedule(
                                            UnlockedStorage.NAME,
                                            () -> source.bucket.apply(0),
                                            every,
                                            Duration.ofDays(1),
                                            every,
                                            null)));
                    await(source, () -> source.counted(FINISHED) > 1);
                    Timestamp beforeFull = source.now();
                    for (boolean isIncremental : List.of(false, true)) {
                        source.sql("UPDATE t SET v = v + 1");
                        source.backup(directory, isIncremental, Duration.ZERO);
                        source.sql("UPDATE t SET v = v + 1");
                        long before = source.counted(FINISHED);
                        await(source, () -> source.counted(FINISHED) > before);
                    }
                    assertThat(source.counted(FAILURES)).isZero();
                    assertThat(source.coverage(directory, null))
                            .matches("The backups cover \\S+ to \\S+");
                    assertThat(source.output)
                            .anyMatch(line -> line.matches(".*concurrent-full.* is intact.*"));
                    source.restorePart(
                            directory,
                            beforeFull,
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT sum(v) FROM u")).containsExactly("0");

                    // Once the history of a stopped schedule has ended, the sequence starts over.
                    stop(source);
                    source.sleep(every.multipliedBy(3));
                    source.backup(directory, false, Duration.ZERO);
                    assertThat(folders().getLast().kind()).isEqualTo(Folder.Kind.FULL);
                });
    }

    @Test
    void anInterruptedCommandResumesBesideASchedule() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL + "; ALTER TABLE t SPLIT AT (20), (40), (60), (80)");
                    source.schedule(
                            0,
                            new BackupSchedule(
                                    UnlockedStorage.NAME,
                                    () -> BackupLocation.of(directory),
                                    Duration.ofHours(1),
                                    Duration.ofDays(1),
                                    null));
                    source.sleep(Duration.ofSeconds(25));
                    source.beforeCall =
                            () -> {
                                source.sleep(Duration.ofSeconds(6));
                                if (folders().stream().anyMatch(this::hasCheckpoint)) {
                                    throw new QuorateException(ErrorCode.IO_ERROR, "interrupted");
                                }
                            };
                    assertThatThrownBy(() -> source.backup(directory, false, Duration.ZERO))
                            .hasMessage("interrupted");
                    source.beforeCall = () -> {};
                    source.sql("UPDATE t SET v = 1");

                    source.backup(directory, false, Duration.ZERO);
                    assertThat(names())
                            .containsExactly(
                                    "000001-concurrent-full", "000001-full", "000002-incremental");
                    source.restorePart(
                            directory,
                            null,
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT sum(v) FROM u")).containsExactly("100");
                });
    }

    private boolean hasCheckpoint(Folder folder) {
        return Files.exists(directory.resolve(folder.name(), "checkpoint"));
    }

    /// The turns have begun again at number 1, while the renewal still has a number from before.
    @Test
    void aLateRenewalAddsNothingToALocationThatWasEmptied() {
        with(
                new BackupCluster(1, 0),
                source -> {
                    source.sql(FILL);
                    schedulers.add(
                            source.schedule(
                                    0,
                                    new BackupSchedule(
                                            UnlockedStorage.NAME,
                                            () -> BackupLocation.of(directory),
                                            EVERY,
                                            Duration.ofDays(1),
                                            null)));
                    await(source, () -> source.counted(FINISHED) > 2);
                    Taken gone = new Taken(1, source.now(), "000500-incremental");
                    Throwable refusal =
                            catchThrowable(() -> source.takeConcurrentFull(directory, gone));
                    source.sql("UPDATE t SET v = 1");
                    source.sleep(EVERY);
                    stop(source);
                    source.restorePart(
                            directory,
                            null,
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT sum(v) FROM u")).containsExactly("100");
                    assertThat(refusal).hasMessageContaining("000500-incremental is missing");
                });
    }

    /// In a directory, so the three duties also need separate locks.
    @Test
    void aChainOfTheLastReleaseContinuesAfterTheUpgrade() {
        int named = ClusterFeature.BACKUP_ORIGIN.since();
        List<Timestamp> times = new ArrayList<>();
        try (BackupCluster source =
                new BackupCluster(1, 0, new VersionRange(named - 1, named - 1))) {
            BackupSchedule schedule = merging(() -> BackupLocation.of(directory));
            source.client(() -> {
                source.sql(FILL);
                schedulers.add(source.schedule(0, schedule));
                await(source, () -> source.counted(FINISHED) > 0);
                await(
                        source,
                        () ->
                                folders().stream()
                                                .filter(each ->
                                                        each.kind() == Folder.Kind.FULL
                                                                && each.isFinished())
                                                .count()
                                        > 1);
                stop(source);
                source.sleep(EVERY);
                return true;
            });
            assertThat(folders()).allMatch(Folder::isSequential);
            Cluster.NODES.forEach(node -> source.nodes().restartAs(node, VersionRange.SUPPORTED));
            assertThat(source.world.runUntil(source.nodes()::isOpen, Duration.ofMinutes(1)))
                    .isTrue();
            List<String> before = names();
            source.client(() -> {
                source.retry(() -> source.sql("UPDATE t SET v = 1"));
                times.add(source.now());
                source.sql("UPDATE t SET v = 2");
                schedulers.set(0, source.schedule(0, schedule));
                await(
                        source,
                        () ->
                                has(Folder.Kind.MERGED, true)
                                        && has(Folder.Kind.CONCURRENT_FULL, true));
                stop(source);
                source.sleep(EVERY);
                return true;
            });
            assertThat(names()).filteredOn(name -> name.matches("\\d+-full")).isSubsetOf(before);
        }
        with(
                new BackupCluster(2, 1),
                target -> {
                    target.restore(directory, times.getFirst());
                    assertThat(target.sql(SUM)).containsExactly("100 100");
                });
    }

    private static BackupSchedule merging(BackupSchedule.Opener location) {
        return new BackupSchedule(
                UnlockedStorage.NAME,
                location,
                EVERY,
                EVERY.multipliedBy(5),
                EVERY.multipliedBy(3),
                null);
    }

    private boolean has(Folder.Kind kind, boolean isFinished) {
        return folders().stream()
                .anyMatch(folder -> folder.kind() == kind && folder.isFinished() == isFinished);
    }

    /// In seconds, as SHOW HEALTH has it.
    private static long recoveryPoint(BackupCluster cluster) {
        return Long.parseLong(
                cluster.sql("SHOW HEALTH")
                        .getLast()
                        .replaceFirst("recovery point null (\\d+) .*", "$1"));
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
                        assertThat(folders())
                                .filteredOn(Folder::isSequential)
                                .allMatch(Folder::isFinished);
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
                                    EVERY,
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
