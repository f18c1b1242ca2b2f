package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.server.backup.encryption.BackupKeys;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.Manifest;
import io.quorate.server.backup.format.MergedRows;
import io.quorate.server.backup.format.PageReader;
import io.quorate.server.backup.format.PageWriter;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.server.backup.storage.Folder;
import io.quorate.sql.internal.backup.JobControl.Origin;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A model of a schedule without a cluster. Merges and retention crash, or pause while another
/// driver goes on, at random requests. Every moment within the retention must restore as it was.
@Scaled
final class BackupChainsTest {
    private static final long CLUSTER = 5;
    private static final int STEPS_PER_TURN = 4;
    private static final Duration HOUR = Duration.ofSeconds(5 * STEPS_PER_TURN);

    @Test
    void everyRetainedMomentRestoresAcrossCrashesAndSecondDrivers() throws IOException {
        Set<String> reached = new TreeSet<>();
        for (int seed : Seeds.of(30, 2_000)) {
            try {
                new Model(seed, reached).run();
            } catch (AssertionError | QuorateException failure) {
                throw new AssertionError("with seed " + seed, failure);
            }
        }
        assertThat(reached)
                .contains(
                        "crash",
                        "pause",
                        "MERGED",
                        "CONCURRENT_FULL",
                        "expiry",
                        "deferral",
                        "no sources");
    }

    @Test
    void anUndisturbedScheduleLeavesOneBackupForEachHourAndCoversAllTimes() throws IOException {
        Model model = new Model(1, new TreeSet<>());
        model.isDisturbed = false;
        model.retention = Duration.ofDays(1);
        model.run();
        LocationContents contents = LocationContents.read(model.location);
        assertThat(contents.folders(Folder.Kind.MERGED)).hasSizeBetween(11, 12);
        assertThat(contents.folders(Folder.Kind.INCREMENTAL)).hasSizeLessThanOrEqualTo(10);
        assertThat(contents.folders(Folder.Kind.CONCURRENT_FULL)).isNotEmpty();
        assertThat(new BackupChains(contents).coverage())
                .isEqualTo(
                        "The backups cover %s to %s."
                                .formatted(
                                        Progress.time(timeOf(0)),
                                        Progress.time(model.newest.at())));
    }

    @Test
    void theSourcesStandInForAMergedBackupThatCannotBeReadBack() throws IOException {
        Model model = new Model(1, new TreeSet<>());
        model.isDisturbed = false;
        model.retention = Duration.ofDays(1);
        model.start();
        while (LocationContents.read(model.location).folders(Folder.Kind.MERGED).isEmpty()) {
            model.turn();
        }
        model.objects.forEach((key, bytes) -> {
            if (key.matches(".*-merged-.*/0000001-.*")) {
                bytes[6] ^= 1;
            }
        });
        for (int turn = 0; turn < 12; turn++) {
            model.turn();
        }
        for (int step = 0; step <= model.newestStep; step++) {
            model.assertRestores(model.chainTo(step), step);
        }
    }

    /// The timestamp of the snapshot after a step.
    private static Timestamp timeOf(int step) {
        return Timestamp.of(1_000L * (step + 1), 0);
    }

    /// Ends a driver without any cleanup.
    private static final class Crash extends RuntimeException {}

    private record SeededRandom(Random random) implements RandomSource {
        @Override
        public long nextLong() {
            return random.nextLong();
        }

        @Override
        public int nextInt(int bound) {
            return random.nextInt(bound);
        }

        @Override
        public double nextDouble() {
            return random.nextDouble();
        }

        @Override
        public void nextSecret(byte[] target) {
            random.nextBytes(target);
        }
    }

    /// The rows of all indexes, whose names are the first letters of the keys. A dropped index keeps
    /// its rows, and may return.
    private record State(SortedMap<String, String> rows, Set<Character> indexes) {
        SortedMap<String, String> visible(SortedMap<String, String> all) {
            SortedMap<String, String> visible = new TreeMap<>(all);
            visible.keySet().removeIf(key -> !indexes.contains(key.charAt(0)));
            return visible;
        }
    }

    private static final class Model {
        private final Random random;
        private final Set<String> reached;
        private final NavigableMap<String, byte[]> objects = new TreeMap<>();
        private final BackupLocation location = locationWith(() -> {});
        private final JobContext context;
        private final List<State> states = new ArrayList<>();
        private Duration retention;
        private boolean isDisturbed = true;
        private Taken newest = Taken.NONE;
        private int newestStep;
        private int mergedFrom;

        /// The step of the concurrent full backup that is running; 0 if none is.
        private int fullStep;

        private int pausedDrivers;

        Model(int seed, Set<String> reached) {
            random = new Random(seed);
            this.reached = reached;
            retention = Duration.ofSeconds(random.nextInt(1, 80));
            JobContext standard = JobContext.standard(new JdbcGateways(List.of()), 1, _ -> {});
            context =
                    new JobContext(
                            standard.gateways(),
                            standard.tasks(),
                            standard.clock(),
                            new SeededRandom(random),
                            1,
                            random.nextInt(10, 100),
                            0,
                            _ -> {});
        }

        void start() throws IOException {
            states.add(new State(new TreeMap<>(Map.of("a0", "first")), Set.of('a', 'b')));
            newest = Taken.of(write(Folder.Kind.FULL, 1, 0, 0));
        }

        void run() throws IOException {
            start();
            while (states.size() <= 60 * STEPS_PER_TURN) {
                if (isDisturbed && random.nextInt(12) == 0) {
                    restoreSlowly();
                } else {
                    turn();
                }
            }
            List<Folder> folders = location.storage().folders();
            if (folders.stream().noneMatch(folder -> folder.kind() == Folder.Kind.FULL)) {
                reached.add("expiry");
            }
        }

        private void turn() throws IOException {
            for (int step = 0; step < STEPS_PER_TURN; step++) {
                change();
            }
            int now = states.size() - 1;
            if (fullStep != 0 && random.nextInt(3) == 0) {
                write(
                        Folder.Kind.CONCURRENT_FULL,
                        1 + fullStep / STEPS_PER_TURN,
                        fullStep,
                        fullStep);
                fullStep = 0;
            } else if (fullStep == 0 && random.nextInt(6) == 0) {
                fullStep = now - random.nextInt(1, STEPS_PER_TURN);
            }
            newest = Taken.of(write(Folder.Kind.INCREMENTAL, newest.number() + 1, newestStep, now));
            newestStep = now;
            if (!isDisturbed || random.nextBoolean()) {
                upkeep();
            }
            int step = retainedStep();
            assertRestores(chainTo(step), step);
        }

        private void change() {
            SortedMap<String, String> rows = new TreeMap<>(states.getLast().rows());
            Set<Character> indexes = new TreeSet<>(states.getLast().indexes());
            char index = (char) ('a' + random.nextInt(3));
            if (random.nextInt(6) == 0 || !indexes.contains(index)) {
                if (!indexes.remove(index)) {
                    indexes.add(index);
                }
            } else {
                for (int left = random.nextInt(4); left > 0; left--) {
                    String value = random.nextInt(4) == 0 ? null : "v" + states.size();
                    rows.compute(index + String.valueOf(random.nextInt(8)), (_, _) -> value);
                }
            }
            states.add(new State(rows, indexes));
        }

        private void upkeep() throws IOException {
            BackupLocation driver = locationWith(this::disturb);
            try {
                String next =
                        new BackupMerger(context, driver, () -> {}, _ -> {})
                                .run(newest, mergedFrom, HOUR);
                mergedFrom = new Taken(0, Timestamp.ZERO, next).number();
                if (!Retention.apply(
                        driver,
                        _ -> new Origin(CLUSTER, List.of()),
                        retention,
                        context.clock(),
                        _ -> {})) {
                    reached.add("deferral");
                }
            } catch (Crash _) {
                reached.add("crash");
            } catch (QuorateException failure) {
                // A paused driver finds its newest backup merged away.
                assertThat(failure.code()).isEqualTo(ErrorCode.DATA_CORRUPTED);
                assertThat(isDisturbed).isTrue();
            }
        }

        private void disturb() {
            if (isDisturbed && random.nextInt(400) == 0) {
                throw new Crash();
            }
            if (isDisturbed
                    && pausedDrivers < 2
                    && states.size() < 400
                    && random.nextInt(300) == 0) {
                reached.add("pause");
                pausedDrivers++;
                try {
                    for (int turns = random.nextInt(1, 12); turns > 0; turns--) {
                        turn();
                    }
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
                pausedDrivers--;
            }
        }

        /// The chosen backups must stay, although they are merged and expire meanwhile.
        @SuppressWarnings("try") // the marker is only held
        private void restoreSlowly() throws IOException {
            try (RestoreMarker marker = new RestoreMarker(context, location.storage())) {
                int step = retainedStep();
                BackupChains.Chain chain = chainTo(step);
                for (int turns = random.nextInt(1, 12); turns > 0; turns--) {
                    turn();
                }
                assertRestores(chain, step);
            }
            assertThat(location.storage().markers()).isEmpty();
        }

        private int retainedStep() {
            int oldest = (int) Math.max(0, newestStep - retention.toSeconds());
            return random.nextBoolean() ? oldest : random.nextInt(oldest, newestStep + 1);
        }

        private BackupChains.Chain chainTo(int step) throws IOException {
            return BackupChains.preferIntact(
                    LocationContents.read(location),
                    chains -> chains.covering(timeOf(step)),
                    _ -> {});
        }

        private void assertRestores(BackupChains.Chain chain, int step) throws IOException {
            List<PageReader> readers = new ArrayList<>();
            for (StoredBackup backup : chain.backups()) {
                reached.add(backup.kind().name());
                if (backup.kind() == Folder.Kind.MERGED) {
                    assertPagesLieInOneIndex(backup);
                    String lastSource =
                            "%06d-incremental".formatted(backup.files().folder().number());
                    if (objects.subMap(lastSource, lastSource + "~").isEmpty()) {
                        reached.add("no sources");
                    }
                }
                readers.add(new PageReader(backup.files(), backup.manifest().blocks(), _ -> true));
            }
            SortedMap<String, String> restored = new TreeMap<>();
            for (MergedRows rows = new MergedRows(readers, KeyRange.ALL, chain.at());
                    rows.next(); ) {
                restored.put(rows.key().toUtf8(), rows.value().toUtf8());
            }
            State state = states.get(step);
            assertThat(state.visible(restored)).isEqualTo(state.visible(state.rows()));
        }

        private static void assertPagesLieInOneIndex(StoredBackup backup) throws IOException {
            PageReader pages =
                    new PageReader(
                            backup.files(),
                            backup.manifest().blocks(),
                            block -> {
                                if (block.level() == 0) {
                                    assertThat(block.last().get(0)).isEqualTo(block.first().get(0));
                                }
                                return true;
                            });
            pages.verify();
        }

        /// Writes the backup that a cluster would give for the steps after `since` and up to `until`.
        private StoredBackup write(Folder.Kind kind, int number, int since, int until)
                throws IOException {
            long id = random.nextLong() | 1;
            BackupFiles files =
                    new BackupDirectory(location, 0).create(kind, number, id, context.random());
            PageWriter file = new PageWriter(files, 1, context.random());
            VersionPage.Builder page = new VersionPage.Builder();
            for (char index = 'a'; index <= 'c'; index++) {
                boolean isNew = since == until && states.get(since).indexes().contains(index);
                for (int step = since + 1; step <= until; step++) {
                    isNew |=
                            states.get(step).indexes().contains(index)
                                    && !states.get(step - 1).indexes().contains(index);
                }
                for (int row = 0; row < 8; row++) {
                    addVersions(page, index + String.valueOf(row), since, until, isNew);
                    if (page.bytes() > 0 && (row == 7 || random.nextInt(4) == 0)) {
                        file.add(page.take());
                    }
                }
            }
            List<Block> blocks = file.finish();
            return StoredBackup.finish(
                    files,
                    new Manifest(
                            files.format(),
                            id,
                            since == until ? 0 : newest.id(),
                            timeOf(since),
                            timeOf(until),
                            1,
                            blocks,
                            null,
                            CLUSTER),
                    context.random());
        }

        private void addVersions(
                VersionPage.Builder page, String key, int since, int until, boolean withBase) {
            for (int step = until; step > since; step--) {
                ByteSlice value = valueAt(step, key);
                if (!Objects.equals(value, valueAt(step - 1, key))) {
                    page.add(ByteSlice.utf8(key), new Timestamp(timeOf(step).value() - 1), value);
                }
            }
            if (withBase && valueAt(since, key) != null) {
                page.add(ByteSlice.utf8(key), Timestamp.ZERO, valueAt(since, key));
            }
        }

        private @Nullable ByteSlice valueAt(int step, String key) {
            String value = states.get(step).rows().get(key);
            return value == null ? null : ByteSlice.utf8(value);
        }

        private BackupLocation locationWith(Runnable beforeRequest) {
            return new BackupLocation(new MemoryBucket(objects, beforeRequest), BackupKeys.NONE);
        }
    }
}
