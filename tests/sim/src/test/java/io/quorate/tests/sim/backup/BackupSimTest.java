package io.quorate.tests.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Scaled
class BackupSimTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String FILL =
            "CREATE TABLE t (k INT PRIMARY KEY, v INT); INSERT INTO t SELECT generate_series(1, 300), 0";
    private static final String SUM = "SELECT count(*), sum(v) FROM t";

    @TempDir private Path directory = Path.of("");

    @Test
    void aRestoreToAnyTimeEqualsTheRecordedHistory() {
        new SeedRunner(2, 100).run(seed -> BackupRun.run(seed, directory.resolve("seed-" + seed)));
    }

    @Test
    void aRestoreFromAScheduleToAnyRetainedTimeEqualsTheRecordedHistory() {
        new SeedRunner(1, 100)
                .run(seed -> BackupRun.runScheduled(seed, directory.resolve("seed-" + seed)));
    }

    @Test
    void historyIsKeptForASlowBackupAndTheNextOneOrItsLossIsReported() throws IOException {
        with(
                0,
                source -> {
                    source.sql(FILL);
                    AtomicInteger calls = new AtomicInteger();
                    source.beforeCall =
                            () -> {
                                if (calls.incrementAndGet() == 2) {
                                    churn(source);
                                }
                            };
                    source.backup(directory, false, HOUR);
                    churn(source);
                    source.backup(directory, true, Duration.ZERO);
                    churn(source);
                    assertThatThrownBy(() -> source.backup(directory, true, HOUR))
                            .hasMessageContaining("no longer has all changes");
                });
        assertThat(names(directory)).containsExactly("000001-full", "000002-incremental", "LOCK");
        with(
                1,
                target -> {
                    target.restore(directory, null);
                    assertThat(target.sql(SUM)).containsExactly("300 600");
                    assertThatThrownBy(() -> target.backup(directory, true, HOUR))
                            .hasMessageContaining("is not from this cluster");
                });
    }

    /// Changes every row, and leaves time for garbage collection.
    private static void churn(BackupCluster cluster) {
        cluster.sql("UPDATE t SET v = v + 1");
        cluster.sleep(Duration.ofSeconds(5));
    }

    @Test
    void workInFlightIsRestoredWholeOrNotAtAll() {
        List<Timestamp> times = new ArrayList<>();
        with(
                0,
                source -> {
                    source.sql(
                            "CREATE TABLE late (id SERIAL PRIMARY KEY, v TEXT); CREATE DATABASE other");
                    source.sql(
                            0, "other", "CREATE TABLE heap (v INT); INSERT INTO heap VALUES (1)");
                    source.sql("CREATE TABLE gone AS SELECT 1");
                    // Apart from its counter, whose reads would push its commits.
                    source.sql(
                            "INSERT INTO late VALUES (-200, NULL); ALTER TABLE late SPLIT AT (-100), (100)");
                    Tasks tasks = source.world.env().tasks();
                    Tasks.Task load =
                            tasks.start(
                                    "load",
                                    () ->
                                            source.sql(
                                                    "BEGIN; CREATE TABLE t AS SELECT generate_series(1, 300) k, 1 v; SELECT pg_sleep(5); COMMIT"));

                    source.sleep(Duration.ofSeconds(1));
                    source.backup(directory, false, HOUR);
                    // It starts before the time to restore, and draws its value after it.
                    Tasks.Task insert =
                            tasks.start(
                                    "insert",
                                    () ->
                                            source.sql(
                                                    "INSERT INTO late (v) SELECT 'old' FROM pg_sleep(0.03)"));
                    source.sleep(Duration.ofMillis(20));
                    times.add(source.now());
                    load.join();
                    insert.join();
                    source.sql("DROP TABLE gone");
                    source.backup(directory, true, HOUR);
                });
        with(
                1,
                target -> {
                    target.restore(directory, times.getFirst());
                    assertThat(
                                    target.sql(
                                            "SELECT to_regclass('t') IS NULL, count(*) FROM gone; INSERT INTO late (v) VALUES ('new'); SELECT v FROM late WHERE id > 0"))
                            .containsExactly("true 1", "new");
                });
        with(
                1,
                target -> {
                    target.restore(directory, null);
                    assertThat(target.sql(SUM + "; SELECT to_regclass('gone') IS NULL"))
                            .containsExactly("300 300", "true");
                    assertThat(
                                    target.sql(
                                            1,
                                            "other",
                                            "INSERT INTO heap VALUES (2); SELECT * FROM heap; CREATE TABLE fresh (); SELECT 'fresh'::regclass::oid > 'heap'::regclass::oid"))
                            .containsExactly("1", "2", "true");
                });
    }

    @Test
    void commitsThatTravelAsFilesAreBackedUpAndCollected() {
        List<Timestamp> times = new ArrayList<>();
        with(
                0,
                source -> {
                    source.sql(
                            "CREATE TABLE t (k INT PRIMARY KEY, v INT); ALTER TABLE t SPLIT AT (1000)");
                    for (int from = 0; from < 600; from += 300) {
                        long files = source.counted("quorate_region_ingested_pages_total");
                        source.sql(
                                "INSERT INTO t SELECT 1000 * (n %% 2) + n, 1 FROM generate_series(%d, %d) n"
                                        .formatted(from, from + 299));
                        times.add(source.backup(directory, from > 0, HOUR));
                        assertThat(source.counted("quorate_region_ingested_pages_total"))
                                .isGreaterThan(files);
                    }

                    source.sql("DELETE FROM t WHERE k >= 1000");
                    times.add(source.backup(directory, true, Duration.ZERO));
                    source.sleep(Duration.ofSeconds(10));
                    assertThat(source.counted("quorate_region_swept_versions_total"))
                            .isGreaterThanOrEqualTo(3 * 600);
                    assertThat(source.sql(SUM)).containsExactly("300 300");
                });

        List<String> sums = List.of("300 300", "600 600", "300 300");
        for (int i = 0; i < times.size(); i++) {
            int backup = i;
            with(
                    1,
                    target -> {
                        target.restore(directory, times.get(backup));
                        assertThat(target.sql(SUM)).containsExactly(sums.get(backup));
                    });
        }
    }

    @Test
    void anInterruptedRestoreClosesTheClusterUntilItIsRepeated() {
        List<Timestamp> times = new ArrayList<>();
        with(
                0,
                source -> {
                    source.sql(FILL);
                    times.add(source.backup(directory, false, HOUR));
                    source.sql("UPDATE t SET v = 1");
                    VersionThreeObjects.create(source);
                    source.backup(directory, true, HOUR);
                });
        with(
                1,
                target -> {
                    AtomicInteger calls = new AtomicInteger();
                    target.beforeCall =
                            () -> {
                                if (calls.incrementAndGet() == 6) {
                                    throw new QuorateException(ErrorCode.IO_ERROR, "interrupted");
                                }
                            };
                    assertThatThrownBy(() -> target.restore(directory, null))
                            .hasMessageContaining("interrupted");
                    for (int node = 0; node < target.count(); node++) {
                        int gateway = node;
                        assertThat(target.isClosedForRestore(gateway)).isTrue();
                        assertThatThrownBy(() -> target.sql(gateway, "postgres", "SELECT 1"))
                                .hasMessageContaining("restore of this cluster is not finished");
                    }
                    assertThatThrownBy(() -> target.restore(directory, times.getFirst()))
                            .hasMessageContaining("not finished");
                    assertThatThrownBy(() -> target.backup(directory, false, HOUR))
                            .hasMessageContaining("not finished");

                    // Slow enough for garbage collection to find the rows that no catalog names.
                    target.beforeCall = () -> target.sleep(Duration.ofSeconds(2));
                    target.restore(directory, null);
                    assertThat(target.isClosedForRestore(0)).isFalse();
                    assertThat(target.sql(SUM)).containsExactly("300 300");
                    VersionThreeObjects.assertTheyWork(target);
                });
    }

    @Test
    void aRestoreIsRefusedWhereItWouldMeetData() {
        with(
                1,
                source -> {
                    source.sql(FILL);
                    source.backup(directory, false, HOUR);
                });

        with(
                2,
                target -> {
                    for (String script :
                            List.of(
                                    "CREATE ROLE r",
                                    "DROP ROLE r; CREATE DATABASE d",
                                    "DROP DATABASE d; CREATE TABLE u AS SELECT 1")) {
                        target.sql(script);
                        assertThatThrownBy(() -> target.restore(directory, null))
                                .hasMessageContaining("not empty");
                    }
                    assertThat(target.sql("SELECT * FROM u")).containsExactly("1");
                });
    }

    @Test
    void aDamagedOrIncompleteBackupNeverReachesTheCluster() {
        List<Timestamp> times = new ArrayList<>();
        with(
                0,
                source -> {
                    source.sql(FILL);
                    for (int backup = 0; backup < 3; backup++) {
                        times.add(source.backup(directory, backup > 0, HOUR));
                        source.sql("DELETE FROM t WHERE k = " + (backup + 1));
                    }
                });
        with(
                1,
                target -> {
                    target.beforeCall =
                            () -> {
                                throw new AssertionError("the cluster was called");
                            };
                    SimRandom random = target.world.random("damage");
                    for (String folder :
                            List.of("000001-full", "000002-incremental", "000003-incremental")) {
                        for (String name : names(directory.resolve(folder))) {
                            Path file = directory.resolve(folder).resolve(name);
                            byte[] whole = Files.readAllBytes(file);
                            byte[] flipped = whole.clone();
                            flipped[random.nextInt(whole.length)] ^=
                                    (byte) (1 << random.nextInt(8));
                            for (byte[] damaged :
                                    List.of(
                                            flipped,
                                            Arrays.copyOf(whole, random.nextInt(whole.length)),
                                            Arrays.copyOf(whole, whole.length + 1))) {
                                Files.write(file, damaged);
                                assertThatThrownBy(() -> target.restore(directory, null))
                                        .hasMessageContaining("unusable backup: " + file);
                            }
                            Files.delete(file);
                            assertThatThrownBy(() -> target.restore(directory, null))
                                    .hasMessageContaining(file + " is missing");
                            Files.write(file, whole);
                        }
                    }
                    Files.move(directory.resolve("000002-incremental"), directory.resolve("aside"));
                    assertThatThrownBy(() -> target.restore(directory, null))
                            .hasMessageContaining("which is missing");
                    Files.move(directory.resolve("aside"), directory.resolve("000002-incremental"));
                    Files.move(
                            directory.resolve("000003-incremental"),
                            directory.resolve("000003-incremental.partial"));
                    for (Timestamp outside :
                            List.of(
                                    new Timestamp(times.get(0).value() - 2),
                                    new Timestamp(times.get(1).value() + 2))) {
                        assertThatThrownBy(() -> target.restore(directory, outside))
                                .hasMessageContaining("no backup");
                    }

                    target.beforeCall = () -> {};
                    target.restore(directory, null);
                    assertThat(target.output)
                            .anyMatch(line ->
                                    line.contains("000003-incremental.partial is unfinished"));
                    assertThat(target.sql(SUM)).containsExactly("299 0");
                });
    }

    @Test
    void anIncrementalBackupRefusesACorruptBase() {
        with(
                0,
                source -> {
                    source.sql(FILL);
                    source.backup(directory, false, HOUR);
                    source.backup(directory, true, HOUR);
                    Path full = directory.resolve("000001-full");
                    Path file = full.resolve(names(full).getFirst());
                    byte[] bytes = Files.readAllBytes(file);
                    bytes[bytes.length / 2] ^= 1;
                    Files.write(file, bytes);
                    assertThatThrownBy(() -> source.backup(directory, true, HOUR))
                            .hasMessageContaining(file + " fails its checksum");
                    assertThat(names(directory)).noneMatch(name -> name.startsWith("000003"));
                    source.backup(directory, false, HOUR);
                    source.backup(directory, true, HOUR);
                });
    }

    @Test
    void aTimeAtWhichTheClocksWereWrongIsRefused() {
        with(
                0,
                source -> {
                    source.backup(directory, false, HOUR);
                    source.sleep(Duration.ofSeconds(10));
                    Cluster.NODES.forEach(
                            node -> source.world.machine(node).clock().jumpMillis(-5_000));
                    source.sleep(Duration.ofSeconds(3));
                    Instant time =
                            Instant.ofEpochMilli(
                                    source.world
                                            .machine(Cluster.NODES.getFirst())
                                            .clock()
                                            .wallMillis());
                    source.backup(directory, true, HOUR);
                    assertThatThrownBy(() -> source.restoreTo(directory, time))
                            .hasMessage(time + " cannot be mapped to a timestamp");
                });
    }

    interface Script {
        void run(BackupCluster cluster) throws IOException;
    }

    static void with(int day, Script script) {
        try (BackupCluster cluster = new BackupCluster(day, day)) {
            cluster.client(() -> {
                try {
                    script.run(cluster);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
                return true;
            });
        }
    }

    private static List<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
