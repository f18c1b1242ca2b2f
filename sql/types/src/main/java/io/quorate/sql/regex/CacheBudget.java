package io.quorate.sql.regex;

import io.quorate.common.memory.StatementMemory;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds what the automata of one pattern keep. For many threads.
final class CacheBudget {
    private final long bytesMax;
    private final Runnable evictAll;
    private final AtomicLong usedBytes = new AtomicLong();

    CacheBudget(long bytesMax, Runnable evictAll) {
        this.bytesMax = bytesMax;
        this.evictAll = evictAll;
    }

    /// Counts an allocation, against the statement too. Returns whether everything was evicted to make room.
    boolean charge(long bytes) {
        boolean isFull = usedBytes.addAndGet(bytes) > bytesMax;
        if (isFull) {
            evictAll.run();
            usedBytes.set(bytes);
        }
        StatementMemory.need(usedBytes.get());
        return isFull;
    }
}
