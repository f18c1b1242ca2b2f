package io.quorate.common.trace;

import java.util.concurrent.atomic.AtomicLong;

/// Sums the [BlockReads] of all threads that share some work.
public final class BlockCounter {
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong readNanos = new AtomicLong();
    private final AtomicLong cacheHits = new AtomicLong();

    public void add(BlockReads more) {
        reads.addAndGet(more.reads());
        readNanos.addAndGet(more.readNanos());
        cacheHits.addAndGet(more.cacheHits());
    }

    /// Returns the sums, and clears them.
    public BlockReads take() {
        return new BlockReads(reads.getAndSet(0), readNanos.getAndSet(0), cacheHits.getAndSet(0));
    }
}
