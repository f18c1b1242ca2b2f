package io.quorate.common.cache;

import io.quorate.common.memory.MemoryPool;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// The memory of several [CacheMap]s. Beyond it, single entries are evicted by the CLOCK algorithm: the oldest goes, unless it
/// was read since it was last considered. Its monitor guards all changes to the maps.
public final class CacheBudget implements AutoCloseable {
    /// Each may fill this fraction, whatever the other nodes of its process have cached.
    private static final int SHARE_KEPT = 8;

    private final MemoryPool pool;
    private final long bytesMax;
    private final SequencedSet<CacheMap<?, ?>.Entry> entries = new LinkedHashSet<>();
    private long bytes;
    private boolean isClosed;

    /// @param pool counts the entries, which take precedence over its other users
    /// @param bytesMax for all budgets of the pool together
    public CacheBudget(MemoryPool pool, long bytesMax) {
        this.pool = pool;
        this.bytesMax = bytesMax;
    }

    public long bytesMax() {
        return bytesMax;
    }

    /// False if an entry of this size is not to be cached.
    boolean makeRoom(long more) {
        if (isClosed || more > bytesMax / 2) {
            return false;
        }
        int sparesLeft = entries.size();
        while (pool.cachedBytes() + more > bytesMax && bytes > bytesMax / SHARE_KEPT) {
            CacheMap<?, ?>.Entry oldest = entries.getFirst();
            if (oldest.wasRead && sparesLeft-- > 0) {
                oldest.wasRead = false;
                entries.addLast(oldest);
            } else {
                oldest.evict();
            }
        }
        return true;
    }

    void add(CacheMap<?, ?>.Entry entry) {
        entries.add(entry);
        bytes += entry.bytes;
        pool.addCached(entry.bytes);
    }

    boolean remove(CacheMap<?, ?>.Entry entry) {
        if (!entries.remove(entry)) {
            return false;
        }
        bytes -= entry.bytes;
        pool.addCached(-entry.bytes);
        return true;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        while (!entries.isEmpty()) {
            entries.getFirst().evict();
        }
    }
}
