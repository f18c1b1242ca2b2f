package io.quorate.region.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.format.WriteRecord.Kind;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.LoggedWrites;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeScan;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.mvcc.SpanCheck;
import io.quorate.region.skip.SkippingSnapshot;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tso.api.Timestamp;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the engine with one sorted map of all records, under writes, a conversion, files, generations,
/// copies and crashes.
@Scaled
class VersionEngineTest {
    private static final int KEYS = 14;

    @Test
    void showsTheSameRecordsInEveryState() {
        int seeds = 0;
        int dropped = 0;
        for (int seed : Seeds.of(40, 3_000)) {
            Run run = new Run(seed, seed % 2 == 0);
            for (int step = 0; step < 160; step++) {
                try {
                    run.step();
                    run.check();
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("seed " + seed + ", step " + step, e);
                }
            }
            run.checkNothingLeaks();
            dropped += run.droppedGenerations;
            seeds++;
        }
        assertThat(dropped).as("generations that expired within the runs").isGreaterThan(seeds / 2);
    }

    /// A read at the commit timestamp would not need the deletion's generation.
    @Test
    void aValidationFindsADeletionInAClosedGeneration() {
        Run run = new Run(1);

        List<Timestamp> after = new ArrayList<>();
        for (Kind kind : List.of(Kind.PUT, Kind.DELETE, Kind.PUT)) {
            run.engine.beginGeneration(Timestamp.ZERO);
            WriteRecord record = run.add(key(5), kind, 0);
            run.put(Family.WRITE, run.model.firstKey(), record.encode());
            after.add(new Timestamp(run.time));
        }
        RegionRequest.Validate request =
                new RegionRequest.Validate(
                        null,
                        List.of(KeyRange.ALL),
                        after.get(0),
                        after.get(0),
                        after.get(1),
                        List.of());

        try (VersionSnapshot now = run.engine.snapshot()) {
            assertThat(
                            SpanCheck.run(
                                            SkippingSnapshot.plain(now),
                                            KeyRange.ALL,
                                            request,
                                            DecidedLocks.NONE)
                                    .error())
                    .isInstanceOf(KeyError.WriteConflict.class);
        }
    }

    /// The leader has collected the deleted row, so its lock record says that the key never changed.
    /// This store lags, and a faster region has raised the bound of its older generation.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockOfACollectedRowRevealsNoOlderVersion(boolean isInFirstGeneration) {
        Run run = new Run(1);

        if (!isInFirstGeneration) {
            run.engine.beginGeneration(Timestamp.ZERO);
        }
        run.commit(key(5), Kind.PUT);
        run.commit(key(5), Kind.PUT);
        run.engine.beginGeneration(new Timestamp(1_000));
        run.commit(key(5), Kind.DELETE);
        WriteRecord lock = run.add(key(5), Kind.LOCK, 0).withLastChange(Timestamp.ZERO);
        run.put(Family.WRITE, run.model.firstKey(), lock.encode());
        Timestamp read = new Timestamp(run.time);
        run.commit(key(5), Kind.PUT);

        try (VersionSnapshot now = run.engine.snapshot();
                MvccReader reader = new MvccReader(now, KeyRange.ALL)) {
            assertThat(reader.valueAt(key(5), read)).isNull();
        }
    }

    /// The piece of a large batch is written ahead, and a crash loses the rest.
    @Test
    void aCopyOfALiveVersionExpiresWithoutItsValue() {
        Run run = new Run(1);

        WriteRecord put = run.add(key(5), Kind.PUT, 10_000);
        ByteSlice at = run.model.firstKey();
        run.put(Family.DEFAULT, VersionKey.encode(key(5), put.start()), put.shortValue());
        run.put(Family.WRITE, at, Run.logged(put).encode());
        EngineBatch copy = new EngineBatch();
        copy.put(Family.WRITE, at, Run.logged(put).encode());
        run.memory.write(copy);

        run.engine.beginGeneration(new Timestamp(run.time));
        run.checkNothingLeaks();
    }

    /// The leader has the value inside the version that its entry carries, and this store has not.
    @Test
    void aCarriedVersionLeaksNoValue() {
        Run run = new Run(1);

        run.engine.beginGeneration(Timestamp.ZERO);
        replaceByACarriedVersion(run);

        run.check();
        run.checkNothingLeaks();
    }

    @Test
    void aConversionResumesAfterACrash() {
        Run run = new Run(1, true);
        for (int i = 0; i < 20; i++) {
            run.write();
        }
        LayoutConversion interrupted = new LayoutConversion(run.memory);
        assertThat(interrupted.step(3)).isPositive();
        run.flush();
        assertThat(interrupted.step(3)).isPositive();
        assertThat(interrupted.isDone()).isFalse();

        run.restart(false);

        assertThat(run.engine.convertedBytes()).isPositive();
        run.check();
        run.restart(false);
        assertThat(run.engine.convertedBytes()).isZero();
        run.checkNothingLeaks();
    }

    /// A KEY SHARE lock may commit at the timestamp of a later PUT, and a made-up outcome token may leave a rollback there.
    @ParameterizedTest
    @EnumSource(names = {"LOCK", "ROLLBACK"})
    void aPutReplacesTheRecordAtItsTimestamp(Kind earlier) {
        Run run = new Run(1);

        WriteRecord put = run.add(key(5), Kind.PUT, 10);
        ByteSlice at = run.model.firstKey();
        WriteRecord first =
                earlier == Kind.LOCK
                        ? WriteRecord.committing(
                                LockKind.LOCK, new Timestamp(2), null, RowLock.KEY_SHARE)
                        : WriteRecord.rollback(VersionKey.timestamp(at), true);
        WriteRecord second = earlier == Kind.LOCK ? put.sharedWith(first) : put;
        run.put(Family.WRITE, at, first.encode());
        run.put(Family.WRITE, at, second.encode());
        run.model.put(at, second);

        run.check();
        try (VersionSnapshot now = run.engine.snapshot();
                MvccReader reader = new MvccReader(now, KeyRange.ALL)) {
            assertThat(reader.recordAt(key(5), VersionKey.timestamp(at))).isEqualTo(second);
            assertThat(reader.recordOf(key(5), put.start())).isNotNull();
        }
        run.copy();
        run.checkNothingLeaks();
    }

    /// A file is durable ahead of the applied index, so the conversion may take its values before its entry is replayed.
    @Test
    void aReplayedFileKeepsTheValuesThatWereMovedInline() {
        for (int seed = 0; seed < 10; seed++) {
            Run run = new Run(seed, true);
            WriteRecord put = run.add(key(5), Kind.PUT, 300);
            run.put(Family.DEFAULT, VersionKey.encode(key(5), put.start()), put.shortValue());
            try (SstFormat.Writer writer = run.memory.sstFormat().newWriter(Family.WRITE)) {
                writer.put(run.model.firstKey(), Run.logged(put).encode());
                ByteSlice file = writer.finish();
                run.memory.flush();
                run.log.clear();
                run.memory.sstFormat().ingest(Family.WRITE, file);
                run.restart(false);
                run.engine.ingestUnconverted(file, KeyRange.ALL);
            }

            run.check();
            run.write();
            run.check();

            run.checkNothingLeaks();
        }
    }

    /// The leader has collected the row and loads its key again, while this store has not swept the DELETE.
    @Test
    void aFileOverADeletedRowLeaksNoValue() {
        Run run = new Run(1);

        WriteRecord put = run.add(key(5), Kind.PUT, 10_000);
        run.put(Family.DEFAULT, VersionKey.encode(key(5), put.start()), put.shortValue());
        run.put(Family.WRITE, run.model.firstKey(), Run.logged(put).encode());
        try (SstFormat.Writer writer = run.engine.sstFormat().newWriter(Family.WRITE)) {
            ByteSlice other = run.add(key(6), Kind.PUT, 0).encode();
            writer.put(run.model.lastKey(), other);
            run.engine.ingestUnconverted(writer.finish(), KeyRange.ALL);
        }
        ByteSlice deletion = run.add(key(5), Kind.DELETE, 0).encode();
        run.put(Family.WRITE, run.model.firstKey(), deletion);

        try (SstFormat.Writer writer = run.engine.sstFormat().newWriter(Family.WRITE)) {
            ByteSlice loaded = run.add(key(5), Kind.PUT, 0).encode();
            writer.put(
                    NewestSection.key(key(5)),
                    NewestSection.entry(VersionKey.timestamp(run.model.firstKey()), loaded));
            run.engine.flush();
            run.engine.ingest(Family.WRITE, writer.finish());
        }

        run.checkNothingLeaks();
    }

    private static void replaceByACarriedVersion(Run run) {
        WriteRecord first = run.add(key(5), Kind.PUT, 300);
        Timestamp commit = VersionKey.timestamp(run.model.firstKey());
        try (BulkLoad load = run.engine.bulkLoad()) {
            load.put(Family.DEFAULT, VersionKey.encode(key(5), first.start()), first.shortValue());
            load.put(Family.WRITE, run.model.firstKey(), Run.logged(first).encode());
            load.finish();
        }
        WriteRecord second = run.add(key(5), Kind.PUT, 0);
        EngineBatch update = new EngineBatch();
        update.put(Family.WRITE, run.model.firstKey(), second.encode());

        run.engine.write(
                List.of(
                        new KeyedWrites(
                                update, List.of(NewestSection.entry(commit, first.encode())))));
    }

    /// Runs of zeros, which begin each other and resemble the section's prefix, and ordinary keys.
    private static ByteSlice key(int number) {
        return number < 4
                ? ByteSlice.wrap(new byte[4 * number])
                : ByteSlice.utf8("key" + (100 + number) + "x".repeat(number % 4));
    }

    private static final class Run {
        final Random random;

        /// Every record, with its value inside.
        final TreeMap<ByteSlice, WriteRecord> model = new TreeMap<>();

        /// The entries that a crash would replay.
        final List<Runnable> log = new ArrayList<>();

        MemoryStorage storage = new MemoryStorage();
        MemoryEngine memory;

        /// Null while an earlier release, which has converted no key yet, writes to `memory`.
        VersionEngine engine;

        int droppedGenerations;
        long time = 10;
        Timestamp safePoint = Timestamp.ZERO;
        boolean writesAfterSnapshot;

        Run(long seed) {
            this(seed, false);
        }

        Run(long seed, boolean isEarlierRelease) {
            random = new Random(seed);
            open(isEarlierRelease);
        }

        void restart(boolean isEarlierRelease) {
            List<Runnable> entries = List.copyOf(log);
            log.clear();
            open(isEarlierRelease);
            entries.forEach(this::apply);
        }

        void flush() {
            memory.flush();
            log.clear();
        }

        void open(boolean isEarlierRelease) {
            memory = new MemoryEngine(storage);
            if (isEarlierRelease) {
                return;
            }
            engine =
                    new VersionEngine(
                            (StorageEngine)
                                    Proxy.newProxyInstance(
                                            StorageEngine.class.getClassLoader(),
                                            new Class<?>[] {StorageEngine.class},
                                            (_, method, arguments) -> {
                                                Object result = method.invoke(memory, arguments);
                                                if (method.getName().equals("flush")) {
                                                    log.clear();
                                                }
                                                if (writesAfterSnapshot
                                                        && method.getName().equals("snapshot")) {
                                                    writesAfterSnapshot = false;
                                                    write();
                                                }
                                                return result;
                                            }));
        }

        /// An earlier release writes, and its last start may convert some keys before a crash.
        void stepEarlierRelease() {
            switch (random.nextInt(24)) {
                case 0 -> {
                    memory = new MemoryEngine(storage);
                    new LayoutConversion(memory).step(1 + random.nextInt(KEYS));
                    if (random.nextBoolean()) {
                        memory.flush();
                    }
                    restart(false);
                }
                case 1, 2 -> flush();
                case 3 -> restart(true);
                case 4 -> advanceSafePoint();
                case 5, 6 -> ingest();
                case 7, 8, 9, 10 -> share();
                case 11 -> copy();
                default -> write();
            }
        }

        void advanceSafePoint() {
            safePoint =
                    Timestamp.max(
                            safePoint, new Timestamp(Math.max(0, time - 4L * random.nextInt(20))));
        }

        /// Writes a batch in the layout of the running release.
        void store(EngineBatch batch) {
            if (engine != null) {
                engine.write(batch);
                return;
            }
            EngineBatch old = new EngineBatch();
            for (EngineBatch.Write write : batch.writes()) {
                if (write.family() == Family.WRITE && WriteRecord.isDeletion(write.value())) {
                    // A file may replace the entry of a deleted row, so its record is copied.
                    ByteSlice key = VersionKey.userKey(write.key());
                    ByteSlice entry = memory.get(Family.WRITE, NewestSection.key(key));
                    ByteSlice at =
                            entry == null
                                    ? null
                                    : VersionKey.encode(key, NewestSection.commit(entry));
                    if (at != null
                            && WriteRecord.refersToValue(NewestSection.record(entry))
                            && memory.get(Family.WRITE, at) == null) {
                        old.put(Family.WRITE, at, NewestSection.record(entry));
                    }
                }
                old.add(write);
            }
            memory.write(old);
        }

        void step() {
            if (engine == null) {
                stepEarlierRelease();
                return;
            }
            switch (random.nextInt(2, 18)) {
                case 2 -> engine.flush();
                case 3 -> restart(false);
                case 4 -> {
                    advanceSafePoint();
                    collect(random.nextInt(30));
                }
                case 9 -> {
                    if (engine.closedGenerations().size() < 3) {
                        engine.beginGeneration(new Timestamp(time - 1));
                    }
                }
                case 10 -> collect(random.nextInt(30));
                case 5, 6 -> ingest();
                case 7 -> share();
                case 8 -> {
                    if (random.nextInt(4) == 0) {
                        copy();
                    }
                }
                default -> write();
            }
        }

        void put(Family family, ByteSlice key, ByteSlice value) {
            EngineBatch batch = new EngineBatch();
            batch.put(family, key, value);
            apply(() -> store(batch));
        }

        void commit(ByteSlice key, Kind kind) {
            WriteRecord record = add(key, kind, 0);
            put(Family.WRITE, VersionKey.encode(key, new Timestamp(time - 1)), record.encode());
        }

        void apply(Runnable entry) {
            entry.run();
            log.add(entry);
        }

        void write() {
            EngineBatch prewrite = new EngineBatch();
            EngineBatch commit = new EngineBatch();
            for (int left = 1 + random.nextInt(5); left > 0; left--) {
                ByteSlice key = key(random.nextInt(3) == 0 ? 5 : random.nextInt(KEYS));
                Kind kind =
                        List.of(
                                        Kind.PUT,
                                        Kind.PUT,
                                        Kind.DELETE,
                                        Kind.DELETE,
                                        Kind.LOCK,
                                        Kind.ROLLBACK)
                                .get(random.nextInt(6));
                WriteRecord record =
                        add(key, kind, List.of(0, 200, 300, 1_500, 10_000).get(random.nextInt(5)));
                if (!logged(record).equals(record)) {
                    (random.nextBoolean() ? prewrite : commit)
                            .put(
                                    Family.DEFAULT,
                                    VersionKey.encode(key, record.start()),
                                    record.shortValue());
                }
                commit.put(
                        Family.WRITE,
                        VersionKey.encode(key, new Timestamp(time - 1)),
                        logged(record).encode());
            }
            apply(() -> store(prewrite));
            if (engine == null) {
                apply(() -> store(commit));
                return;
            }
            try (VersionSnapshot now = engine.snapshot();
                    MvccReader leader = new MvccReader(now, KeyRange.ALL)) {
                LoggedWrites logged = new LoggedWrites(commit, leader);
                KeyedWrites entry =
                        random.nextInt(3) == 0
                                ? KeyedWrites.of(commit)
                                : new KeyedWrites(logged.writes(), logged.replaced());
                apply(() -> engine.write(List.of(entry)));
            }
        }

        WriteRecord add(ByteSlice key, Kind kind, int bytes) {
            time += 4;
            WriteRecord record =
                    new WriteRecord(
                            kind,
                            new Timestamp(time - 2),
                            false,
                            kind == Kind.PUT ? ByteSlice.utf8(time + "v".repeat(bytes)) : null);
            model.put(VersionKey.encode(key, new Timestamp(time - 1)), record);
            return record;
        }

        static WriteRecord logged(WriteRecord record) {
            return record.shortValue() == null || ShortValue.fits(record.shortValue())
                    ? record
                    : record.withValue(null);
        }

        /// A leader in either layout adds a sharer to a PUT.
        void share() {
            Map.Entry<ByteSlice, WriteRecord> put = model.ceilingEntry(anyVersionKey());
            if (put != null
                    && put.getValue().kind() == Kind.PUT
                    && VersionKey.timestamp(put.getKey()).isAfter(safePoint)) {
                WriteRecord shared =
                        put.getValue()
                                .sharedWith(
                                        WriteRecord.committing(
                                                LockKind.LOCK,
                                                new Timestamp(2),
                                                null,
                                                RowLock.KEY_SHARE));
                model.put(put.getKey(), shared);
                EngineBatch batch = new EngineBatch();
                batch.put(
                        Family.WRITE,
                        put.getKey(),
                        (engine != null && random.nextBoolean() ? shared : logged(shared))
                                .encode());
                apply(() -> store(batch));
            }
        }

        /// A file for a key of which the leader has no record, though this replica may not have expired it yet.
        void ingest() {
            ByteSlice key = key(random.nextInt(KEYS));
            if (valueAt(key, Timestamp.MAX) != null
                    || !model.subMap(VersionKey.prefix(key), VersionKey.encode(key, safePoint))
                            .isEmpty()) {
                return;
            }
            ByteSlice record = add(key, Kind.PUT, 0).encode();
            Timestamp commit = new Timestamp(time - 1);
            try (SstFormat.Writer writer = memory.sstFormat().newWriter(Family.WRITE)) {
                if (random.nextBoolean()) {
                    writer.put(NewestSection.key(key), NewestSection.entry(commit, record));
                    ByteSlice file = writer.finish();
                    // RocksDB flushes the writes that a file overlaps.
                    apply(() -> {
                        flush();
                        memory.sstFormat().ingest(Family.WRITE, file);
                    });
                } else {
                    writer.put(VersionKey.encode(key, commit), record);
                    ByteSlice file = writer.finish();
                    apply(() -> {
                        if (engine == null) {
                            flush();
                            memory.sstFormat().ingest(Family.WRITE, file);
                        } else {
                            engine.ingestUnconverted(file, new KeyRange(key, null));
                        }
                    });
                }
            }
        }

        void collect(int pages) {
            List<Generation> closed = engine.closedGenerations();
            if (closed.isEmpty() || !closed.getFirst().newest().isBefore(safePoint)) {
                return;
            }
            // A part of the keys comes first, and a write may follow it.
            ByteSlice middle = VersionKey.prefix(key(random.nextInt(KEYS)));
            purge(new KeyRange(ByteSlice.EMPTY, middle));
            if (pages > 5) {
                writesAfterSnapshot = random.nextBoolean();
                purge(new KeyRange(middle, null));
                writesAfterSnapshot = false;
                engine.dropOldestGeneration();
                droppedGenerations++;
            }
        }

        void purge(KeyRange versionKeys) {
            assertThat(engine.purgePage(versionKeys).resumeAt()).isNull();
        }

        /// As a Raft snapshot to another store.
        void copy() {
            try (VersionSnapshot source = VersionSnapshot.of(memory.snapshot())) {
                storage = new MemoryStorage();
                open(engine == null);
                if (engine != null && random.nextBoolean()) {
                    engine.beginGeneration(Timestamp.ZERO);
                }
                try (BulkLoad load =
                        engine == null
                                ? new SectionLoad(memory, Generation.FIRST, () -> {})
                                : engine.bulkLoad()) {
                    for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                        FamilyRanges.forEach(
                                source,
                                family,
                                KeyRange.ALL,
                                (key, value) -> load.put(family, key, value));
                    }
                    load.finish();
                }
            }
            flush();
        }

        ByteSlice anyVersionKey() {
            return VersionKey.encode(
                    key(random.nextInt(KEYS)), new Timestamp(random.nextLong(time + 20)));
        }

        ByteSlice valueAt(ByteSlice key, Timestamp read) {
            return model
                    .subMap(VersionKey.encode(key, read), VersionKey.encode(key, Timestamp.ZERO))
                    .values()
                    .stream()
                    .filter(WriteRecord::changesValue)
                    .findFirst()
                    .map(WriteRecord::shortValue)
                    .orElse(null);
        }

        void check() {
            if (engine == null) {
                return;
            }
            try (VersionSnapshot snapshot = engine.snapshot()) {
                TreeMap<ByteSlice, WriteRecord> stored = records(snapshot);
                assertThat(model.entrySet().containsAll(stored.entrySet())).isTrue();
                assertThat(model.keySet())
                        .allMatch(key ->
                                stored.containsKey(key)
                                        || !VersionKey.timestamp(key).isAfter(safePoint));
                checkCursor(snapshot, stored);
                checkReads(
                        snapshot,
                        new Timestamp(
                                random.nextBoolean()
                                        ? time
                                        : random.nextLong(safePoint.value(), time + 1)));
            }
        }

        static TreeMap<ByteSlice, WriteRecord> records(VersionSnapshot snapshot) {
            TreeMap<ByteSlice, WriteRecord> records = new TreeMap<>();
            FamilyRanges.forEach(
                    snapshot,
                    Family.WRITE,
                    KeyRange.ALL,
                    (key, bytes) -> {
                        WriteRecord record = WriteRecord.decode(bytes);
                        ByteSlice value = snapshot.value(VersionKey.userKey(key), record);
                        if (WriteRecord.isKeptApart(bytes)) {
                            assertThat(value.length()).isGreaterThan(ShortValue.STORED_BYTES_MAX);
                        }
                        WriteRecord whole =
                                new WriteRecord(
                                        record.kind(),
                                        record.start(),
                                        record.protectedRollback() && !WriteRecord.isPut(bytes),
                                        value,
                                        record.mode(),
                                        record.sharers(),
                                        record.lastChange());
                        assertThat(
                                        records.put(key, whole) == null
                                                && bytes.equals(snapshot.get(Family.WRITE, key)))
                                .isTrue();
                    });
            return records;
        }

        void checkCursor(VersionSnapshot snapshot, TreeMap<ByteSlice, WriteRecord> stored) {
            TreeSet<ByteSlice> bounds = new TreeSet<>(List.of(anyVersionKey(), anyVersionKey()));
            TreeSet<ByteSlice> keys =
                    new TreeSet<>(
                            List.copyOf(stored.subMap(bounds.first(), bounds.last()).keySet()));
            try (Cursor cursor = snapshot.cursor(Family.WRITE, bounds.first(), bounds.last())) {
                ByteSlice at = null;
                for (int move = 0; move < 12; move++) {
                    ByteSlice target = anyVersionKey();
                    switch (random.nextInt(at == null ? 2 : 6)) {
                        case 0 -> {
                            cursor.seek(target);
                            at = keys.ceiling(target);
                        }
                        case 1 -> {
                            cursor.seekForPrevious(target);
                            at = keys.floor(target);
                        }
                        case 2, 3 -> {
                            cursor.next();
                            at = keys.higher(at);
                        }
                        default -> {
                            cursor.previous();
                            at = keys.lower(at);
                        }
                    }
                    assertThat(cursor.valid() ? cursor.key() : null).isEqualTo(at);
                }
            }
        }

        void checkReads(VersionSnapshot snapshot, Timestamp read) {
            int end = 1 + random.nextInt(KEYS);
            List<KeyValue> rows = new ArrayList<>();
            try (MvccReader reader = new MvccReader(snapshot, KeyRange.ALL);
                    KeyRecords records = new KeyRecords(snapshot, KeyRange.ALL)) {
                for (int i = 0; i < end; i++) {
                    ByteSlice key = key(i);
                    ByteSlice value = valueAt(key, read);
                    assertThat(reader.valueAt(key, read)).isEqualTo(value);
                    if (value != null) {
                        rows.add(new KeyValue(key, value));
                    }
                    checkLastChange(reader, key, read);
                    List<ByteSlice> later = new ArrayList<>();
                    records.find(
                            key,
                            records.newestChanges(List.of(key)).getFirst(),
                            new Timestamp(read.value() + 1),
                            version -> !later.add(VersionKey.encode(key, version.at())));
                    assertThat(later)
                            .isEqualTo(
                                    List.copyOf(
                                            model.subMap(
                                                            VersionKey.prefix(key),
                                                            VersionKey.encode(key, read))
                                                    .keySet()));
                }
            }
            boolean reverse = random.nextBoolean();
            assertThat(
                            RangeScan.scan(
                                            SkippingSnapshot.plain(snapshot),
                                            new KeyRange(ByteSlice.EMPTY, key(end)),
                                            reverse,
                                            99,
                                            1 << 20,
                                            new ReadView(read, List.of()))
                                    .rows())
                    .isEqualTo(reverse ? rows.reversed() : rows);
        }

        /// A deletion counts too, unless it may have been collected.
        void checkLastChange(MvccReader reader, ByteSlice key, Timestamp read) {
            model
                    .subMap(VersionKey.encode(key, read), VersionKey.encode(key, safePoint))
                    .entrySet()
                    .stream()
                    .filter(version -> version.getValue().changesValue())
                    .findFirst()
                    .ifPresent(last ->
                            assertThat(reader.lastChange(key, read))
                                    .isEqualTo(VersionKey.timestamp(last.getKey())));
        }

        void checkNothingLeaks() {
            if (engine == null) {
                restart(false);
            }
            safePoint = new Timestamp(time);
            engine.beginGeneration(new Timestamp(time - 1));
            while (!engine.closedGenerations().isEmpty()) {
                safePoint = new Timestamp(time + 1);
                purge(KeyRange.ALL);
                engine.dropOldestGeneration();
            }
            assertThat(memory.estimateBytes(Family.WRITE, Generation.KEY_SPACE, null)).isZero();
            safePoint = new Timestamp(time);
            check();
            try (VersionSnapshot snapshot = engine.snapshot();
                    Cursor history = snapshot.history(KeyRange.ALL)) {
                history.seekToFirst();
                assertThat(history.valid()).isFalse();
                assertThat(records(snapshot).values())
                        .allMatch(record -> record.kind() == Kind.PUT);
                FamilyRanges.forEach(
                        snapshot,
                        Family.DEFAULT,
                        KeyRange.ALL,
                        (key, value) ->
                                assertThat(valueAt(VersionKey.userKey(key), safePoint))
                                        .isEqualTo(value));
            }
        }
    }
}
