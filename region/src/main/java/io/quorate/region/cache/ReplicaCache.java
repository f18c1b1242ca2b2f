package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.region.skip.DeadSpans;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The caches of one replica: its ranges in the column cache, its part of the row cache, and its spans of deleted rows.
///
/// Every write to the engine lies between [#beginWrite] and [#endWrite], so its keys are marked stale in the cached ranges
/// before the write is visible. A reader registers its [Fill] before it takes its snapshot, so that the keys of concurrent
/// writes are stale in what it caches.
public final class ReplicaCache {
    private final ColumnCache columns;
    private final CachedRows rows;
    private final DeadSpans dead = new DeadSpans();
    private final ReentrantLock lock = new ReentrantLock();

    /// By their first keys, without overlaps. Guarded by `lock`, as all below.
    private final TreeMap<ByteSlice, CachedRange> ranges = new TreeMap<>();

    private final List<Fill> fills = new ArrayList<>();

    /// The keys of the write in progress.
    private @Nullable ChangedKeys inProgress;

    public ReplicaCache(ColumnCache columns, RowCache rowCache) {
        this.columns = columns;
        rows = new CachedRows(rowCache);
    }

    /// The row cache, for point reads and short scans.
    public CachedRows rows() {
        return rows;
    }

    /// The spans that hold only deleted rows. The writer updates them separately, since they need its records.
    public DeadSpans dead() {
        return dead;
    }

    /// Values or locks of these keys are about to change in the engine.
    ///
    /// @param keys evaluated lazily, maybe after this returns; must always give the same keys
    public void beginWrite(Supplier<? extends Collection<ByteSlice>> keys) {
        ChangedKeys changes = new ChangedKeys(keys);
        rows.beginWrite();
        lock.lock();
        try {
            inProgress = changes;
            if (ranges.isEmpty() && fills.isEmpty()) {
                return;
            }
        } finally {
            lock.unlock();
        }
        // Sorting thousands of keys is slow, so it is done outside the lock.
        changes.keys();
        List<CachedRange> gone;
        lock.lock();
        try {
            fills.forEach(fill -> fill.note(changes));
            gone = markStale(changes.keys());
            gone.forEach(cached -> ranges.remove(cached.range().start()));
        } finally {
            lock.unlock();
        }
        columns.invalidate(gone);
    }

    /// Returns the ranges that are no longer worth keeping.
    private List<CachedRange> markStale(List<ByteSlice> keys) {
        List<CachedRange> gone = new ArrayList<>();
        int next = 0;
        while (next < keys.size()) {
            CachedRange cached = at(keys.get(next));
            if (cached != null
                    && !(cached.markStale(ChangedKeys.within(keys, cached.range()))
                            && columns.recount(cached))) {
                gone.add(cached);
            }
            ByteSlice further = ranges.higherKey(keys.get(next));
            if (further == null) {
                break;
            }
            next = ChangedKeys.firstFrom(keys, further);
        }
        return gone;
    }

    /// The write is in the engine.
    ///
    /// @param updates to cached heads, in key order; evaluated only if any are cached
    public void endWrite(Supplier<List<HeadUpdate>> updates) {
        rows.endWrite(updates);
        lock.lock();
        try {
            inProgress = null;
        } finally {
            lock.unlock();
        }
    }

    /// For changes whose keys are unknown.
    public void invalidateAll() {
        dead.forgetAll();
        invalidateRows();
    }

    /// For changes that only take keys away, as a split or a dropped table does. The dead spans still hold then.
    public void invalidateRows() {
        rows.invalidateAll();
        List<CachedRange> gone;
        lock.lock();
        try {
            fills.forEach(fill -> fill.isAbandoned = true);
            gone = List.copyOf(ranges.values());
            ranges.clear();
        } finally {
            lock.unlock();
        }
        columns.invalidate(gone);
    }

    /// Call this before taking the snapshot that the fill reads.
    public Fill beginFill() {
        Fill fill = new Fill();
        ChangedKeys current;
        lock.lock();
        try {
            fills.add(fill);
            current = inProgress;
        } finally {
            lock.unlock();
        }
        if (current != null) {
            current.keys();
            lock.lock();
            try {
                fill.note(current);
            } finally {
                lock.unlock();
            }
        }
        return fill;
    }

    void drop(CachedRange cached) {
        lock.lock();
        try {
            ranges.remove(cached.range().start(), cached);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable CachedRange at(ByteSlice key) {
        Map.Entry<ByteSlice, CachedRange> before = ranges.floorEntry(key);
        return before != null && before.getValue().range().contains(key) ? before.getValue() : null;
    }

    /// The cached ranges that contain a key or lie behind it.
    private Collection<CachedRange> from(ByteSlice key) {
        CachedRange first = at(key);
        return ranges.tailMap(first == null ? key : first.range().start(), true).values();
    }

    /// The cached ranges that overlap a range.
    private List<CachedRange> overlapping(KeyRange range) {
        List<CachedRange> found = new ArrayList<>();
        for (CachedRange cached : from(range.start())) {
            if (range.end() != null && cached.range().start().compareTo(range.end()) >= 0) {
                break;
            }
            found.add(cached);
        }
        return found;
    }

    /// A range that a reader offers to the cache.
    ///
    /// @param range read completely
    /// @param keys of the memo's rows, ascending
    /// @param newest the timestamp of the newest record of the keys that are not [excluded][Fill#exclude]
    public record Candidate(KeyRange range, List<ByteSlice> keys, Timestamp newest, Memo memo) {}

    /// One reader's access to the column cache. It records the writes since it began.
    public final class Fill implements AutoCloseable {
        /// A fill is abandoned after this many written keys: each keeps its log entry in memory.
        private static final int KEYS_MAX = 20_000;

        private final CachedRows.Reader heads = rows.reader();

        /// Of the ranges that are packed and not yet kept. For the reader's own thread.
        private long pendingBytes;

        /// Keys with locks, or with records that the reader does not see. For the reader's own thread.
        private final TreeSet<ByteSlice> excluded = new TreeSet<>();

        /// Guarded by the region's lock, as all below.
        private final List<ChangedKeys> changes = new ArrayList<>();

        private int changedKeys;
        private boolean isAbandoned;

        private Fill() {}

        private void note(ChangedKeys written) {
            if (isAbandoned || !changes.isEmpty() && changes.getLast() == written) {
                return;
            }
            changes.add(written);
            changedKeys += written.keys().size();
            if (changedKeys > KEYS_MAX) {
                isAbandoned = true;
                changes.clear();
            }
        }

        /// The row cache, for stale keys.
        public CachedRows.Reader heads() {
            return heads;
        }

        /// The first cached range that overlaps `wanted` and is valid at `read`.
        public @Nullable CachedRange next(KeyRange wanted, Timestamp read) {
            ByteSlice end = wanted.end();
            lock.lock();
            try {
                for (CachedRange cached : from(wanted.start())) {
                    if (end != null && cached.range().start().compareTo(end) >= 0) {
                        break;
                    }
                    if (cached.isValidAt(read)) {
                        return cached;
                    }
                }
                return null;
            } finally {
                lock.unlock();
            }
        }

        /// Records a hit, for eviction.
        public void use(CachedRange cached) {
            cached.use(columns.nowNanos());
        }

        /// Whether the cache would take another range.
        public boolean hasRoom() {
            return columns.hasRoom(pendingBytes);
        }

        /// Whether a range of so many keys is worth caching.
        public boolean isWorth(int keys) {
            return keys >= columns.keysMin();
        }

        /// A key is locked or has a newer record, so it is stale in a range that this fill caches.
        public void exclude(ByteSlice key) {
            excluded.add(key);
        }

        /// Packs a range for [#keep].
        public CachedRange pack(Candidate candidate) {
            CachedRange cached = new CachedRange(ReplicaCache.this, candidate, columns.nowNanos());
            pendingBytes += cached.filledBytes();
            return cached;
        }

        /// Caches a range, unless too many of its keys are excluded or were written since the fill began.
        public void keep(CachedRange cached) {
            pendingBytes -= cached.filledBytes();
            KeyRange range = cached.range();
            ByteSlice end = range.end();
            List<ByteSlice> stale =
                    new ArrayList<>(
                            end == null
                                    ? excluded.tailSet(range.start())
                                    : excluded.subSet(range.start(), end));

            List<CachedRange> replaced;
            lock.lock();
            try {
                changes.forEach(written -> stale.addAll(ChangedKeys.within(written.keys(), range)));
                if (isAbandoned || !cached.markStale(stale)) {
                    return;
                }
                replaced = overlapping(range);
                replaced.forEach(old -> ranges.remove(old.range().start()));
                ranges.put(range.start(), cached);
            } finally {
                lock.unlock();
            }
            columns.invalidate(replaced);
            columns.add(cached);
        }

        @Override
        public void close() {
            lock.lock();
            try {
                fills.remove(this);
            } finally {
                lock.unlock();
            }
        }
    }
}
