package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;

/// Counts what RocksDB reads when the data is much larger than the cache, or is in many files.
@Scaled
class LargeStoreTest {
    @TempDir Path directory;

    /// The filters of the larger store exceed the cache, as those of 100 million keys do with 128 MB.
    @Test
    void aLookupReadsAFewBlocksHoweverLargeTheStore() {
        boolean isFull = Tier.isLong();
        long memoryBytes = isFull ? 32 << 20 : 1 << 20;
        int keysPerFile = isFull ? 3_200_000 : 100_000;
        try (RocksEngine engine = RocksEngine.open(directory, memoryBytes)) {
            for (int files = 1; files <= 10; files++) {
                ingest(engine, (files - 1) * keysPerFile, keysPerFile, 0);
                assertThat(bytesPerLookup(engine, files * keysPerFile, true))
                        .as("present, %d files", files)
                        .isLessThan(24 << 10);
                assertThat(bytesPerLookup(engine, files * keysPerFile, false))
                        .as("absent, %d files", files)
                        .isLessThan(5 << 10);
            }
        }
    }

    @Test
    void anEstimateReadsThePropertiesOfFewFilesOnce() {
        try (RocksEngine engine = RocksEngine.open(directory, 32 << 20, 20)) {
            for (int file = 0; file < 120; file++) {
                ingest(engine, 100 * file, 100, 992);
            }
            Runnable estimate =
                    () ->
                            assertThat(engine.estimateBytes(Family.WRITE, key(0), key(2 * 11_000)))
                                    .isBetween(10_000_000L, 12_000_000L);
            assertThat(count(engine, estimate, PerfContext::getBlockReadCount)).isLessThan(100);
            ingest(engine, 12_000, 100, 992);
            assertThat(count(engine, estimate, PerfContext::getBlockReadCount)).isLessThan(20);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBulkScanFillsNoCache(boolean isReverse) throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 32 << 20)) {
            ingest(engine, 0, 20_000, 200);
            long before = cachedBytes(engine);
            Priority.BULK.run(() -> scan(engine, 20_000, isReverse));
            assertThat(cachedBytes(engine) - before).isLessThan(200_000);
            scan(engine, 20_000, isReverse);
            assertThat(cachedBytes(engine) - before).isGreaterThan(4_000_000);
        }
    }

    @Test
    void aBulkCursorKeepsItsSnapshotThroughTurnsAndSeeks() {
        try (RocksEngine engine = RocksEngine.open(directory, 32 << 20)) {
            ingest(engine, 0, 20_000, 200);
            try (EngineSnapshot snapshot = engine.snapshot();
                    EngineSnapshot.Cursor cursor =
                            snapshot.cursor(Family.WRITE, key(0), key(39_000))) {
                engine.deleteRange(Family.WRITE, key(0), null);
                Random random = new Random(1);
                Priority.BULK.run(() -> {
                    for (int seek = 0; seek < 30; seek++) {
                        int row = 5_000 + random.nextInt(10_000);
                        cursor.seek(key(2 * row));
                        for (int turn = 0; turn < 4; turn++) {
                            boolean isReverse = random.nextBoolean();
                            for (int steps = random.nextInt(600); steps > 0; steps--) {
                                step(cursor, isReverse);
                                row += isReverse ? -1 : 1;
                                assertThat(cursor.valid()).isTrue();
                                assertThat(cursor.key()).isEqualTo(key(2 * row));
                            }
                        }
                    }
                });
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"2, LZ4", "16, ZSTD"})
    void onlyBackgroundWorkOnALargeMachineUsesZstd(int processors, String merged)
            throws RocksDBException {
        try (RocksEngine engine =
                RocksEngine.open(directory, 32 << 20, new RocksTuning(processors, 100))) {
            for (int file = 0; file < 4; file++) {
                ingest(engine, 1_000 * file, 1_000, 200);
            }
            assertThat(compressions(engine)).hasSize(4).containsOnly("LZ4");
            for (int round = 0; round <= SmallFileMerger.CALLS_AFTER_LOAD; round++) {
                engine.reclaimSpace();
            }
            assertThat(compressions(engine)).containsExactly(merged);
            scan(engine, 4_000, false);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void compactionThreadsFollowTheProcessorsAtALowerPriority() throws IOException {
        RocksEngine.open(directory, 32 << 20, new RocksTuning(16, 100)).close();
        int expected = Math.min(19, CompactionPriority.niceOf(Path.of("/proc/self")) + 5);
        assertThat(CompactionPriority.threads())
                .hasSizeGreaterThanOrEqualTo(6)
                .extracting(CompactionPriority::niceOf)
                .containsOnly(expected);
    }

    @Test
    void threeNodesCompactAfterDifferentNumbersOfFlushes() throws RocksDBException {
        List<Integer> triggers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            try (RocksEngine engine =
                    RocksEngine.open(directory.resolve("n" + id), 32 << 20, 100, new NodeId(id))) {
                triggers.add(
                        engine.db()
                                .getOptions(engine.handle(ColumnFamily.WRITE))
                                .level0FileNumCompactionTrigger());
            }
        }
        assertThat(triggers).containsExactlyInAnyOrder(3, 4, 5);
    }

    /// A file's properties name its compression by RocksDB's code for it.
    private static List<String> compressions(RocksEngine engine) throws RocksDBException {
        return engine
                .db()
                .getPropertiesOfAllTables(engine.handle(ColumnFamily.WRITE))
                .values()
                .stream()
                .map(table ->
                        table.getCompressionName()
                                .replace("BuiltinV2;04;", "LZ4")
                                .replace("BuiltinV2;07;", "ZSTD"))
                .toList();
    }

    private static void scan(RocksEngine engine, int rows, boolean isReverse) {
        try (EngineSnapshot snapshot = engine.snapshot();
                EngineSnapshot.Cursor cursor =
                        snapshot.cursor(Family.WRITE, ByteSlice.EMPTY, null)) {
            int seen = 0;
            for (cursor.seek(key(isReverse ? 2 * (rows - 1) : 0));
                    cursor.valid();
                    step(cursor, isReverse)) {
                seen++;
            }
            assertThat(seen).isEqualTo(rows);
        }
    }

    private static void step(EngineSnapshot.Cursor cursor, boolean isReverse) {
        if (isReverse) {
            cursor.previous();
        } else {
            cursor.next();
        }
    }

    private static long cachedBytes(RocksEngine engine) throws RocksDBException {
        return engine.db().getLongProperty("rocksdb.block-cache-usage");
    }

    private static long bytesPerLookup(RocksEngine engine, int rows, boolean isPresent) {
        Runnable lookups =
                () ->
                        new Random(rows)
                                .ints(200, 0, rows)
                                .forEach(row ->
                                        assertThat(
                                                        engine.get(
                                                                        Family.WRITE,
                                                                        key(
                                                                                2 * row
                                                                                        + (isPresent
                                                                                                ? 0
                                                                                                : 1)))
                                                                != null)
                                                .isEqualTo(isPresent));
        return count(engine, lookups, PerfContext::getBlockReadByte) / 200;
    }

    private static long count(
            RocksEngine engine, Runnable work, ToLongFunction<PerfContext> counter) {
        engine.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            PerfContext counters = engine.db().getPerfContext();
            counters.reset();
            work.run();
            return counter.applyAsLong(counters);
        } finally {
            engine.db().setPerfLevel(PerfLevel.DISABLE);
        }
    }

    /// Adds one file. Rows have even keys.
    private static void ingest(RocksEngine engine, int first, int rows, int valueBytes) {
        ByteSlice value = ByteSlice.wrap(new byte[valueBytes]);
        try (SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
            for (int row = first; row < first + rows; row++) {
                writer.put(key(2 * row), value);
            }
            engine.sstFormat().ingest(Family.WRITE, writer.finish());
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
