package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpaceReclaimTest {
    private static final int KEYS = 4_000;
    private static final int VALUE_BYTES = 1_000;

    /// Keys from here on are deleted, except for the last ten.
    private static final int FIRST_DELETED = 250;

    private static final int END_DELETED = KEYS - 10;
    private static final long LIVE_BYTES_MAX = 300L * VALUE_BYTES;

    @TempDir private Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"range", "discarded", "keys"})
    void spaceReturnsOnceNoSnapshotSeesTheData(String deletion) {
        try (RocksEngine engine = open()) {
            ingest(engine, 0, KEYS, 400);
            try (EngineSnapshot before = engine.snapshot()) {
                delete(engine, deletion);
                engine.reclaimSpace();
                assertThat(before.get(Family.WRITE, key(KEYS / 2))).isEqualTo(value(KEYS / 2));
                assertThat(engine.hasGarbage()).isTrue();
            }
            engine.reclaimSpace();
            assertThat(engine.hasGarbage()).isFalse();
            assertOnlyLiveKeysRemain(engine);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"discarded", "keys"})
    void spaceReturnsAfterARestart(String deletion) {
        try (RocksEngine engine = open()) {
            ingest(engine, 0, KEYS, 400);
            delete(engine, deletion);
        }
        try (RocksEngine engine = open()) {
            engine.reclaimSpace();
            assertOnlyLiveKeysRemain(engine);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFewDeletionsBeforeARestartDoNotRewriteEverything(boolean deletesRanges) {
        List<File> loaded;
        try (RocksEngine engine = open()) {
            // Too few files to be merged.
            ingest(engine, 0, KEYS, KEYS / 2);
            loaded = files();
            for (int number : List.of(0, KEYS - 1)) {
                if (deletesRanges) {
                    engine.deleteRange(Family.WRITE, key(number), key(number + 1));
                } else {
                    EngineBatch batch = new EngineBatch();
                    batch.delete(Family.WRITE, key(number));
                    engine.write(batch);
                }
            }
            engine.flush();
        }
        try (RocksEngine engine = open()) {
            engine.reclaimSpace();
            assertThat(engine.hasGarbage()).isFalse();
            assertHolds(engine, IntStream.range(1, KEYS - 1));
        }
        assertThat(loaded).allMatch(File::exists);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aManualCompactionFreesWhatWasDeletedUnlessItIsCancelled(boolean isBounded) {
        try (RocksEngine engine = open()) {
            ingest(engine, 0, KEYS, 400);
            delete(engine, "keys");
            ByteSlice upper = isBounded ? key(KEYS) : null;
            engine.compact(Family.WRITE, key(0), upper, Promise.completed(true));
            assertThat(files().stream().mapToLong(File::length).sum())
                    .isGreaterThan(LIVE_BYTES_MAX);
            Promise<Boolean> cancelled = new Promise<>();
            engine.compact(Family.WRITE, key(0), upper, cancelled);
            cancelled.complete(true);
            assertOnlyLiveKeysRemain(engine);
        }
    }

    @Test
    void aDiscardedRangeThatIsFilledAgainKeepsItsFiles() {
        try (RocksEngine engine = open()) {
            ingest(engine, 0, KEYS, 400);
            delete(engine, "discarded");
            ingest(engine, FIRST_DELETED, END_DELETED, 374);
            engine.reclaimSpace();
            assertHolds(engine, IntStream.range(0, KEYS));
        }
    }

    @Test
    void ingestedFilesAreMergedAndFewAreOpen() {
        try (RocksEngine engine = open()) {
            ingest(engine, 0, KEYS, 40);
            assertHolds(engine, IntStream.range(0, KEYS));
            assertThat(files()).hasSize(100);
            File[] descriptors = new File("/proc/self/fd").listFiles();
            if (descriptors != null) {
                assertThat(List.of(descriptors))
                        .filteredOn(this::isOfEngine)
                        .hasSizeLessThanOrEqualTo(20);
            }
            for (int round = 0; round < SmallFileMerger.CALLS_AFTER_LOAD; round++) {
                engine.reclaimSpace();
            }
            assertThat(files()).as("soon after the load").hasSize(100);
            for (int round = 0; round < 2; round++) {
                engine.reclaimSpace();
            }
            assertThat(files()).hasSizeLessThan(4);
            assertHolds(engine, IntStream.range(0, KEYS));
        }
    }

    /// Also for files from before a restart.
    @Test
    void aLargeMergeIsFollowedByAPause() {
        int keysPerFile = 3_200;
        try (RocksEngine engine = open()) {
            for (int file = 0; file < 70; file++) {
                try (SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
                    for (int i = 0; i < keysPerFile; i++) {
                        writer.put(key(file * keysPerFile + i), ByteSlice.EMPTY);
                    }
                    engine.sstFormat().ingest(Family.WRITE, writer.finish());
                }
            }
        }
        try (RocksEngine engine = open()) {
            engine.reclaimSpace();
            assertThat(files()).hasSize(7);
            engine.reclaimSpace();
            assertThat(files()).hasSize(7);
            engine.reclaimSpace();
            assertThat(files()).hasSize(1);
        }
    }

    private boolean isOfEngine(File descriptor) {
        try {
            return descriptor.getCanonicalPath().startsWith(directory.toRealPath().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RocksEngine open() {
        return RocksEngine.open(directory, 64 << 20, new RocksTuning(2, 20));
    }

    private static void delete(StorageEngine engine, String how) {
        ByteSlice lower = key(FIRST_DELETED);
        ByteSlice upper = key(END_DELETED);
        switch (how) {
            case "range" -> engine.deleteRange(Family.WRITE, lower, upper);
            case "discarded" -> {
                // In two parts, as for a table of two regions.
                engine.discardRange(Family.WRITE, lower, key(1_500));
                engine.discardRange(Family.WRITE, key(1_500), upper);
            }
            default -> {
                EngineBatch batch = new EngineBatch();
                IntStream.range(FIRST_DELETED, END_DELETED)
                        .forEach(number -> batch.delete(Family.WRITE, key(number)));
                engine.write(batch);
                engine.markGarbage(Family.WRITE, lower, upper);
            }
        }
    }

    private void assertOnlyLiveKeysRemain(StorageEngine engine) {
        assertThat(files().stream().mapToLong(File::length).sum()).isLessThan(LIVE_BYTES_MAX);
        assertHolds(
                engine,
                IntStream.range(0, KEYS)
                        .filter(number -> number < FIRST_DELETED || number >= END_DELETED));
    }

    private static void assertHolds(StorageEngine engine, IntStream numbers) {
        try (EngineSnapshot snapshot = engine.snapshot();
                EngineSnapshot.Cursor cursor =
                        snapshot.cursor(Family.WRITE, ByteSlice.EMPTY, null)) {
            cursor.seekToFirst();
            numbers.forEach(number -> {
                assertThat(cursor.valid()).as("key %d", number).isTrue();
                assertThat(cursor.key()).isEqualTo(key(number));
                assertThat(cursor.value()).isEqualTo(value(number));
                cursor.next();
            });
            assertThat(cursor.valid()).isFalse();
        }
    }

    private static void ingest(RocksEngine engine, int from, int to, int keysPerFile) {
        for (int first = from; first < to; first += keysPerFile) {
            try (SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
                for (int number = first; number < first + keysPerFile; number++) {
                    writer.put(key(number), value(number));
                }
                engine.sstFormat().ingest(Family.WRITE, writer.finish());
            }
        }
    }

    private List<File> files() {
        return List.of(directory.toFile().listFiles((_, name) -> name.endsWith(".sst")));
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("t%06d".formatted(number));
    }

    private static ByteSlice value(int number) {
        byte[] bytes = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(bytes);
        return ByteSlice.wrap(bytes);
    }
}
