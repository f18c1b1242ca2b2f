package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A scan gets the same rows from the column cache as from the engine.
class ReplicaCacheTest {
    private static final int SEEDS = Boolean.getBoolean("quorate.full") ? 100 : 4;
    private static final int STEPS = 300;
    private static final int KEYS = 3_000;
    private static final int KEYS_MIN = 100;

    /// One region whose writes and reads are done in steps that mix.
    private static final class World {
        private final StorageEngine engine = new MemoryEngine(new MemoryStorage());
        private final Ticks clock = new Ticks();
        private final ReplicaCache cache;
        private final Random random;
        private long time = 10;

        /// What was announced and has not ended.
        private Collection<ByteSlice> writing = List.of();

        private int cacheHits;

        World(long seed) {
            random = new Random(seed);
            cache =
                    new ReplicaCache(
                            new ColumnCache(clock, random.nextInt(40_000), KEYS_MIN),
                            new RowCache(0));
            EngineBatch first = new EngineBatch();
            for (int i = 0; i < KEYS; i++) {
                put(first, key(i), i);
            }
            engine.write(first);
        }

        private static ByteSlice key(int number) {
            return ByteSlice.utf8(String.format("%05d", number));
        }

        private void put(EngineBatch batch, ByteSlice key, int value) {
            Timestamp start = new Timestamp(time);
            boolean isDeleted = value % 7 == 0;
            batch.put(
                    Family.WRITE,
                    VersionKey.encode(key, new Timestamp(time + 1)),
                    new WriteRecord(
                                    isDeleted ? WriteRecord.Kind.DELETE : WriteRecord.Kind.PUT,
                                    start,
                                    false,
                                    isDeleted ? null : ByteSlice.utf8("v" + value))
                            .encode());
        }

        void step() {
            clock.pass(random.nextInt(3) * 10_000_000_000L);
            switch (random.nextInt(8)) {
                case 0 -> {
                    if (writing.isEmpty()) {
                        announce();
                        if (random.nextBoolean()) {
                            write();
                        }
                    } else {
                        write();
                    }
                }
                case 1 -> lock();
                case 2 -> {
                    if (random.nextInt(10) == 0) {
                        cache.invalidateAll();
                    }
                }
                default -> read();
            }
        }

        private List<ByteSlice> keys() {
            int from = random.nextInt(KEYS);
            List<ByteSlice> keys = new ArrayList<>();
            for (int i = 0; i <= random.nextInt(3); i++) {
                keys.add(key(from + i * random.nextInt(200)));
            }
            return keys;
        }

        private void announce() {
            List<ByteSlice> keys = keys();
            writing = keys;
            cache.beginWrite(() -> keys);
        }

        /// What was announced. Seen by whoever looks between this and the end, too.
        private void write() {
            time += 2;
            EngineBatch batch = new EngineBatch();
            for (ByteSlice key : writing) {
                put(batch, key, random.nextInt(1_000));
            }
            engine.write(batch);
            if (random.nextBoolean()) {
                read();
            }
            cache.endWrite(Map::of);
            writing = List.of();
        }

        /// Takes a lock that is in nobody's way, or gives it back.
        private void lock() {
            if (!writing.isEmpty()) {
                return;
            }
            ByteSlice key = key(random.nextInt(KEYS));
            cache.beginWrite(() -> List.of(key));
            EngineBatch batch = new EngineBatch();
            if (random.nextBoolean()) {
                LockRecord lock =
                        new LockRecord(
                                LockKind.LOCK,
                                new Timestamp(time),
                                key,
                                1,
                                Timestamp.ZERO,
                                new Timestamp(time),
                                null);
                batch.put(Family.LOCK, key, lock.encode());
            } else {
                batch.delete(Family.LOCK, key);
            }
            engine.write(batch);
            cache.endWrite(Map::of);
        }

        /// Also at earlier times, and while something is written between the steps.
        private void read() {
            Timestamp at = new Timestamp(time + 1 - 2L * random.nextInt(4) * random.nextInt(2));
            int first = random.nextInt(3) == 0 ? random.nextInt(KEYS) : 0;
            int last = random.nextInt(3) == 0 ? first + random.nextInt(KEYS) : KEYS;
            KeyRange range = new KeyRange(key(first), last < KEYS ? key(last) : null);
            List<KeyValue> expected =
                    read(
                            new ReplicaCache(new ColumnCache(clock, 0, KEYS_MIN), new RowCache(0)),
                            range,
                            at,
                            0);
            List<KeyValue> found = read(cache, range, at, random.nextInt(3));
            if (!found.equals(expected)) {
                assertThat(different(found, expected)).isEqualTo(different(expected, found));
            }
        }

        /// What of some rows the others lack.
        private static List<KeyValue> different(List<KeyValue> rows, List<KeyValue> others) {
            List<KeyValue> left = new ArrayList<>(rows);
            left.removeAll(new HashSet<>(others));
            return left;
        }

        private List<KeyValue> read(
                ReplicaCache rows, KeyRange range, Timestamp at, int disturbance) {
            CollectingRun run = new CollectingRun();
            ByteSlice from = range.start();
            while (from != null) {
                try (ReplicaCache.Fill look = rows.beginFill();
                        EngineSnapshot snapshot = engine.snapshot()) {
                    // Later than all who read now.
                    if (disturbance == 2 && writing.isEmpty()) {
                        announce();
                    }
                    if (disturbance > 0 && !writing.isEmpty()) {
                        write();
                    }
                    ProgramFeed.Fed fed =
                            ProgramFeed.run(
                                    SkippingSnapshot.plain(snapshot),
                                    new KeyRange(from, range.end()),
                                    1 + random.nextInt(2 * KEYS),
                                    new ReadView(at, List.of()),
                                    run,
                                    () -> random.nextInt(8) > 0,
                                    look);
                    assertThat(fed.blocking()).isNull();
                    from = fed.resumeAt();
                }
            }
            cacheHits += run.cacheHits();
            return run.rows();
        }
    }

    /// However many keys are asked for, a request ends in time.
    @Test
    void longRowsCountAsSeveralKeys() {
        assertThat(rowsOfOneRequest(4_096, () -> true)).isBetween(1, KEYS / 2);
    }

    @Test
    void requestEndsWhenTimeIsUpThoughNotWithNothing() {
        assertThat(rowsOfOneRequest(0, () -> true)).isEqualTo(KEYS);
        assertThat(rowsOfOneRequest(0, () -> false)).isBetween(1, KEYS / 2);
    }

    /// How many rows the first of the requests for all gives.
    private static int rowsOfOneRequest(int bytes, BooleanSupplier hasTime) {
        StorageEngine engine = new MemoryEngine(new MemoryStorage());
        EngineBatch batch = new EngineBatch();
        ByteSlice value = ByteSlice.wrap(new byte[bytes]);
        for (int i = 0; i < KEYS; i++) {
            batch.put(
                    Family.WRITE,
                    VersionKey.encode(World.key(i), new Timestamp(2)),
                    new WriteRecord(WriteRecord.Kind.PUT, new Timestamp(1), false, value).encode());
        }
        engine.write(batch);
        CollectingRun run = new CollectingRun();
        try (ReplicaCache.Fill look =
                        new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), new RowCache(0))
                                .beginFill();
                EngineSnapshot snapshot = engine.snapshot()) {
            ProgramFeed.Fed fed =
                    ProgramFeed.run(
                            SkippingSnapshot.plain(snapshot),
                            KeyRange.ALL,
                            KEYS,
                            new ReadView(new Timestamp(3), List.of()),
                            run,
                            hasTime,
                            look);
            assertThat(fed.resumeAt() == null).isEqualTo(run.rows().size() == KEYS);
        }
        return run.rows().size();
    }

    @Test
    void cachedRowsEqualStoredRows() {
        int cacheHits = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            World world = new World(seed);
            for (int step = 0; step < STEPS; step++) {
                try {
                    world.step();
                } catch (AssertionError wrong) {
                    throw new AssertionError("seed " + seed + ", step " + step, wrong);
                }
            }
            cacheHits += world.cacheHits;
        }
        assertThat(cacheHits).isGreaterThan(SEEDS);
    }
}
