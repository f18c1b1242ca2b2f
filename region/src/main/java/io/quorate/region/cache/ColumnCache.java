package io.quorate.region.cache;

import io.quorate.common.env.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// The memory budget and eviction of the cached ranges of all regions of a store.
///
/// Only ranges that were not used lately are evicted. While all are in use, no new one is admitted: with plain LRU, repeated
/// scans of a table larger than the cache would never hit.
public final class ColumnCache {
    private static final long IN_USE_NANOS = 30_000_000_000L;

    /// How many ranges one attempt to make room examines.
    private static final int CANDIDATES = 4;

    private final Clock clock;
    private final long bytesMax;
    private final int keysMin;
    private final ReentrantLock lock = new ReentrantLock();

    /// In order of admission, or of their last second chance. Guarded by `lock`.
    private final LinkedHashSet<CachedRange> ranges = new LinkedHashSet<>();

    private final AtomicLong bytes = new AtomicLong();

    /// @param keysMin fewer keys are not worth caching
    public ColumnCache(Clock clock, long bytesMax, int keysMin) {
        this.clock = clock;
        this.bytesMax = bytesMax;
        this.keysMin = keysMin;
    }

    public long bytes() {
        return bytes.get();
    }

    int keysMin() {
        return keysMin;
    }

    long nowNanos() {
        return clock.nanos();
    }

    /// Whether a new range would be admitted. Evicts unused ranges to make room.
    ///
    /// @param pendingBytes of the ranges that the caller is about to add
    boolean hasRoom(long pendingBytes) {
        long limit = bytesMax - pendingBytes;
        if (bytes.get() < limit) {
            return true;
        }
        List<CachedRange> victims = new ArrayList<>();
        long unused = nowNanos() - IN_USE_NANOS;
        lock.lock();
        try {
            for (int i = 0; i < CANDIDATES && bytes.get() >= limit && !ranges.isEmpty(); i++) {
                CachedRange oldest = ranges.removeFirst();
                if (oldest.usedNanos() - unused > 0) {
                    ranges.addLast(oldest);
                } else {
                    bytes.addAndGet(-oldest.bytes());
                    victims.add(oldest);
                }
            }
        } finally {
            lock.unlock();
        }
        victims.forEach(CachedRange::drop);
        return bytes.get() < limit;
    }

    void add(CachedRange cached) {
        lock.lock();
        try {
            if (!cached.isInvalid()) {
                ranges.add(cached);
                bytes.addAndGet(cached.recount());
            }
        } finally {
            lock.unlock();
        }
    }

    /// Counts the stale keys that a range has gained. False if the cache is too full to keep the range.
    boolean recount(CachedRange cached) {
        lock.lock();
        try {
            long growth = ranges.contains(cached) ? cached.recount() : 0;
            return growth == 0 || bytes.addAndGet(growth) - cached.bytes() <= bytesMax;
        } finally {
            lock.unlock();
        }
    }

    /// Also keeps out a range whose [#add] is still to come.
    void invalidate(Collection<CachedRange> gone) {
        if (gone.isEmpty()) {
            return;
        }
        lock.lock();
        try {
            for (CachedRange cached : gone) {
                cached.invalidate();
                if (ranges.remove(cached)) {
                    bytes.addAndGet(-cached.bytes());
                }
            }
        } finally {
            lock.unlock();
        }
    }
}
