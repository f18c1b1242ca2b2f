package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.CachedRows;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Reads and commands that use the cache get what they would from the engine, however writes and fills interleave.
@Scaled
class CachedHeadsTest {
    private static final int STEPS = 1_500;
    private static final int KEYS = 40;

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("key%03d".formatted(number));
    }

    /// A transaction on one key. Its fate is chosen at its start, so that readers can be told it.
    private record Txn(ByteSlice key, LockRecord lock, Timestamp commit) {}

    private record Reader(ReadView view, CachedRows.Reader look, EngineSnapshot snapshot) {}

    private static final class World {
        private final StorageEngine engine = Converted.inMemory();
        private final ReplicaCache known;
        private final RecordTimes times = new RecordTimes(new RecordTimes.Table());
        private final Random random;
        private final Deque<Reader> readers = new ArrayDeque<>();
        private final Map<ByteSlice, Txn> locked = new TreeMap<>();

        /// Checks of answers, to run when every lock is resolved.
        private final List<Runnable> later = new ArrayList<>();

        private long time = 10;
        private boolean isWriting;
        private int keyHits;
        private int spanHits;

        /// Writes come just before and after a fill takes its snapshot.
        private final StorageEngine busy =
                (StorageEngine)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {StorageEngine.class},
                                (_, _, _) -> snapshotBetweenWrites());

        World(long seed, RowCache cache) {
            random = new Random(seed);
            known = new ReplicaCache(new ColumnCache(new Ticks(), 0, 0), cache);
        }

        private EngineSnapshot snapshotBetweenWrites() {
            maybeWrite();
            EngineSnapshot snapshot = engine.snapshot();
            maybeWrite();
            return snapshot;
        }

        private void maybeWrite() {
            while (!isWriting && random.nextBoolean()) {
                write();
            }
        }

        void step() {
            switch (random.nextInt(8)) {
                case 0, 1 -> write();
                case 2 -> readers.add(reader());
                case 3 -> {
                    if (!readers.isEmpty()) {
                        read(readers.remove(), false);
                    }
                }
                case 4 -> {
                    if (random.nextInt(150) == 0) {
                        known.invalidateAll();
                    }
                }
                case 5 -> command(reader());
                default -> read(reader(), true);
            }
        }

        private void write() {
            EngineBatch batch = new EngineBatch();
            for (int count = 1 + random.nextInt(3); count > 0; count--) {
                change(key(random.nextInt(KEYS)), batch);
            }
            for (EngineBatch.Write write : batch.writes()) {
                if (write.family() == StorageEngine.Family.WRITE) {
                    times.add(write.key(), write.value());
                }
            }
            known.beginWrite(List::of);
            isWriting = true;
            engine.write(batch);
            if (random.nextInt(4) == 0) {
                // The write is not acknowledged yet, so only older timestamps are read.
                read(readers.isEmpty() ? readerAt(4) : readers.remove(), false);
                command(reader());
            }
            known.endWrite(() -> HeadUpdates.of(KeyedWrites.of(batch)));
            isWriting = false;
        }

        private void change(ByteSlice key, EngineBatch batch) {
            time += 4;
            Timestamp start = new Timestamp(time - 2);
            if (random.nextInt(8) == 0) {
                record(batch, key, start, WriteRecord.rollback(start, true));
                return;
            }
            Txn running = locked.remove(key);
            if (running != null) {
                end(running, batch);
                return;
            }
            LockKind kind =
                    List.of(LockKind.PUT, LockKind.PUT, LockKind.DELETE, LockKind.LOCK)
                            .get(random.nextInt(4));
            int length = List.of(1, 1, 300, 4_000).get(random.nextInt(4));
            ByteSlice value = ByteSlice.utf8("v".repeat(length) + time);
            boolean isShort = ShortValue.fits(value);
            if (kind == LockKind.PUT && !isShort) {
                batch.put(Family.DEFAULT, VersionKey.encode(key, start), value);
            }
            Timestamp commit = new Timestamp(time - 1);
            LockRecord lock =
                    new LockRecord(
                            kind,
                            start,
                            key,
                            1,
                            Timestamp.ZERO,
                            commit,
                            kind == LockKind.PUT && isShort ? value : null,
                            RowLock.of(kind),
                            CommitProtocol.TWO_PHASE,
                            List.of());
            if (random.nextBoolean()) {
                record(batch, key, commit, WriteRecord.committing(lock));
            } else {
                batch.put(Family.LOCK, key, lock.encode());
                locked.put(key, new Txn(key, lock, random.nextInt(4) == 0 ? null : commit));
            }
        }

        private static void end(Txn txn, EngineBatch batch) {
            Timestamp start = txn.lock().start();
            batch.delete(Family.LOCK, txn.key());
            if (txn.commit() == null) {
                batch.delete(Family.DEFAULT, VersionKey.encode(txn.key(), start));
                record(batch, txn.key(), start, WriteRecord.rollback(start, false));
            } else {
                record(batch, txn.key(), txn.commit(), WriteRecord.committing(txn.lock()));
            }
        }

        private static void record(
                EngineBatch batch, ByteSlice key, Timestamp at, WriteRecord record) {
            batch.put(Family.WRITE, VersionKey.encode(key, at), record.encode());
        }

        private Reader reader() {
            return readerAt(Math.max(4, time - (random.nextBoolean() ? 0 : random.nextInt(200))));
        }

        /// It knows the fate of most transactions.
        private Reader readerAt(long read) {
            List<Timestamp> resolved = new ArrayList<>();
            List<CommittedTxn> committed = new ArrayList<>();
            for (Txn txn : locked.values()) {
                if (random.nextInt(10) == 0) {
                    continue;
                }
                if (txn.commit() == null || txn.commit().value() > read) {
                    resolved.add(txn.lock().start());
                } else {
                    committed.add(new CommittedTxn(txn.lock().start(), txn.commit()));
                }
            }
            ReadView view = new ReadView(new Timestamp(read), resolved, committed, false);
            return new Reader(view, known.rows().reader(), engine.snapshot());
        }

        /// @param isFresh whether nothing was written since its snapshot
        private void read(Reader reader, boolean isFresh) {
            try (EngineSnapshot snapshot = reader.snapshot()) {
                if (random.nextBoolean()) {
                    get(reader, snapshot, isFresh);
                } else if (random.nextInt(3) == 0) {
                    scanEach(reader.view(), snapshot);
                } else {
                    scan(reader.view(), snapshot);
                }
            }
        }

        private void get(Reader reader, EngineSnapshot snapshot, boolean isFresh) {
            ByteSlice key = key(random.nextInt(KEYS));
            keyHits += reader.look().get(key) == null ? 0 : 1;
            PointReads.Found found =
                    PointReads.read(
                            snapshot, KeyRange.ALL, List.of(key), 1, reader.view(), reader.look());
            if (isFresh) {
                try (MvccReader plain = new MvccReader(snapshot, KeyRange.ALL)) {
                    assertThat(found.blocking())
                            .isEqualTo(plain.look(key, reader.view()).blocking());
                }
            }
            if (found.blocking() == null) {
                ByteSlice value = found.values().getFirst();
                expect(
                        value == null ? List.of() : List.of(new KeyValue(key, value)),
                        new KeyRange(key, key.successor()),
                        false,
                        reader.view());
            }
        }

        private void scan(ReadView view, EngineSnapshot snapshot) {
            int from = random.nextInt(KEYS);
            KeyRange range =
                    new KeyRange(
                            random.nextInt(10) == 0 ? ByteSlice.EMPTY : key(from),
                            random.nextInt(10) == 0 ? null : key(from + 1 + random.nextInt(12)));
            boolean reverse = random.nextInt(3) == 0;
            int limit = 1 + random.nextInt(10);
            spanHits += known.rows().spans().at(range, reverse) == null ? 0 : 1;
            RangeScan.Page page =
                    new CachedScan(
                                    known.rows().spans(),
                                    SkippingSnapshot.plain(snapshot),
                                    range,
                                    reverse,
                                    view)
                            .page(limit, random.nextBoolean() ? 500 : 1 << 20, busy);
            if (page.blocking() != null) {
                assertThat(range.contains(page.blocking().key())).isTrue();
                return;
            }
            assertThat(page.rows().size()).isLessThanOrEqualTo(limit);
            ByteSlice resumeAt = page.resumeAt();
            if (resumeAt != null) {
                assertThat(page.rows()).isNotEmpty();
            }
            KeyRange covered =
                    resumeAt == null
                            ? range
                            : reverse
                                    ? new KeyRange(resumeAt, range.end())
                                    : new KeyRange(range.start(), resumeAt);
            expect(page.rows(), covered, reverse, view);
        }

        private void scanEach(ReadView view, EngineSnapshot snapshot) {
            List<KeyRange> ranges = new ArrayList<>();
            for (int from = random.nextInt(KEYS);
                    from < KEYS && ranges.size() < 4;
                    from += random.nextInt(3)) {
                ByteSlice start = key(from);
                from += 1 + random.nextInt(4);
                ranges.add(new KeyRange(start, key(from)));
            }
            int limit = 1 + random.nextInt(4);
            try (MultiRangeScan scan =
                    new MultiRangeScan(SkippingSnapshot.plain(snapshot), ranges, view)) {
                RangeScan.Page page =
                        scan.page(
                                limit,
                                random.nextBoolean() ? 100 : 1 << 20,
                                known.rows().spans(),
                                busy);
                for (KeyRange range : page.blocking() == null ? ranges : List.<KeyRange>of()) {
                    List<KeyValue> rows =
                            page.rows().stream().filter(row -> range.contains(row.key())).toList();
                    KeyRange covered =
                            range.intersect(
                                    new KeyRange(
                                            ByteSlice.EMPTY,
                                            rows.size() == limit
                                                    ? rows.getLast().key().successor()
                                                    : page.resumeAt()));
                    assertThat(rows.size()).isLessThanOrEqualTo(covered.isEmpty() ? 0 : limit);
                    if (!covered.isEmpty()) {
                        expect(rows, covered, false, view);
                    }
                }
            }
        }

        private void expect(List<KeyValue> rows, KeyRange range, boolean reverse, ReadView view) {
            later.add(() -> {
                try (EngineSnapshot end = engine.snapshot()) {
                    assertThat(rows)
                            .isEqualTo(
                                    RangeScan.scan(
                                                    SkippingSnapshot.plain(end),
                                                    range,
                                                    reverse,
                                                    KEYS,
                                                    Integer.MAX_VALUE,
                                                    new ReadView(view.read(), List.of()))
                                            .rows());
                }
            });
        }

        /// Every question of a command has exactly the snapshot's answer.
        private void command(Reader reader) {
            maybeWrite();
            ByteSlice key = key(random.nextInt(KEYS));
            Timestamp at = reader.view().read();
            Timestamp start = new Timestamp(at.value() / 4 * 4);
            RowLock mode = RowLock.values()[random.nextInt(RowLock.values().length)];
            HeldLocks held = new HeldLocks(() -> 0, false);
            try (EngineSnapshot snapshot = reader.snapshot();
                    MvccReader plain = new MvccReader(snapshot, KeyRange.ALL, Retention.ALL, held);
                    MvccReader cached =
                            new MvccReader(snapshot, KeyRange.ALL, Retention.ALL, held)) {
                cached.expect(List.of(key), reader.look(), times);
                List<Function<MvccReader, Object>> questions =
                        new ArrayList<>(
                                List.of(
                                        each -> each.locks(key),
                                        each -> each.newestValue(key),
                                        each -> each.valueAt(key, at),
                                        each -> each.lastChange(key, at),
                                        each -> each.recordAt(key, at),
                                        each -> each.recordOf(key, start),
                                        each -> each.conflictAfter(key, at, mode)));
                // The head is read by the first question that needs it.
                Collections.shuffle(questions, random);
                for (Function<MvccReader, Object> question : questions) {
                    assertThat(question.apply(cached)).isEqualTo(question.apply(plain));
                }
            }
        }

        void finish() {
            EngineBatch batch = new EngineBatch();
            locked.values().forEach(txn -> end(txn, batch));
            engine.write(batch);
            later.forEach(Runnable::run);
            known.invalidateAll();
        }
    }

    @Test
    void whatIsCachedIsWhatWouldBeRead() {
        int keyHits = 0;
        int spanHits = 0;
        RowCache roomy = new RowCache(2 << 20);
        Seeds seeds = Seeds.of(30, 1_000);
        for (long seed : seeds) {
            long smallBytes = 60_000;
            RowCache cache = seed % 3 == 0 ? new RowCache(smallBytes) : roomy;
            World world = new World(seed, cache);
            try {
                for (int step = 0; step < STEPS; step++) {
                    world.step();
                    if (cache != roomy) {
                        assertThat(cache.bytes()).isBetween(0L, smallBytes);
                    }
                }
                world.finish();
            } catch (AssertionError wrong) {
                throw new AssertionError("seed " + seed, wrong);
            }
            keyHits += world.keyHits;
            spanHits += world.spanHits;
        }
        assertThat(keyHits).isGreaterThan(seeds.drawn() * 20);
        assertThat(spanHits).isGreaterThan(seeds.drawn() * 20);
    }
}
