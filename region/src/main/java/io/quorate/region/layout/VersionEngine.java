package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The engine as regions use it: WRITE is one map by version keys, which this class keeps in two sections of the engine below.
///
/// A key's newest change may be deleted only with or after its older ones.
public final class VersionEngine implements StorageEngine {
    /// The key of [#forgottenBefore] in STATE.
    private static final ByteSlice FORGOTTEN = ByteSlice.of('e');

    private static final Codec<Timestamp> FORGOTTEN_CODEC = Codecs.versioned(1, Timestamp.class);

    private final StorageEngine stored;

    /// A write reads the entries that it replaces. Appliers write disjoint keys, and share this lock. Expiry
    /// touches the same keys from another thread, and holds it exclusively.
    private final TieredLock lock = new TieredLock();

    private final AtomicInteger openLoads = new AtomicInteger();

    private final long convertedBytes;

    /// Changed under the exclusive lock.
    private volatile Generations generations;

    private volatile Timestamp forgottenBefore;

    /// The greatest timestamp of a record that this object has written.
    private final AtomicLong newestWritten = new AtomicLong();

    /// Counts the changes of `generations`.
    private final AtomicLong epoch = new AtomicLong();

    /// Opens a store. One from before cluster version 4 is [converted][LayoutConversion] first, which
    /// rewrites all its rows.
    public VersionEngine(StorageEngine stored) {
        this.stored = stored;
        convertedBytes = new LayoutConversion(stored).finish();
        generations = Generations.decode(stored.get(Family.STATE, Generations.RECORD));
        ByteSlice forgotten = stored.get(Family.STATE, FORGOTTEN);
        forgottenBefore =
                forgotten == null ? Timestamp.ZERO : Codecs.decode(FORGOTTEN_CODEC, forgotten);
    }

    /// Returns the timestamp before which no region of this store may be read, whatever its log says.
    public Timestamp forgottenBefore() {
        return forgottenBefore;
    }

    /// Raises [#forgottenBefore]. The record is durable no later than the deletions that follow it.
    /// For one thread.
    public void forgetBefore(Timestamp oldest) {
        Timestamp raised = Timestamp.max(forgottenBefore, oldest);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.STATE, FORGOTTEN, Codecs.encode(FORGOTTEN_CODEC, raised));
        stored.write(batch);
        forgottenBefore = raised;
    }

    /// Returns the bytes that were converted when the store was opened.
    public long convertedBytes() {
        return convertedBytes;
    }

    /// Ingests a file of records by version keys, and converts them. Only the log of an earlier release
    /// has such files. After a crash the caller has to repeat this before the keys are read.
    ///
    /// @param keys contains the file's user keys
    public void ingestUnconverted(ByteSlice file, KeyRange keys) {
        exclusively(() -> {
            // The file is durable at once.
            stored.withoutWriteLimit(stored::flush);
            ingest(Family.WRITE, file);
            promoteAll(keys);
        });
    }

    /// Promotes the rows of a range whose newest version is in the first generation.
    private void promoteAll(KeyRange keys) {
        SectionWriter writer = new SectionWriter(stored, generations);
        try (VersionSnapshot now = snapshot();
                Cursor records =
                        now.cursorOf(Generation.FIRST, FamilyRanges.of(Family.WRITE, keys), 0)) {
            records.seekToFirst();
            while (records.valid()) {
                ByteSlice prefix = VersionKey.prefixOf(records.key());
                ByteSlice key = VersionKey.userKeyOf(prefix);
                ByteSlice change = KeyRecords.firstChange(records, prefix);
                ByteSlice entry = now.sectionEntry(key);
                if (change != null
                        && WriteRecord.isPut(NewestSection.record(change))
                        && (entry == null
                                || !NewestSection.commit(entry)
                                        .isAfter(NewestSection.commit(change)))) {
                    writer.promote(key, change);
                }
                records.seek(VersionKey.prefix(key.successor()));
            }
        }
        writer.finish(List.of());
    }

    /// Returns whether the store has closed its first generation.
    public boolean usesGenerations() {
        return generations.isStarted();
    }

    /// Returns the generations that take no more records, oldest first.
    public List<Generation> closedGenerations() {
        return generations.closed();
    }

    public boolean isOpenGenerationEmpty() {
        return isEmpty(generations.open().storedRange(ByteSlice.EMPTY, null));
    }

    /// Closes the open generation and begins the next one. Does nothing during a bulk load.
    ///
    /// @param newestLoaded an upper bound on the timestamps of the records that were in the engine
    ///     when it was opened, or that came in bulk loads
    public void beginGeneration(Timestamp newestLoaded) {
        exclusively(() -> {
            if (openLoads.get() == 0) {
                Timestamp newest = Timestamp.max(newestLoaded, new Timestamp(newestWritten.get()));
                store(generations.withNext(newest));
            }
        });
    }

    /// Deletes the deletion markers and long values that a page of the oldest generation names. That
    /// generation must be closed, and no read may need it any more.
    public ExpiredPage purgePage(KeyRange versionKeys) {
        ExpiryScan.Found found;
        try (VersionSnapshot now = snapshot()) {
            found = ExpiryScan.page(now, versionKeys);
        }
        stored.write(found.values());
        if (!found.markers().isEmpty()) {
            exclusively(() -> deleteMarkers(found.markers()));
        }
        return found.page();
    }

    /// Looks at each entry again, because an applier may have replaced the marker since.
    private void deleteMarkers(List<ByteSlice> versionKeys) {
        EngineBatch batch = new EngineBatch();
        try (EngineSnapshot now = stored.snapshot()) {
            for (ByteSlice marker : ExpiryScan.markersAmong(versionKeys, now)) {
                batch.delete(Family.WRITE, NewestSection.key(VersionKey.userKey(marker)));
            }
        }
        stored.write(batch);
    }

    /// Deletes the oldest generation, after all its pages are [purged][#purgePage].
    public void dropOldestGeneration() {
        exclusively(() -> store(generations.withoutOldest()));
        // A crash just here leaves the records, which the next drop deletes too.
        ByteSlice end = generations.all().getFirst().prefix();
        KeyRange first = Generation.FIRST.storedRange(ByteSlice.EMPTY, null);
        shared(() -> {
            for (KeyRange keys : List.of(first, new KeyRange(Generation.KEY_SPACE, end))) {
                if (!isEmpty(keys)) {
                    stored.discardRange(Family.WRITE, keys.start(), keys.end());
                }
            }
        });
    }

    /// Returns about how many bytes the history has before compression.
    public long historyBytes() {
        return historyBytes(new KeyRange(ByteSlice.EMPTY, null));
    }

    /// Returns the part of [#historyBytes()] that lies in a range of version keys.
    public long historyBytes(KeyRange versionKeys) {
        return generations.all().stream()
                .map(generation -> generation.storedRange(versionKeys.start(), versionKeys.end()))
                .mapToLong(keys -> stored.estimateBytes(Family.WRITE, keys.start(), keys.end()))
                .sum();
    }

    /// Ingests a file for the newest section, or for another family than WRITE.
    public void ingest(Family family, ByteSlice file) {
        shared(() -> stored.sstFormat().ingest(family, file));
    }

    /// Reports that older files of the newest section may hold so many bytes of collected rows in a range.
    public void markReplaced(KeyRange keys, long bytes) {
        stored.markGarbage(
                Family.WRITE, NewestSection.lower(keys), NewestSection.upper(keys), bytes);
    }

    @Override
    public void write(EngineBatch batch) {
        write(List.of(KeyedWrites.of(batch)));
    }

    /// Writes the batches of some regions as one.
    ///
    /// @param regions no two have a key in common
    public void write(List<KeyedWrites> regions) {
        boolean hasRecords = false;
        boolean deletesRecords = false;
        for (KeyedWrites region : regions) {
            hasRecords |= region.hasRecords();
            deletesRecords |= region.deletesRecords();
        }
        if (deletesRecords) {
            exclusively(() -> translate(regions));
        } else if (hasRecords) {
            shared(() -> translate(regions));
        } else {
            translate(regions);
        }
    }

    private void translate(List<KeyedWrites> regions) {
        SectionWriter writer = new SectionWriter(stored, generations);

        List<EngineBatch.Write> state = new ArrayList<>();
        for (KeyedWrites region : regions) {
            writer.addAll(region);
            state.addAll(region.state());
            if (region.hasRecords()) {
                newestWritten.accumulateAndGet(region.newest().value(), Math::max);
            }
        }
        writer.finish(state);
    }

    @Override
    public VersionSnapshot snapshot() {
        return view(stored::snapshot);
    }

    @Override
    public VersionSnapshot uncachedSnapshot() {
        return view(stored::uncachedSnapshot);
    }

    private VersionSnapshot view(Supplier<EngineSnapshot> snapshots) {
        long epochBefore = epoch.get();

        Generations knownGenerations = generations;
        EngineSnapshot snapshot = snapshots.get();
        return epoch.get() == epochBefore
                ? new VersionSnapshot(
                        snapshot, knownGenerations, new Timestamp(newestWritten.get()))
                : VersionSnapshot.of(snapshot);
    }

    @Override
    public @Nullable ByteSlice get(Family family, ByteSlice key) {
        if (family != Family.WRITE) {
            return stored.get(family, key);
        }
        try (VersionSnapshot now = snapshot()) {
            return now.get(family, key);
        }
    }

    @Override
    public @Nullable ByteSlice persisted(Family family, ByteSlice key) {
        Check.that(
                family != Family.WRITE,
                "the durability of a record follows from the applied index");
        return stored.persisted(family, key);
    }

    @Override
    public BulkLoad bulkLoad() {
        lock.shared().lock();
        try {
            BulkLoad load = new SectionLoad(stored, generations.open(), openLoads::decrementAndGet);
            openLoads.incrementAndGet();
            return load;
        } finally {
            lock.shared().unlock();
        }
    }

    @Override
    public void deleteRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        shared(() ->
                sectionsToDelete(family, lower, upper)
                        .forEach(part -> stored.deleteRange(family, part.start(), part.end())));
    }

    @Override
    public void discardRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        shared(() ->
                sectionsToDelete(family, lower, upper)
                        .forEach(part -> stored.discardRange(family, part.start(), part.end())));
    }

    @Override
    public void compact(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, Promise<Boolean> cancelled) {
        sections(family, lower, upper)
                .forEach(part -> stored.compact(family, part.start(), part.end(), cancelled));
    }

    @Override
    public long estimateBytes(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        return sections(family, lower, upper).stream()
                .mapToLong(part -> stored.estimateBytes(family, part.start(), part.end()))
                .sum();
    }

    /// Of WRITE it cuts the newest section, at version prefixes.
    @Override
    public List<ByteSlice> cutKeys(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, long partBytes) {
        KeyRange section = sections(family, lower, upper).getLast();
        return stored.cutKeys(family, section.start(), section.end(), partBytes).stream()
                .map(key ->
                        family == Family.WRITE
                                ? VersionKey.prefix(NewestSection.userKey(key))
                                : key)
                .toList();
    }

    /// Of WRITE it marks the history; see [#markReplaced].
    @Override
    public void markGarbage(Family family, ByteSlice lower, ByteSlice upper) {
        stored.markGarbage(family, lower, upper);
    }

    @Override
    public void markGarbage(Family family, ByteSlice lower, ByteSlice upper, long bytes) {
        stored.markGarbage(family, lower, upper, bytes);
    }

    /// For building files. They are added by [#ingest] and [#ingestUnconverted].
    @Override
    public SstFormat sstFormat() {
        return stored.sstFormat();
    }

    @Override
    public boolean hasGarbage() {
        return stored.hasGarbage();
    }

    @Override
    public void reclaimSpace() {
        stored.reclaimSpace();
    }

    @Override
    public long compactedBytes() {
        return stored.compactedBytes();
    }

    @Override
    public void limitWritesBy(DiskWriteLimiter limiter) {
        stored.limitWritesBy(limiter);
    }

    @Override
    public void adjustWriteRate(double backlog) {
        stored.adjustWriteRate(backlog);
    }

    @Override
    public void withoutWriteLimit(Runnable work) {
        stored.withoutWriteLimit(work);
    }

    @Override
    public long unflushedBytes() {
        return stored.unflushedBytes();
    }

    @Override
    public void limitCompactions(long roomBytes) {
        stored.limitCompactions(roomBytes);
    }

    @Override
    public void stopWaiting() {
        stored.stopWaiting();
    }

    @Override
    public void flush() {
        stored.flush();
    }

    @Override
    public boolean readsSlowly() {
        return stored.readsSlowly();
    }

    @Override
    public void sampleReads() {
        stored.sampleReads();
    }

    @Override
    public void tidy() {
        stored.tidy();
    }

    @Override
    public Health health() {
        return stored.health();
    }

    @Override
    public double backlog() {
        return stored.backlog();
    }

    @Override
    public void close() {
        stored.close();
    }

    /// Returns where a range is stored. The oldest history comes first, so that a deletion in this
    /// order keeps the invariants.
    private List<KeyRange> sections(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        if (family != Family.WRITE) {
            return List.of(new KeyRange(lower, upper));
        }
        List<KeyRange> parts = new ArrayList<>();
        generations.all().forEach(generation -> parts.add(generation.storedRange(lower, upper)));
        KeyRange keys = NewestSection.userKeysBetween(lower, upper);
        parts.add(new KeyRange(NewestSection.lower(keys), NewestSection.upper(keys)));
        return parts;
    }

    /// Leaves out the generations that have no such keys, since each range deletion slows reads down.
    private List<KeyRange> sectionsToDelete(
            Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        return sections(family, lower, upper).stream()
                .filter(part ->
                        family != Family.WRITE
                                || !Generation.isInKeySpace(part.start())
                                || !isEmpty(part))
                .toList();
    }

    private boolean isEmpty(KeyRange storedKeys) {
        try (EngineSnapshot now = stored.snapshot()) {
            return now.countBytes(Family.WRITE, storedKeys.start(), storedKeys.end(), 1) == 0;
        }
    }

    private void store(Generations changed) {
        EngineBatch batch = new EngineBatch();
        batch.put(Family.STATE, Generations.RECORD, changed.encode());
        stored.write(batch);
        generations = changed;
        epoch.incrementAndGet();
    }

    private void shared(Runnable body) {
        holding(lock.shared(), body);
    }

    private void exclusively(Runnable body) {
        holding(lock.exclusive(), body);
    }

    private static void holding(TieredLock.Mode held, Runnable body) {
        held.lock();
        try {
            body.run();
        } finally {
            held.unlock();
        }
    }
}
