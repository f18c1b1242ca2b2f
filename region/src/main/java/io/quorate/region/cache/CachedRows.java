package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A replica's write-through cache of *heads*: the locks and newest versions of a key, as opaque bytes. Keys that were
/// asked for alone are in the [RowCache], ranges that were scanned in [CachedSpans].
///
/// A write updates the heads after the engine and before it is reported as applied. A single key's head is added
/// only if nothing was written to the region since before its reader's snapshot; the writer counts up first, so it
/// finds a head that was added a moment before.
public final class CachedRows {
    private final RowCache cache;
    private final CachedSpans spans;

    /// Odd while the engine is being written to.
    private final AtomicLong writes = new AtomicLong();

    private volatile int owner;

    /// Whether there ever was a single key's head.
    private volatile boolean isUsed;

    CachedRows(RowCache cache) {
        this.cache = cache;
        spans = new CachedSpans(cache.spanBudget());
        owner = cache.newOwner();
    }

    public CachedSpans spans() {
        return spans;
    }

    void beginWrite() {
        writes.incrementAndGet();
    }

    /// @param updates one for each key, in ascending order; asked for only if anything is cached
    void endWrite(Supplier<List<HeadUpdate>> updates) {
        if (isUsed || !spans.isEmpty()) {
            List<HeadUpdate> byKey = updates.get();
            int current = owner;
            byKey.forEach(update -> cache.update(current, update.key(), update));
            spans.update(byKey);
        }
        writes.incrementAndGet();
    }

    void invalidateAll() {
        owner = cache.newOwner();
        spans.clear();
    }

    /// Call this before taking the snapshot.
    public Reader reader() {
        return new Reader(writes.get(), owner);
    }

    /// One reader's access to the cache. Its snapshot must be taken after this is made.
    public final class Reader {
        private final long writesBefore;
        private final int ownerBefore;

        private Reader(long writesBefore, int ownerBefore) {
            this.writesBefore = writesBefore;
            this.ownerBefore = ownerBefore;
        }

        /// Whether nothing was written since, so that the heads found so far are those of the snapshot.
        public boolean isCurrent() {
            return writesBefore % 2 == 0 && writes.get() == writesBefore && owner == ownerBefore;
        }

        /// The head of a key as of now, which may be later than the snapshot; null if it is not cached.
        public @Nullable ByteSlice get(ByteSlice key) {
            return isUsed ? cache.get(owner, key) : null;
        }

        /// Caches the head that the snapshot has, unless it may not be the newest or the read is bulk work.
        public void keep(ByteSlice key, ByteSlice head) {
            if (isCurrent() && Priority.current() != Priority.BULK) {
                isUsed = true;
                cache.put(ownerBefore, key, head, this::isCurrent);
            }
        }
    }
}
