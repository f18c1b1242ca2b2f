package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.server.backup.storage.DirectoryStorage;
import io.quorate.sim.SimMachine;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups and restores as jobs, with an encrypted bucket that the nodes can reach.
final class DistributedBackupTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int REGIONS = 12;
    private static final String FINISHED = "quorate_server_backups_total";
    private static final String SUM = "SELECT count(*), sum(v) FROM t";

    @TempDir private Path directory = Path.of("");
    private BackupKeys keys = BackupKeys.NONE;

    /// The node of each write and each read of a file with rows.
    private final List<Integer> writers = new ArrayList<>();

    private final List<Integer> readers = new ArrayList<>();

    /// Gets the node and the file.
    private BiConsumer<Integer, String> beforeWrite = (_, _) -> {};

    @BeforeEach
    void createKey() throws IOException {
        keys = keysOf("5c");
    }

    @Test
    void allLeadersWriteAndAllNodesReadAcrossSplits() {
        with(
                cluster(0),
                source -> {
                    fill(source);
                    source.backup(directory, false, HOUR);
                    assertThat(writers).containsOnly(0, 1, 2);
                    assertThat(source.output.getLast())
                            .startsWith("the cluster keeps old row versions");
                    assertThat(backupJobs(source))
                            .singleElement()
                            .asString()
                            .contains("succeeded", "full backup to bucket");

                    source.sql("UPDATE t SET v = 2");
                    beforeWrite =
                            (_, file) -> {
                                if (file.equals("started")) {
                                    source.sql(
                                            "ALTER TABLE t SPLIT AT (75), (333); UPDATE t SET v = 3");
                                }
                            };
                    source.backup(directory, true, HOUR);
                    source.restorePart(
                            directory,
                            null,
                            new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT sum(v) FROM u")).containsExactly("1200");
                    assertThat(source.heap.backups().heldBytes()).isZero();
                });
        readers.clear();
        with(
                cluster(1),
                target -> {
                    target.restore(directory, null);
                    assertThat(readers).contains(0, 1, 2);
                    assertThat(target.counted("quorate_region_ingested_pages_total"))
                            .isGreaterThan(5);
                    assertThat(target.output)
                            .anyMatch(line -> line.matches("the nodes ran (\\d+) of \\1 tasks"));
                    assertThat(target.sql(SUM)).containsExactly("600 1200");
                });
    }

    @Test
    void theCommandTakesOverFromNodesWithAnotherKeyOrServer() throws IOException {
        BackupKeys otherKeys = keysOf("77");
        with(
                cluster(0),
                source -> {
                    fill(source);
                    source.bucket =
                            node ->
                                    switch (node) {
                                        case 0 ->
                                                new BackupLocation(
                                                        location(node).storage(), otherKeys);
                                        case 1 ->
                                                new BackupLocation(
                                                        new UnlockedStorage(
                                                                directory.resolve("other"),
                                                                (_, _) -> {}),
                                                        keys);
                                        default -> location(node);
                                    };
                    source.backup(directory, false, HOUR);
                    assertThat(writers).containsOnly(2, BackupCluster.COMMAND);
                    assertThat(source.output)
                            .anyMatch(
                                    line -> line.startsWith("warning: taking over tasks of node"));
                    assertRestored(source);
                });
    }

    /// The first node is the command's gateway.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLostNodeCostsOnlyUnfinishedTasks(int victim) {
        with(
                cluster(0),
                source -> {
                    fill(source);
                    beforeWrite =
                            (node, _) -> {
                                if (node == victim) {
                                    sleep(source, node, HOUR);
                                }
                            };
                    source.world
                            .env()
                            .tasks()
                            .start(
                                    "killer",
                                    () -> {
                                        source.sleep(Duration.ofSeconds(2));
                                        assertThat(writers).isNotEmpty();
                                        machine(source, victim).kill();
                                    });
                    source.backup(directory, false, HOUR);
                    assertThat(writers)
                            .hasSize(listedFiles())
                            .doesNotContain(BackupCluster.COMMAND);
                    assertThat(source.output)
                            .anyMatch(line ->
                                    line.matches("read \\d+ of \\d+ regions, [\\d,]+ records"));
                    assertRestored(source);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aScheduledBackupContinuesWithoutItsDriver(boolean isKilled) {
        with(
                cluster(0),
                source -> {
                    fill(source);
                    List<Integer> drivers = new ArrayList<>();
                    beforeWrite =
                            (node, file) -> {
                                if (file.equals("checkpoint")) {
                                    drivers.add(node);
                                } else if (hasRows(file)
                                        && drivers.isEmpty()
                                        && writers.size() >= REGIONS / 2) {
                                    sleep(source, node, Duration.ofSeconds(11));
                                }
                            };
                    schedule(source);
                    await(source, () -> !drivers.isEmpty());
                    SimMachine driver = machine(source, drivers.getFirst());
                    if (isKilled) {
                        driver.kill();
                    } else {
                        driver.pause();
                    }
                    int written = writers.size();
                    source.retry(() ->
                            source.sql(
                                    (drivers.getFirst() + 1) % 3, "quorate", "UPDATE t SET v = 9"));
                    await(source, () -> source.counted(FINISHED) > 0);
                    if (!isKilled) {
                        driver.resume();
                        source.sleep(Duration.ofSeconds(2));
                    }
                    // At most the tasks that were running are done twice.
                    assertThat(writers.size() - written)
                            .isLessThanOrEqualTo(2 * (listedFiles() - written));
                    assertRestored(source);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptedCommandResumesAndCatchesUp(boolean isBucket) {
        Path files = directory.resolve("bucket");
        with(
                cluster(0),
                source -> {
                    fill(source);
                    // Only the command has the location, and this test can slow down its calls.
                    source.bucket =
                            node ->
                                    isBucket && node == BackupCluster.COMMAND
                                            ? location(node)
                                            : new BackupLocation(new DirectoryStorage(files), keys);
                    source.beforeCall =
                            () -> {
                                source.sleep(Duration.ofSeconds(3));
                                if (names(files).contains("checkpoint")
                                        && names(files).size() > 6) {
                                    throw new QuorateException(ErrorCode.IO_ERROR, "interrupted");
                                }
                            };
                    assertThatThrownBy(() -> source.backup(files, false, HOUR))
                            .hasMessage("interrupted");
                    List<String> written =
                            names(files).stream().filter(DistributedBackupTest::hasRows).toList();
                    source.beforeCall = () -> {};
                    source.sql("UPDATE t SET v = 2");
                    source.sleep(Duration.ofSeconds(5));

                    source.backup(files, false, Duration.ZERO);
                    assertThat(source.output).anyMatch(line -> line.startsWith("resuming "));
                    assertThat(source.output)
                            .filteredOn(line -> line.startsWith("full backup at"))
                            .hasSize(1);
                    assertThat(written).isNotEmpty().isSubsetOf(names(files));
                    source.restorePart(
                            files, null, new PartialRestore.Selection("quorate", "t", "u", null));
                    assertThat(source.sql("SELECT count(*), sum(v) FROM u"))
                            .containsExactly("600 1200");
                });
    }

    private static List<String> names(Path location) {
        try (Stream<Path> all = Files.exists(location) ? Files.walk(location) : Stream.empty()) {
            return all.map(file -> file.getFileName().toString()).toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void cancelJobEndsACommandAndASchedulesTurn() {
        with(
                cluster(0),
                source -> {
                    fill(source);
                    beforeWrite =
                            (node, file) -> {
                                if (hasRows(file) && writers.size() >= REGIONS / 2) {
                                    sleep(source, node, HOUR);
                                }
                            };
                    source.world.env().tasks().start("canceller", () -> cancel(source));
                    assertThatThrownBy(() -> source.backup(directory, false, HOUR))
                            .hasMessageContaining("due to user request");
                    assertThat(directory.resolve("bucket")).isEmptyDirectory();

                    schedule(source);
                    cancel(source);
                    await(source, () -> source.counted("quorate_server_backup_failures_total") > 0);
                    assertThat(backupJobs(source))
                            .hasSize(2)
                            .allMatch(job -> job.contains("canceled"));
                });
    }

    @Test
    void anInterruptedRestoreResumes() {
        with(
                cluster(0),
                source -> {
                    fill(source);
                    source.backup(directory, false, HOUR);
                });
        with(
                cluster(1),
                target -> {
                    // Through the command, whose calls this test can slow down.
                    Path files = directory.resolve("bucket");
                    target.bucket = _ -> new BackupLocation(new DirectoryStorage(files), keys);
                    target.beforeCall =
                            () -> {
                                target.sleep(Duration.ofMillis(700));
                                if (target.output.stream()
                                        .anyMatch(line ->
                                                line.matches(
                                                        "wrote \\d+ of \\d+ regions, [3-5]\\d\\d records"))) {
                                    throw new QuorateException(ErrorCode.IO_ERROR, "interrupted");
                                }
                            };
                    assertThatThrownBy(() -> target.restore(files, null)).hasMessage("interrupted");
                    target.beforeCall = () -> {};
                    target.restore(files, null);
                    assertThat(target.output)
                            .anyMatch(line -> line.matches("resuming after \\d+ records"));
                    assertThat(target.sql(SUM + "; ADMIN CHECK TABLE t"))
                            .containsExactly("600 600");
                });
    }

    /// Needs many renewals of the hold on garbage collection.
    @Test
    @LongTier
    void aBackupOfOverAnHourHasTheRowsOfItsStart() {
        BackupCluster cluster = BackupCluster.forHours();
        cluster.bucket = this::location;
        with(
                cluster,
                source -> {
                    fill(source);
                    long endNanos = source.world.nowNanos() + Duration.ofMinutes(65).toNanos();
                    beforeWrite =
                            (node, file) -> {
                                if (file.equals("started") && writers.isEmpty()) {
                                    source.sql("UPDATE t SET v = 2; DROP TABLE t");
                                } else if (hasRows(file) && source.world.nowNanos() < endNanos) {
                                    sleep(
                                            source,
                                            node,
                                            Duration.ofNanos(endNanos - source.world.nowNanos()));
                                }
                            };
                    source.backup(directory, false, HOUR);
                    assertThat(source.world.nowNanos()).isGreaterThan(endNanos);
                    assertThat(backupJobs(source)).singleElement().asString().contains("succeeded");
                    assertRestored(source);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE t SET v = 2", "DROP TABLE t"})
    void aBackupWhoseHoldHasEndedFails(String change) {
        with(
                cluster(0),
                source -> {
                    fill(source);
                    beforeWrite =
                            (_, file) -> {
                                if (file.equals("started")) {
                                    source.sql(change);
                                    for (int node = 0; node < source.count(); node++) {
                                        machine(source, node).clock().jumpMillis(HOUR.toMillis());
                                    }
                                    source.sleep(Duration.ofSeconds(30));
                                }
                            };
                    assertThatThrownBy(() -> source.backup(directory, false, HOUR))
                            .hasMessageContaining("garbage collection has passed");
                });
    }

    private static void cancel(BackupCluster cluster) {
        await(
                cluster,
                () ->
                        backupJobs(cluster).stream()
                                .anyMatch(
                                        job -> job.contains("running") && job.contains("copying")));
        cluster.sleep(Duration.ofSeconds(1));
        cluster.sql("CANCEL JOB " + backupJobs(cluster).getFirst().split(" ")[0]);
    }

    private static List<String> backupJobs(BackupCluster cluster) {
        return cluster.sql("SHOW JOBS").stream().filter(job -> job.contains("backup")).toList();
    }

    private void schedule(BackupCluster cluster) {
        for (int index = 0; index < cluster.count(); index++) {
            int node = index;
            cluster.schedule(
                    node,
                    new BackupSchedule(
                            UnlockedStorage.NAME, () -> location(node), HOUR, HOUR, null));
        }
    }

    /// The newest backup has the rows of [#fill].
    private void assertRestored(BackupCluster cluster) {
        cluster.restorePart(
                directory, null, new PartialRestore.Selection("quorate", "t", "u", null));
        assertThat(cluster.retry(() -> cluster.sql("SELECT count(*), sum(v) FROM u")))
                .containsExactly("600 600");
    }

    /// The files with rows in the index of the only backup.
    private int listedFiles() {
        try {
            BackupStorage storage = location(BackupCluster.COMMAND).storage();
            assertThat(storage.folders()).hasSize(1);
            AtomicInteger files = new AtomicInteger();
            StoredBackup.open(storage, keys, storage.folders().getFirst())
                    .requireFiles(files::incrementAndGet);
            return files.get();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void fill(BackupCluster cluster) {
        cluster.sql("CREATE TABLE t (k INT PRIMARY KEY, v INT, pad TEXT)");
        for (int region = 1; region < REGIONS; region++) {
            cluster.sql("ALTER TABLE t SPLIT AT (" + 50 * region + ")");
        }
        cluster.sql(
                "INSERT INTO t SELECT n, 1, repeat(md5(n::text), 6) FROM generate_series(1, 600) n");
        cluster.sql("ALTER TABLE t SCATTER");
    }

    private BackupCluster cluster(int day) {
        BackupCluster cluster = new BackupCluster(day, day);
        cluster.bucket = this::location;
        return cluster;
    }

    private BackupLocation location(int node) {
        UnlockedStorage.Fault fault =
                (file, isWrite) -> {
                    if (isWrite) {
                        beforeWrite.accept(node, file);
                    }
                    if (hasRows(file)) {
                        (isWrite ? writers : readers).add(node);
                    }
                };
        return new BackupLocation(new UnlockedStorage(directory.resolve("bucket"), fault), keys);
    }

    private static boolean hasRows(String file) {
        return file.endsWith(".data") && !file.startsWith("0000000");
    }

    private BackupKeys keysOf(String digits) throws IOException {
        return BackupKeys.read(Files.writeString(directory.resolve("key"), digits.repeat(32)));
    }

    private static SimMachine machine(BackupCluster cluster, int node) {
        return cluster.world.machine(Cluster.NODES.get(node));
    }

    private static void sleep(BackupCluster cluster, int node, Duration time) {
        machine(cluster, node).env().tasks().sleepNanos(time.toNanos());
    }

    private static void await(BackupCluster cluster, BooleanSupplier condition) {
        for (int polls = 0; !condition.getAsBoolean(); polls++) {
            assertThat(polls).isLessThan(500);
            cluster.sleep(Duration.ofMillis(200));
        }
    }

    private static void with(BackupCluster cluster, Consumer<BackupCluster> script) {
        try (cluster) {
            Promise<Boolean> done = new Promise<>();
            cluster.world
                    .env()
                    .tasks()
                    .start(
                            "client",
                            () -> {
                                script.accept(cluster);
                                done.complete(true);
                            });
            assertThat(cluster.world.runUntil(done::isDone, Duration.ofHours(2))).isTrue();
        }
    }
}
