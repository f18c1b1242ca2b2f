package io.quorate.region.cache;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The memory for the cached spans of all regions of a store, with clock eviction.
final class SpanBudget {
    /// Filling costs more than the scan that missed, so only one miss in so many fills. A range that is read often soon
    /// gets in, and scans that never repeat pay little.
    private static final int MISSES_PER_FILL = 4;

    private static final int MISSES_PER_FILL_WHEN_FULL = 32;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger misses = new AtomicInteger();
    private final Queue<Resident> clock = new ConcurrentLinkedQueue<>();

    /// What counts against the budget from [#add] until it is evicted.
    interface Resident {
        /// Whether it was read since this was last asked.
        boolean takeUsed();

        /// Frees it and gives its bytes back.
        void evict();
    }

    SpanBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytes() {
        return bytes.get();
    }

    /// Counts a miss, and returns whether it is to fill the cache.
    boolean admits() {
        boolean isFull = bytes.get() > bytesMax - bytesMax / 8;
        int period = isFull ? MISSES_PER_FILL_WHEN_FULL : MISSES_PER_FILL;
        return bytesMax > 0 && misses.incrementAndGet() % period == 0;
    }

    void add(Resident resident) {
        clock.add(resident);
    }

    void grow(long delta) {
        bytes.addAndGet(delta);
    }

    /// Evicts until the budget holds. Not under the lock of any region's spans.
    void trim() {
        while (bytes.get() > bytesMax) {
            Resident oldest = clock.poll();
            if (oldest == null) {
                return;
            }
            if (oldest.takeUsed()) {
                clock.add(oldest);
            } else {
                oldest.evict();
            }
        }
    }
}
