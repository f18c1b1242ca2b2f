package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A scan gets the same rows from the column cache as from the engine.
@Scaled
@DefaultTier
class ReplicaCacheTest {
    private static final int STEPS = 150;
    private static final int KEYS = 3_000;
    private static final int KEYS_MIN = 100;

    /// One region whose writes and reads are done in steps that mix.
    private static final class World {
        private final StorageEngine stored = new MemoryEngine(new MemoryStorage());
        private final StorageEngine engine = new VersionEngine(stored);
        private final Ticks clock = new Ticks();
        private final ReplicaCache cache;
        private final Random random;
        private long time = 10;

        /// What was announced and has not ended.
        private Collection<ByteSlice> writing = List.of();

        private int cacheHits;

        /// The transactions that have locked a key to write it, by that key.
        private final TreeMap<ByteSlice, Timestamp> writeLocks = new TreeMap<>();

        World(long seed, long cacheBytes) {
            random = new Random(seed);
            cache = new ReplicaCache(new ColumnCache(clock, cacheBytes, KEYS_MIN), new RowCache(0));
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
            int spread = 1 + random.nextInt(300);
            for (int left = 1 + random.nextInt(random.nextInt(5) == 0 ? 150 : 4);
                    left > 0;
                    left--) {
                ByteSlice key = key(from + random.nextInt(spread));
                key = random.nextInt(4) == 0 ? key.successor() : key;
                if (!writeLocks.containsKey(key) && !keys.contains(key)) {
                    keys.add(key);
                }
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
            cache.endWrite(List::of);
            writing = List.of();
        }

        /// Takes a lock, or rolls one back.
        private void lock() {
            if (!writing.isEmpty()) {
                return;
            }
            boolean takes = writeLocks.size() <= random.nextInt(3);
            ByteSlice key = takes ? key(random.nextInt(KEYS)) : writeLocks.firstKey();
            writeLocks.remove(key);
            cache.beginWrite(() -> List.of(key));
            EngineBatch batch = new EngineBatch();
            if (takes) {
                boolean writes = random.nextBoolean();
                if (writes) {
                    time += 2;
                    writeLocks.put(key, new Timestamp(time));
                }
                LockRecord lock =
                        new LockRecord(
                                writes ? LockKind.DELETE : LockKind.LOCK,
                                new Timestamp(time),
                                key,
                                1,
                                Timestamp.ZERO,
                                new Timestamp(time),
                                null,
                                RowLock.of(writes ? LockKind.DELETE : LockKind.LOCK),
                                CommitProtocol.TWO_PHASE,
                                List.of());
                batch.put(Family.LOCK, key, lock.encode());
            } else {
                batch.delete(Family.LOCK, key);
            }
            engine.write(batch);
            cache.endWrite(List::of);
        }

        /// Also at earlier times, and while something is written between the steps.
        private void read() {
            Timestamp at = new Timestamp(time + 1 - 2L * random.nextInt(4) * random.nextInt(2));
            int first = random.nextInt(3) == 0 ? random.nextInt(KEYS) : 0;
            int last = random.nextInt(3) == 0 ? first + random.nextInt(KEYS) : KEYS;
            KeyRange range = new KeyRange(key(first), last < KEYS ? key(last) : null);
            boolean commits = random.nextInt(4) == 0;
            List<KeyValue> expected =
                    read(
                            new ReplicaCache(new ColumnCache(clock, 0, KEYS_MIN), new RowCache(0)),
                            range,
                            at,
                            commits,
                            0);
            List<KeyValue> found = read(cache, range, at, commits, random.nextInt(3));
            if (!found.equals(expected)) {
                assertThat(different(found, expected)).isEqualTo(different(expected, found));
                assertThat(found).isEqualTo(expected);
            }
        }

        /// What of some rows the others lack.
        private static List<KeyValue> different(List<KeyValue> rows, List<KeyValue> others) {
            List<KeyValue> left = new ArrayList<>(rows);
            left.removeAll(new HashSet<>(others));
            return left;
        }

        /// @param commits whether the reader learns that the transactions in its way have committed
        private List<KeyValue> read(
                ReplicaCache rows, KeyRange range, Timestamp at, boolean commits, int disturbance) {
            CollectingRun run = new CollectingRun(taken -> random.nextInt(KEYS) >= taken);
            List<Timestamp> resolved = new ArrayList<>();
            List<CommittedTxn> committed = new ArrayList<>();
            ByteSlice from = range.start();
            int requests = 0;
            while (from != null && range.contains(from)) {
                int before = run.rows().size();
                try (ReplicaCache.Fill look = rows.beginFill();
                        EngineSnapshot snapshot = engine.snapshot()) {
                    // Later than all who read now.
                    // Only some requests are disturbed, since a write may start another read.
                    boolean isDisturbed = requests++ < 2;
                    if (isDisturbed && disturbance == 2 && writing.isEmpty()) {
                        announce();
                    }
                    if (isDisturbed && disturbance > 0 && !writing.isEmpty()) {
                        write();
                    }
                    ProgramFeed.Fed fed =
                            ProgramFeed.run(
                                    SkippingSnapshot.plain(snapshot),
                                    new KeyRange(from, range.end()),
                                    1 + random.nextInt(2 * KEYS),
                                    new ReadView(at, resolved, committed, false),
                                    run,
                                    () -> random.nextInt(8) > 0,
                                    look);
                    LockInfo lock = fed.blocking();
                    if (lock == null) {
                        from = fed.resumeAt();
                        continue;
                    }
                    run.rows().subList(before, run.rows().size()).clear();
                    if (commits) {
                        committed.add(new CommittedTxn(lock.start(), at));
                    } else {
                        resolved.add(lock.start());
                    }
                }
            }
            cacheHits += run.cacheHits();
            return run.rows();
        }
    }

    @Test
    void changedRowCostsOneRow() {
        World world = new World(0, Long.MAX_VALUE);
        assertThat(rowsFromEngine(world, KeyRange.ALL)).isGreaterThan(KEYS / 2);
        world.writing = List.of(World.key(1_500));
        world.cache.beginWrite(() -> List.of(World.key(1_500)));
        world.write();
        assertThat(rowsFromEngine(world, KeyRange.ALL)).isEqualTo(1);
    }

    @Test
    void partOfCachedRangeIsNotRead() {
        World world = new World(0, Long.MAX_VALUE);
        rowsFromEngine(world, KeyRange.ALL);
        assertThat(rowsFromEngine(world, new KeyRange(World.key(700), World.key(2_300)))).isZero();
    }

    @Test
    void entriesOfOtherColumnsCostNoFurtherVersionCursors() {
        World world = new World(0, Long.MAX_VALUE);
        CollectingRun first = new CollectingRun();
        CollectingRun second = CollectingRun.ofOtherColumns();
        int uncached = Collections.frequency(feed(world, KeyRange.ALL, first), Family.WRITE);
        assertThat(Collections.frequency(feed(world, KeyRange.ALL, second), Family.WRITE))
                .isPositive()
                .isEqualTo(uncached);
        assertThat(second.rows()).isEqualTo(first.rows());
        assertThat(rowsFromEngine(world, KeyRange.ALL)).isZero();
    }

    /// Lists the family of each cursor that is opened.
    private record ListingSnapshot(EngineSnapshot stored, List<Family> cursors)
            implements EngineSnapshot {
        @Override
        public @Nullable ByteSlice get(Family family, ByteSlice key) {
            return stored.get(family, key);
        }

        @Override
        public Cursor cursor(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
            cursors.add(family);
            return stored.cursor(family, lower, upper);
        }

        @Override
        public void close() {
            stored.close();
        }
    }

    private static int rowsFromEngine(World world, KeyRange range) {
        CollectingRun run = new CollectingRun();
        feed(world, range, run);
        return run.rowsTaken();
    }

    /// Returns the families of the cursors that the request opened.
    private static List<Family> feed(World world, KeyRange range, CollectingRun run) {
        List<Family> cursors = new ArrayList<>();
        try (ReplicaCache.Fill fill = world.cache.beginFill();
                EngineSnapshot snapshot = new ListingSnapshot(world.stored.snapshot(), cursors)) {
            ProgramFeed.run(
                    SkippingSnapshot.plain(snapshot),
                    range,
                    2 * KEYS,
                    new ReadView(new Timestamp(world.time + 1), List.of()),
                    run,
                    () -> true,
                    fill);
        }
        return cursors;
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
        StorageEngine engine = new VersionEngine(new MemoryEngine(new MemoryStorage()));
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
        Seeds seeds = Seeds.of(4, 100);
        for (long seed : seeds) {
            World world = new World(seed, 20_000 * (1 + seed % 4));
            for (int step = 0; step < STEPS; step++) {
                try {
                    world.step();
                } catch (AssertionError wrong) {
                    throw new AssertionError("seed " + seed + ", step " + step, wrong);
                }
            }
            cacheHits += world.cacheHits;
        }
        assertThat(cacheHits).isGreaterThan(seeds.drawn());
    }
}
