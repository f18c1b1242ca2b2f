package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Promise;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The engine as regions use it: WRITE is one map by version keys, which this class keeps in two sections of the engine below.
/// Until the first [#convert] it writes only what earlier releases read.
///
/// A key's newest change may be deleted only with or after its older ones.
public final class VersionEngine implements StorageEngine {
    private final StorageEngine stored;

    /// A write reads the entries that it replaces. Appliers write disjoint keys, and share this lock. Sweeps and the conversion
    /// touch the same keys from other threads, and hold it exclusively.
    private final TieredLock lock = new TieredLock();

    private final AtomicInteger openLoads = new AtomicInteger();

    /// Changed under the exclusive lock: raised after the data is converted, lowered before unconverted data is added.
    private volatile Frontier frontier;

    /// Counts the changes of `frontier`, and the writes whose keys are not reported to `written`.
    private final AtomicLong epoch = new AtomicLong();

    /// The user keys written since a step of the conversion began; null between steps.
    private volatile @Nullable Queue<ByteSlice> written;

    public VersionEngine(StorageEngine stored) {
        this.stored = stored;
        frontier = Frontier.decode(stored.get(Family.STATE, Frontier.RECORD));
    }

    /// Whether the conversion has begun, which implies that all nodes know the layout.
    public boolean usesSections() {
        return frontier.isStarted();
    }

    /// The first user key that is not converted; null if all are.
    public @Nullable ByteSlice unconvertedFrom() {
        return frontier.key();
    }

    /// Converts the keys of about so many records, together with the frontier in one batch. For one thread.
    ///
    /// @return the bytes that it has rewritten; negative if a bulk load is in the way
    public long convert(int recordsMax) {
        Queue<ByteSlice> meanwhile = new ConcurrentLinkedQueue<>();
        exclusively(() -> written = meanwhile);
        try {
            long epochBefore = epoch.get();
            ByteSlice from = frontier.key();
            if (from == null) {
                return 0;
            }
            // The search may cross many tombstones, so writers do not wait for it.
            ConversionStep step;
            try (VersionSnapshot before = snapshot()) {
                step = new ConversionStep(before, from, recordsMax);
            }
            lock.exclusive().lock();
            try (VersionSnapshot now = snapshot()) {
                if (openLoads.get() > 0 || epoch.get() != epochBefore) {
                    return -1;
                }
                SectionWriter writer = new SectionWriter(stored, frontier, Map.of());
                long bytes = step.promote(now, meanwhile, writer);
                moveFrontier(step.end(), writer);
                return bytes;
            } finally {
                lock.exclusive().unlock();
            }
        } finally {
            written = null;
        }
    }

    /// Ingests a file of records by version keys. A leader builds those until its own store [#usesSections].
    ///
    /// @param keys contains the file's user keys, which have to be converted again
    public void ingestUnconverted(ByteSlice file, KeyRange keys) {
        exclusively(() -> {
            epoch.incrementAndGet();
            if (frontier.covers(keys.start())) {
                moveFrontier(keys.start(), new SectionWriter(stored, frontier, Map.of()));
            }
            if (usesSections()) {
                // The file is durable at once.
                stored.flush();
            }
            ingest(Family.WRITE, file);
        });
    }

    /// Ingests a file for the newest section, or for another family than WRITE.
    public void ingest(Family family, ByteSlice file) {
        shared(() ->
                Check.present(stored.sstFormat(), "all engines ingest, or none")
                        .ingest(family, file));
    }

    /// Reports that older files of the newest section may hold so many bytes of collected rows in a range.
    public void markReplaced(KeyRange keys, long bytes) {
        stored.markGarbage(
                Family.WRITE, NewestSection.lower(keys), NewestSection.upper(keys), bytes);
    }

    @Override
    public void write(EngineBatch batch) {
        write(batch, Map.of());
    }

    /// As [#write(EngineBatch)], without reading the versions that the caller knows.
    ///
    /// @param replaced by the version keys of some changes: the [entry][NewestSection] that each follows, or no bytes if the key
    ///     had no row
    public void write(EngineBatch batch, Map<ByteSlice, ByteSlice> replaced) {
        boolean hasRecords = false;
        boolean deletesRecords = false;
        for (EngineBatch.Write write : batch.writes()) {
            if (write.family() == Family.WRITE) {
                hasRecords = true;
                deletesRecords |= write.value() == null;
            }
        }
        if (deletesRecords && deletesOnlyHistory(batch)) {
            stored.write(batch);
        } else if (deletesRecords) {
            exclusively(() -> translate(batch, replaced));
        } else if (hasRecords) {
            shared(() -> translate(batch, replaced));
        } else {
            stored.write(batch);
        }
    }

    /// Whether a batch only deletes versions that newer ones have replaced, as most sweeps do. Those never return to the newest
    /// section, so their deletion need not stop the appliers.
    private boolean deletesOnlyHistory(EngineBatch batch) {
        if (frontier.key() != null) {
            return false;
        }
        ByteSlice lastKey = null;
        ByteSlice entry = null;
        for (EngineBatch.Write write : batch.writes()) {
            if (write.value() != null) {
                return false;
            }
            if (write.family() == Family.WRITE) {
                ByteSlice key = VersionKey.userKey(write.key());
                entry =
                        key.equals(lastKey)
                                ? entry
                                : stored.get(Family.WRITE, NewestSection.key(key));
                lastKey = key;
                if (entry == null
                        || !NewestSection.commit(entry)
                                .isAfter(VersionKey.timestamp(write.key()))) {
                    return false;
                }
            }
        }
        return true;
    }

    private void translate(EngineBatch batch, Map<ByteSlice, ByteSlice> replaced) {
        SectionWriter writer = new SectionWriter(stored, frontier, replaced);
        Queue<ByteSlice> watcher = written;
        for (EngineBatch.Write write : batch.writes()) {
            writer.add(write);
            if (watcher != null && write.family() == Family.WRITE) {
                watcher.add(VersionKey.userKey(write.key()));
            }
        }
        writer.finish();
    }

    @Override
    public VersionSnapshot snapshot() {
        long epochBefore = epoch.get();
        Frontier known = frontier;
        EngineSnapshot snapshot = stored.snapshot();
        return epoch.get() == epochBefore
                ? new VersionSnapshot(snapshot, known)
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
            BulkLoad load =
                    new SectionLoad(
                            stored,
                            usesSections(),
                            () -> {
                                epoch.incrementAndGet();
                                openLoads.decrementAndGet();
                            });
            openLoads.incrementAndGet();
            return load;
        } finally {
            lock.shared().unlock();
        }
    }

    @Override
    public void deleteRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        shared(() ->
                sections(family, lower, upper)
                        .forEach(part -> stored.deleteRange(family, part.start(), part.end())));
    }

    @Override
    public void discardRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        shared(() ->
                sections(family, lower, upper)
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
    public @Nullable SstFormat sstFormat() {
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
    public long unflushedBytes() {
        return stored.unflushedBytes();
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

    /// Where a range is stored. The history comes first, so that a deletion in this order keeps the invariants.
    private static List<KeyRange> sections(
            Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        if (family != Family.WRITE) {
            return List.of(new KeyRange(lower, upper));
        }
        KeyRange keys = NewestSection.userKeysBetween(lower, upper);
        return List.of(
                new KeyRange(NewestSection.excludedFrom(lower), upper),
                new KeyRange(NewestSection.lower(keys), NewestSection.upper(keys)));
    }

    private void moveFrontier(@Nullable ByteSlice key, SectionWriter writer) {
        Frontier moved = new Frontier(true, key);
        writer.add(new EngineBatch.Write(Family.STATE, Frontier.RECORD, moved.encode()));
        writer.finish();
        frontier = moved;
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
