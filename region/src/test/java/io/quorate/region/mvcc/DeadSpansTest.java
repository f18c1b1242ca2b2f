package io.quorate.region.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.format.WriteRecord.Kind;
import io.quorate.region.layout.Converted;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.skip.DeadSpans;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A read that jumps dead spans and tombstones answers as one that steps over everything, and steps over little.
@Scaled
class DeadSpansTest {
    private static final int STEPS = 200;

    @TempDir Path directory;

    @Test
    void jumpingChangesNoAnswer() {
        for (long seed : Seeds.of(20, 1_000)) {
            explore(new MemoryEngine(new MemoryStorage()), seed, 120);
        }
    }

    @Test
    void jumpingChangesNoAnswerAmongTombstonesOfRocksDb() {
        for (long seed : Seeds.of(1, 21)) {
            try (RocksEngine engine = RocksEngine.open(directory.resolve("" + seed), 64 << 20)) {
                explore(engine, seed, 900);
            }
        }
    }

    private static void explore(StorageEngine engine, long seed, int keys) {
        Explorer explorer = new Explorer(new Replica(engine), new Random(seed), keys);
        for (int step = 0; step < STEPS; step++) {
            try {
                explorer.step();
            } catch (AssertionError wrong) {
                throw new AssertionError("seed " + seed + ", step " + step, wrong);
            }
        }
    }

    @Test
    void deletedRowsAreSteppedOverOnceInEitherDirection() {
        Replica replica = new Replica(new MemoryEngine(new MemoryStorage()));
        replica.write(replica.versions(0, 2_000, Kind.PUT));
        Timestamp before = replica.now();
        replica.write(replica.versions(0, 1_000, Kind.DELETE));
        replica.write(replica.versions(1_001, 2_000, Kind.DELETE));

        for (int round = 0; round < 3; round++) {
            assertThat(replica.first(replica.now(), false)).isEqualTo(key(1_000));
            assertThat(replica.first(replica.now(), true)).isEqualTo(key(1_000));
        }

        assertThat(replica.deadKeys.sum()).isEqualTo(1_999);
        assertThat(replica.first(before, false)).isEqualTo(key(0));
        replica.write(replica.versions(500, 501, Kind.PUT));
        assertThat(replica.first(replica.now(), false)).isEqualTo(key(500));
        assertThat(replica.deadKeys.sum()).isEqualTo(1_999);
    }

    @Test
    void rowsCachedAroundASpanDoNotServeAReaderFromBeforeTheDeletion() {
        Replica replica = new Replica(new MemoryEngine(new MemoryStorage()));
        replica.write(replica.versions(0, 200, Kind.PUT));
        Timestamp before = replica.now();
        replica.write(replica.versions(0, 100, Kind.DELETE));
        assertThat(replica.first(replica.now(), false)).isEqualTo(key(100));

        assertThat(replica.fed(replica.now())).hasSize(100);
        assertThat(replica.fed(before)).hasSize(200);
    }

    @Test
    void aScanAfterADeletionSparesTheFirstQueryItsSteps() {
        Replica replica = new Replica(new MemoryEngine(new MemoryStorage()));
        replica.write(replica.versions(0, 9_000, Kind.PUT));
        EngineBatch deletion = replica.versions(0, 500, Kind.DELETE);
        replica.versions(8_500, 9_000, Kind.DELETE).writes().forEach(deletion::add);
        replica.write(deletion);
        assertThat(DeletionScan.isWorthIt(deletion)).isTrue();
        assertThat(DeletionScan.isWorthIt(replica.versions(0, 1_000, Kind.PUT))).isFalse();

        try (DeadSpans.Reader reader = replica.known.dead().register(new LongAdder());
                EngineSnapshot snapshot = replica.engine.snapshot()) {
            DeletionScan.run(reader.over(snapshot), KeyRange.ALL, DeletionScan.deletedBy(deletion));
        }

        assertThat(replica.first(replica.now(), false)).isEqualTo(key(500));
        assertThat(replica.first(replica.now(), true)).isEqualTo(key(8_499));
        assertThat(replica.deadKeys.sum()).isZero();
    }

    @Test
    void theHeadOfAQueueStaysCheapAlsoForAReaderThatLags() {
        Replica replica = new Replica(new MemoryEngine(new MemoryStorage()));
        int jobs = 3_000;
        int lag = 20;
        replica.write(replica.versions(0, jobs + 1, Kind.PUT));
        List<Timestamp> times = new ArrayList<>();
        for (int job = 0; job < jobs; job++) {
            replica.write(replica.versions(job, job + 1, Kind.DELETE));
            times.add(replica.now());
            int past = Math.max(0, job - lag);
            long before = replica.deadKeys.sum();

            assertThat(replica.first(replica.now(), false)).isEqualTo(key(job + 1));
            assertThat(replica.first(times.get(past), false)).isEqualTo(key(past + 1));

            assertThat(replica.deadKeys.sum() - before).isLessThan(4L * lag);
        }
    }

    @Test
    void aReaderThatLagsJumpsMostOfWhatAFirstScanHasFound() {
        Replica replica = new Replica(new MemoryEngine(new MemoryStorage()));
        replica.write(replica.versions(0, 9_002, Kind.PUT));
        replica.write(replica.versions(0, 9_000, Kind.DELETE));
        Timestamp lagging = replica.now();
        replica.write(replica.versions(9_000, 9_001, Kind.DELETE));
        assertThat(replica.first(replica.now(), false)).isEqualTo(key(9_001));
        replica.deadKeys.reset();

        assertThat(replica.first(lagging, false)).isEqualTo(key(9_000));
        assertThat(replica.deadKeys.sum()).isLessThan(1_000);
    }

    @Test
    void tombstonesOfRowsAndLocksAreCrossedOnceAndByNoLookup() {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20)) {
            Replica replica = new Replica(engine);
            EngineBatch rows = replica.versions(1, 1_000, Kind.PUT);
            replica.write(rows);
            replica.write(replica.versions(1_000, 1_001, Kind.PUT));
            replica.write(replica.locks(1, 1_000, LockKind.DELETE));
            replica.write(replica.locks(1, 1_000, null));
            EngineBatch markers = replica.versions(1, 1_000, Kind.DELETE);
            replica.write(markers);
            // Releases before 0.6.0 deleted single records, which left tombstones in the first
            // generation.
            EngineBatch swept = new EngineBatch();
            for (EngineBatch records : List.of(rows, markers)) {
                records.writes().forEach(record -> swept.delete(Family.WRITE, record.key()));
            }
            replica.writer.write(swept);

            assertThat(replica.first(replica.now(), false)).isEqualTo(key(1_000));
            assertThat(replica.detours).hasSize(2);
            assertThat(replica.first(replica.now(), false)).isEqualTo(key(1_000));
            assertThat(replica.detours).hasSize(2);

            try (EngineSnapshot snapshot = replica.watched();
                    MvccReader reader = new MvccReader(snapshot, KeyRange.ALL)) {
                assertThat(reader.newestValue(key(0))).isNull();
                assertThat(replica.detours).hasSize(2);
                assertThat(reader.recordOf(key(0), new Timestamp(2))).isNull();
            }
            assertThat(replica.detours.getLast())
                    .isEqualTo(KeyRange.prefix(VersionKey.prefix(key(0))));
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8(Integer.toString(100_000 + number));
    }

    /// An engine with what a replica knows of it.
    private static final class Replica {
        final StorageEngine engine;
        final VersionEngine writer;
        final ReplicaCache known =
                new ReplicaCache(new ColumnCache(new Ticks(), 1 << 20, 2), new RowCache(0));
        final LongAdder deadKeys = new LongAdder();

        /// The bounds of the cursors that step over any number of tombstones.
        final List<KeyRange> detours = new ArrayList<>();

        long time = 10;

        Replica(StorageEngine engine) {

            this.engine = engine;
            writer = new VersionEngine(engine);
        }

        Timestamp now() {
            return new Timestamp(time);
        }

        EngineBatch versions(int from, int to, Kind kind) {
            time += 4;
            return versions(from, to, kind, new Timestamp(time - 1));
        }

        EngineBatch versions(int from, int to, Kind kind, Timestamp at) {
            EngineBatch batch = new EngineBatch();
            ByteSlice value = kind == Kind.PUT ? ByteSlice.utf8("v" + time) : null;
            ByteSlice record =
                    new WriteRecord(kind, new Timestamp(at.value() - 1), false, value).encode();
            for (int i = from; i < to; i++) {
                batch.put(Family.WRITE, VersionKey.encode(key(i), at), record);
            }
            return batch;
        }

        /// @param kind null to remove them
        EngineBatch locks(int from, int to, @Nullable LockKind kind) {
            EngineBatch batch = new EngineBatch();
            ByteSlice value = kind == LockKind.PUT ? ByteSlice.utf8("locked") : null;
            Timestamp start = new Timestamp(2);
            for (int i = from; i < to; i++) {
                if (kind == null) {
                    batch.delete(Family.LOCK, key(i));
                } else {
                    batch.put(
                            Family.LOCK,
                            key(i),
                            new LockRecord(
                                            kind,
                                            start,
                                            key(0),
                                            1,
                                            start,
                                            new Timestamp(3),
                                            value,
                                            RowLock.of(kind),
                                            CommitProtocol.TWO_PHASE,
                                            List.of())
                                    .encode());
                }
            }
            return batch;
        }

        void write(EngineBatch batch) {
            announce(batch);
            writer.write(batch);
            end();
        }

        void announce(EngineBatch batch) {
            known.beginWrite(() ->
                    batch.writes().stream()
                            .map(write ->
                                    write.family() == Family.LOCK
                                            ? write.key()
                                            : VersionKey.userKey(write.key()))
                            .toList());
            known.dead().beginWrite(KeyedWrites.of(batch));
        }

        void end() {
            known.dead().endWrite();
            known.endWrite(List::of);
        }

        ByteSlice first(Timestamp read, boolean reverse) {
            KeyRange table = KeyRange.prefix(ByteSlice.utf8("1"));
            try (DeadSpans.Reader reader = known.dead().register(deadKeys);
                    EngineSnapshot snapshot = watched()) {
                ReadView view = new ReadView(read, List.of());
                return RangeScan.scan(reader.over(snapshot), table, reverse, 1, 1 << 20, view)
                        .rows()
                        .getFirst()
                        .key();
            }
        }

        /// The rows that a program gets, which it may cache.
        List<KeyValue> fed(Timestamp read) {
            KeyRange table = KeyRange.prefix(ByteSlice.utf8("1"));
            try (ReplicaCache.Fill look = known.beginFill();
                    DeadSpans.Reader reader = known.dead().register(deadKeys);
                    EngineSnapshot snapshot = engine.snapshot()) {
                CollectingRun run = new CollectingRun();
                ReadView view = new ReadView(read, List.of());
                ProgramFeed.run(reader.over(snapshot), table, 1 << 20, view, run, () -> true, look);
                return run.rows();
            }
        }

        EngineSnapshot watched() {
            return new Watched(engine.snapshot(), detours, true);
        }
    }

    private record Watched(EngineSnapshot inner, List<KeyRange> patient, boolean givesUp)
            implements EngineSnapshot {
        @Override
        public @Nullable ByteSlice get(Family family, ByteSlice key) {
            return inner.get(family, key);
        }

        @Override
        public Cursor cursor(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
            patient.add(new KeyRange(lower, upper));
            return inner.cursor(family, lower, upper);
        }

        @Override
        public Cursor impatientCursor(
                Family family, ByteSlice lower, @Nullable ByteSlice upper, int tombstonesMax) {
            return givesUp
                    ? inner.impatientCursor(family, lower, upper, tombstonesMax)
                    : inner.cursor(family, lower, upper);
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    /// Mixes reads with the steps of writes, at every point of either.
    private static final class Explorer {
        private final Replica replica;
        private final Random random;
        private final int keys;
        private @Nullable EngineBatch announced;
        private boolean isWritten;
        private long collected = 4;

        Explorer(Replica replica, Random random, int keys) {
            this.replica = replica;
            this.random = random;
            this.keys = keys;
        }

        void step() {
            disturb();
            if (random.nextInt(25) == 0) {
                collected = Math.max(collected, replica.time - 4 - 4L * random.nextInt(6));
                Timestamp safePoint = new Timestamp(collected);
                List<KeyValue> before = rowsAt(safePoint);
                Converted.expire(replica.writer, safePoint);
                replica.writer.beginGeneration(Timestamp.ZERO);
                assertThat(rowsAt(safePoint)).isEqualTo(before);
            }
            read();
        }

        private List<KeyValue> rowsAt(Timestamp read) {
            try (EngineSnapshot snapshot = replica.engine.snapshot()) {
                ReadView view = new ReadView(read, List.of(), List.of(), true);
                return RangeScan.scan(
                                SkippingSnapshot.plain(snapshot),
                                KeyRange.ALL,
                                false,
                                keys,
                                1 << 30,
                                view)
                        .rows();
            }
        }

        private void disturb() {
            for (int steps = random.nextInt(3); steps > 0; steps--) {
                if (announced == null) {
                    announced = someBatch();
                    isWritten = false;
                    replica.announce(announced);
                } else if (!isWritten) {
                    replica.writer.write(announced);
                    isWritten = true;
                } else {
                    replica.end();
                    announced = null;
                }
            }
        }

        private EngineBatch someBatch() {
            int from = random.nextInt(keys);
            int many = Math.min(keys, from + 1 + random.nextInt(keys / 2));
            return switch (random.nextInt(14)) {
                case 0, 1, 2 -> replica.versions(from, many, Kind.DELETE);
                case 3 -> replica.versions(from, many, Kind.PUT);
                case 4, 5, 6, 7 -> replica.versions(from, from + 1, Kind.PUT);
                case 8 -> replica.versions(from, from + 1, Kind.LOCK);
                // Lands among the older versions.
                case 9 ->
                        replica.versions(
                                from, from + 1, Kind.ROLLBACK, new Timestamp(past().value() + 2));
                case 10 -> replica.locks(from, from + 1, LockKind.PUT);
                case 11 ->
                        replica.locks(
                                from, many, random.nextBoolean() ? LockKind.DELETE : LockKind.LOCK);
                default -> replica.locks(random.nextInt(2) * from, keys, null);
            };
        }

        private Timestamp past() {
            return new Timestamp(
                    Math.max(collected + 2, replica.time - 4L * random.nextInt(12)) / 4 * 4 + 2);
        }

        private void read() {
            Timestamp at = random.nextBoolean() ? replica.now() : past();
            Timestamp holder = new Timestamp(2);
            ReadView view =
                    switch (random.nextInt(3)) {
                        case 0 -> new ReadView(at, List.of());
                        case 1 -> new ReadView(at, List.of(holder));
                        default ->
                                new ReadView(
                                        at,
                                        List.of(),
                                        List.of(new CommittedTxn(holder, new Timestamp(3))),
                                        false);
                    };
            int first = random.nextInt(2) * random.nextInt(keys);
            int last = first + 1 + random.nextInt(keys);
            KeyRange range = new KeyRange(key(first), random.nextInt(4) == 0 ? null : key(last));
            int limit = random.nextBoolean() ? 1 + random.nextInt(3) : keys;
            boolean reverse = random.nextBoolean();
            List<KeyRange> two =
                    List.of(
                            new KeyRange(key(first), key(last)),
                            new KeyRange(key(last + 5), key(last + 50)));
            try (ReplicaCache.Fill look = replica.known.beginFill();
                    DeadSpans.Reader reader = replica.known.dead().register(replica.deadKeys)) {
                disturb();
                try (EngineSnapshot snapshot = replica.engine.snapshot()) {
                    disturb();
                    SkippingSnapshot skipping = reader.over(snapshot);
                    disturb();
                    EngineSnapshot stepping = new Watched(snapshot, new ArrayList<>(), false);
                    SkippingSnapshot plain = SkippingSnapshot.plain(stepping);
                    Function<SkippingSnapshot, Object> question =
                            switch (random.nextInt(4)) {
                                case 0 ->
                                        each -> Uncached.scanEach(each, two, limit, 1 << 20, view);
                                case 1 ->
                                        each ->
                                                SpanCheck.run(
                                                        each,
                                                        KeyRange.ALL,
                                                        validation(two, view),
                                                        DecidedLocks.NONE);
                                default ->
                                        each ->
                                                ended(
                                                        RangeScan.scan(
                                                                each, range, reverse, limit,
                                                                1 << 20, view),
                                                        plain,
                                                        range,
                                                        reverse,
                                                        view);
                            };
                    assertThat(question.apply(skipping)).isEqualTo(question.apply(plain));
                    assertThat(lookUp(snapshot, first, at)).isEqualTo(lookUp(stepping, first, at));
                    feed(skipping, plain, range, view, look);
                }
            }
        }

        /// A full page may leave it to the next one to find that nothing follows.
        private static RangeScan.Page ended(
                RangeScan.Page page,
                SkippingSnapshot plain,
                KeyRange range,
                boolean reverse,
                ReadView view) {
            ByteSlice at = page.resumeAt();
            if (at == null) {
                return page;
            }
            KeyRange rest =
                    reverse ? new KeyRange(range.start(), at) : new KeyRange(at, range.end());
            RangeScan.Page next = RangeScan.scan(plain, rest, reverse, 1, 1 << 20, view);
            return next.blocking() == null && next.rows().isEmpty()
                    ? new RangeScan.Page(null, page.rows(), null)
                    : page;
        }

        private RegionRequest.Validate validation(List<KeyRange> spans, ReadView view) {
            return new RegionRequest.Validate(
                    null, spans, new Timestamp(1), view.read(), replica.now(), view.resolved());
        }

        private static List<@Nullable ByteSlice> lookUp(
                EngineSnapshot snapshot, int first, Timestamp at) {
            List<@Nullable ByteSlice> values = new ArrayList<>();
            try (MvccReader reader = new MvccReader(snapshot, KeyRange.ALL)) {
                for (int i = first; i < first + 3; i++) {
                    values.add(reader.newestValue(key(i)));
                    values.add(reader.valueAt(key(i), at));
                }
            }
            return values;
        }

        /// What a program remembers of rows around a span must not reach a reader that sees rows in it.
        private void feed(
                SkippingSnapshot skipping,
                SkippingSnapshot plain,
                KeyRange range,
                ReadView view,
                ReplicaCache.Fill look) {
            RangeScan.Page expected = RangeScan.scan(plain, range, false, 2 * keys, 1 << 30, view);
            CollectingRun run = new CollectingRun();
            ProgramFeed.Fed fed =
                    ProgramFeed.run(skipping, range, 1 << 20, view, run, () -> true, look);
            assertThat(fed.blocking()).isEqualTo(expected.blocking());
            if (fed.blocking() == null) {
                assertThat(run.rows()).isEqualTo(expected.rows());
            }
        }
    }
}
