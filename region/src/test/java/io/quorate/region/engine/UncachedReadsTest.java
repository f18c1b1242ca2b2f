package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.BlockCounter;
import io.quorate.common.trace.BlockReads;
import io.quorate.common.trace.TraceLevel;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.disk.DiskReads;
import io.quorate.sim.SimWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// RocksDB with more data than its cache holds. Simulated threads are virtual, so their reads are handed over.
class UncachedReadsTest {
    private static final int VALUE_BYTES = 1_000;
    private static final int PAGE_ROWS = 1_000;

    @TempDir private Path directory;

    private final SimWorld world = new SimWorld(1);
    private final DiskReads disk = new DiskReads(world.env());
    private final Random random = new Random(1);
    private final NavigableMap<ByteSlice, ByteSlice> model = new TreeMap<>();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aScanInManyRequestsMakesAtMost200ReadsFor100Megabytes() {
        try (RocksEngine engine = open(1_000)) {
            load(engine, 50_000);
            engine.compact(Family.DEFAULT, ByteSlice.EMPTY, null, new Promise<>());
            for (boolean isSlow : List.of(false, true)) {
                if (isSlow) {
                    makeSlow();
                }
                for (Priority priority : List.of(Priority.FOREGROUND, Priority.BULK)) {
                    long before = engine.readTotals().reads();
                    world.run(world.env(), () -> priority.run(() -> scanInPages(engine)));
                    assertThat(engine.readTotals().reads() - before)
                            .as("reads for 50 MB, %s, slow=%s", priority, isSlow)
                            .isBetween(20L, 100L);
                }
            }
        }
    }

    @Test
    void manyScansAtOnceShareTheirReadahead() {
        try (RocksEngine engine = open(1_000)) {
            load(engine, 500);
            try (EngineSnapshot snapshot = engine.snapshot()) {
                List<Cursor> cursors = new ArrayList<>();
                for (int i = 0; i < 64; i++) {
                    Cursor cursor = snapshot.cursor(Family.DEFAULT, ByteSlice.EMPTY, null);
                    cursors.add(cursor);
                    for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                        assertThat(cursor.value().length()).isEqualTo(VALUE_BYTES);
                    }
                }
                int shared = engine.streams().readaheadBytes(Long.MAX_VALUE);
                cursors.forEach(Cursor::close);
                assertThat(shared).isEqualTo(512 << 10);
                assertThat(engine.streams().readaheadBytes(Long.MAX_VALUE)).isEqualTo(2 << 20);
            }
        }
    }

    /// Each request has a new snapshot, as on a node that writes meanwhile.
    private void scanInPages(RocksEngine engine) {
        ByteSlice from = ByteSlice.EMPTY;
        int rows = 0;
        for (boolean hasMore = true; hasMore; ) {
            EngineBatch other = new EngineBatch();
            other.put(Family.STATE, key(rows), key(rows));
            engine.write(other);
            try (EngineSnapshot snapshot = engine.snapshot();
                    Cursor cursor = snapshot.cursor(Family.DEFAULT, from, null)) {
                cursor.seekToFirst();
                for (int i = 0; i < PAGE_ROWS && cursor.valid(); i++, rows++) {
                    assertThat(cursor.value()).isEqualTo(model.get(cursor.key()));
                    from = cursor.key().successor();
                    cursor.next();
                }
                hasMore = cursor.valid();
            }
        }
        assertThat(rows).isEqualTo(model.size());
    }

    /// The deletion is in a file before the first scan begins, so RocksDB reuses that file's iterator.
    @Test
    void aResumedScanSeesTheRangeDeletionsOfItsOwnSnapshot() {
        try (RocksEngine engine = open(1_000)) {
            load(engine, 2_000);
            try (EngineSnapshot old = engine.snapshot()) {
                engine.deleteRange(Family.DEFAULT, key(2_000), key(2_100));
                engine.flush();
                try (EngineSnapshot now = engine.snapshot()) {
                    assertThat(resumedKey(old, now)).isEqualTo(key(2_100));
                    assertThat(resumedKey(now, old)).isEqualTo(key(2_000));
                }
            }
        }
    }

    /// Scans 1,000 rows of one snapshot, and returns the next key of another.
    private static ByteSlice resumedKey(EngineSnapshot first, EngineSnapshot second) {
        try (Cursor cursor = first.cursor(Family.DEFAULT, ByteSlice.EMPTY, null)) {
            for (cursor.seekToFirst(); !cursor.key().equals(key(1_998)); cursor.next()) {
                assertThat(cursor.value().length()).isEqualTo(VALUE_BYTES);
            }
        }
        try (Cursor cursor = second.cursor(Family.DEFAULT, key(1_998).successor(), null)) {
            cursor.seekToFirst();
            assertThat(cursor.valid()).isTrue();
            return cursor.key();
        }
    }

    /// Few files stay open, and the data changes between the requests of scans.
    @Test
    void slowReadsAndResumedScansAnswerAsTheModelDoes() {
        try (RocksEngine engine = open(20)) {
            load(engine, 12_000);
            makeSlow();
            long before = engine.readTotals().reads();
            world.run(
                    world.env(),
                    () -> {
                        ByteSlice from = ByteSlice.EMPTY;
                        for (int round = 0; round < 120; round++) {
                            from = compareRound(engine, from, round);
                        }
                    });
            assertThat(engine.readTotals().reads() - before).isGreaterThan(500);
        }
    }

    /// Returns where the next round's scan begins.
    private ByteSlice compareRound(RocksEngine engine, ByteSlice from, int round) {
        try (EngineSnapshot old = engine.snapshot()) {
            NavigableMap<ByteSlice, ByteSlice> oldModel = new TreeMap<>(model);
            change(engine, from);
            try (EngineSnapshot now =
                    round % 3 == 0 ? engine.uncachedSnapshot() : engine.snapshot()) {
                boolean isOld = random.nextInt(3) == 0;
                EngineSnapshot snapshot = isOld ? old : now;
                NavigableMap<ByteSlice, ByteSlice> expected = isOld ? oldModel : model;
                compareKeys(snapshot, expected);
                if (round % 40 == 20) {
                    makeQuick();
                } else if (round % 40 == 30) {
                    makeSlow();
                }
                return (random.nextBoolean() ? Priority.BULK : Priority.FOREGROUND)
                        .call(() -> compareScan(snapshot, expected, from));
            }
        }
    }

    private void change(RocksEngine engine, ByteSlice near) {
        List<ByteSlice> ahead = model.tailMap(near).keySet().stream().limit(300).toList();
        EngineBatch batch = new EngineBatch();
        for (ByteSlice key : ahead) {
            int choice = random.nextInt(60);
            if (choice == 0) {
                batch.delete(Family.DEFAULT, key);
                model.remove(key);
            } else if (choice == 1) {
                put(batch, key, random.nextInt(2) * VALUE_BYTES);
            }
        }
        engine.write(batch);
        if (random.nextInt(8) == 0 && ahead.size() > 20) {
            engine.deleteRange(Family.DEFAULT, ahead.get(10), ahead.get(20));
            model.subMap(ahead.get(10), ahead.get(20)).clear();
        }
        if (random.nextInt(8) == 0) {
            engine.flush();
        }
    }

    private void compareKeys(EngineSnapshot snapshot, Map<ByteSlice, ByteSlice> expected) {
        List<ByteSlice> keys = new ArrayList<>();
        List<@Nullable ByteSlice> values = new ArrayList<>();
        for (int i = random.nextInt(40); i >= 0; i--) {
            keys.add(key(random.nextInt(25_000)));
            values.add(expected.get(keys.getLast()));
        }
        assertThat(snapshot.get(Family.DEFAULT, keys.getFirst())).isEqualTo(values.getFirst());
        assertThat(snapshot.getAll(Family.DEFAULT, keys)).isEqualTo(values);
    }

    private ByteSlice compareScan(
            EngineSnapshot snapshot, NavigableMap<ByteSlice, ByteSlice> all, ByteSlice from) {
        NavigableMap<ByteSlice, ByteSlice> expected = all.tailMap(from, true);
        try (Cursor cursor = snapshot.cursor(Family.DEFAULT, from, null)) {
            cursor.seekToFirst();
            ByteSlice at = walk(cursor, expected, expected.ceilingKey(from), true, 700);
            if (random.nextInt(4) == 0) {
                at = walk(cursor, expected, at, false, 800);
                at = walk(cursor, expected, at, true, 400);
            }
            return at == null ? ByteSlice.EMPTY : at;
        }
    }

    private @Nullable ByteSlice walk(
            Cursor cursor,
            NavigableMap<ByteSlice, ByteSlice> expected,
            @Nullable ByteSlice from,
            boolean isForward,
            int stepsMax) {
        ByteSlice at = from;
        for (int steps = random.nextInt(stepsMax); at != null && steps > 0; steps--) {
            assertThat(cursor.valid()).isTrue();
            assertThat(cursor.key()).isEqualTo(at);
            assertThat(cursor.value()).isEqualTo(expected.get(at));
            at = isForward ? expected.higherKey(at) : expected.lowerKey(at);
            if (isForward) {
                cursor.next();
            } else {
                cursor.previous();
            }
        }
        assertThat(cursor.valid()).isEqualTo(at != null);
        return at;
    }

    @Test
    void onlyAMissWaitsAndACancelledReadFreesItsSnapshot() {
        try (RocksEngine engine = open(1_000)) {
            load(engine, 2_000);
            engine.compact(Family.DEFAULT, ByteSlice.EMPTY, null, new Promise<>());
            makeSlow();
            world.run(world.env(), () -> engine.get(Family.DEFAULT, key(2)));
            Cancellation cancellation = new Cancellation();
            cancellation.cancel("by the test");
            List<Boolean> waits = new ArrayList<>();
            Runnable reads =
                    () -> {
                        try (EngineSnapshot snapshot = engine.snapshot();
                                Cursor cursor = snapshot.cursor(Family.DEFAULT, key(0), null)) {
                            waits.add(waits(() -> snapshot.get(Family.DEFAULT, key(4))));
                            waits.add(waits(() -> snapshot.get(Family.DEFAULT, key(3))));
                            waits.add(waits(() -> snapshot.get(Family.DEFAULT, key(1_000))));
                            boolean seekWaits = waits(() -> cursor.seek(key(2)));
                            waits.add(seekWaits || waits(cursor::next));
                            waits.add(waits.getLast() || waits(() -> cursor.seek(key(2_000))));
                        }
                    };
            world.run(world.env(), () -> cancellation.run(world.env(), reads));
            // Closing the engine waits until the abandoned reads have freed that snapshot.
            world.runFor(Duration.ofSeconds(1));
            assertThat(waits).containsExactly(false, false, true, false, true);
        }
    }

    /// Returns whether a read of cancelled work has to wait, and so fails.
    private static boolean waits(Runnable read) {
        Throwable thrown = catchThrowable(read::run);
        return thrown != null && Cancellation.isCauseOf(thrown);
    }

    @Test
    void aTraceCountsBlocksOnWhicheverThreadReadsThem() {
        try (RocksEngine engine = open(1_000)) {
            load(engine, 6_000);
            engine.compact(Family.DEFAULT, ByteSlice.EMPTY, null, new Promise<>());
            for (int first : List.of(0, 3_000)) {
                Runnable gets =
                        () -> {
                            try (EngineSnapshot now = engine.snapshot()) {
                                now.getAll(
                                        Family.DEFAULT,
                                        List.of(key(first), key(first + 100), key(first + 200)));
                            }
                        };
                BlockReads cold = blocksOf(gets);
                assertThat(cold.reads()).isBetween(3L, 9L);
                assertThat(cold.readNanos()).isPositive();
                BlockReads warm = blocksOf(gets);
                assertThat(warm.reads()).isZero();
                assertThat(warm.cacheHits()).isBetween(3L, 9L);

                Runnable scan =
                        () -> {
                            try (EngineSnapshot now = engine.snapshot()) {
                                now.countBytes(Family.DEFAULT, key(6_000 + first), null, 1_400_000);
                            }
                        };
                assertThat(blocksOf(scan).reads()).as("blocks of 16 KiB").isBetween(80L, 100L);
                makeSlow();
            }
        }
    }

    private BlockReads blocksOf(Runnable work) {
        BlockCounter counter = new BlockCounter();
        Trace trace = new Trace(TraceLevel.BREAKDOWN);
        trace.countBlocksInto(counter);
        world.run(world.env(), () -> trace.run(work));
        return counter.take();
    }

    private RocksEngine open(int openFilesMax) {
        return RocksEngine.open(directory, 8 << 20, openFilesMax).readingBy(disk);
    }

    private void makeSlow() {
        long micros =
                1_000_000 + world.env().metrics().value("quorate_region_disk_read_micros_total");
        disk.sample(new DiskReads.Totals(1, micros, 0, 0));
        assertThat(disk.areSlow()).isTrue();
    }

    private void makeQuick() {
        while (disk.areSlow()) {
            disk.sample(new DiskReads.Totals(0, 0, 0, 0));
        }
    }

    /// Writes rows with even keys to files.
    private void load(RocksEngine engine, int rows) {
        for (int from = 0; from < rows; from += 500) {
            EngineBatch batch = new EngineBatch();
            for (int i = from; i < from + 500; i++) {
                put(batch, key(2 * i), VALUE_BYTES);
            }
            engine.write(batch);
        }
        engine.flush();
    }

    private void put(EngineBatch batch, ByteSlice key, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        batch.put(Family.DEFAULT, key, ByteSlice.wrap(value));
        model.put(key, ByteSlice.wrap(value));
    }

    private static ByteSlice key(int number) {
        return ByteSlice.of(1, number >> 16, (number >> 8) & 0xff, number & 0xff);
    }
}
