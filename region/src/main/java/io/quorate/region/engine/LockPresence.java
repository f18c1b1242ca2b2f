package io.quorate.region.engine;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import org.rocksdb.RocksDBException;

/// Tracks whether the LOCK family is empty, so that snapshots need not search it. Row locks stay in the leader's memory and
/// one-phase commits store none, so it often is.
///
/// A *generation* lasts from one write to the family until the next. All its snapshots have the same locks.
final class LockPresence {
    /// The generation of a snapshot that was taken during a write.
    private static final long UNKNOWN = -1;

    private static final int SEARCHES_BEFORE_PROBE = 64;
    private static final int TOMBSTONES_PER_SEARCH = 4;
    private static final int TOMBSTONES_MAX = 1 << 16;

    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();

    /// Since the last write.
    private final AtomicLong searches = new AtomicLong();

    private volatile long emptyGeneration = UNKNOWN;

    /// Runs a write that may change the family.
    void change(DiskFullWait.Write write) throws RocksDBException {
        begun.incrementAndGet();
        try {
            write.run();
        } finally {
            searches.set(0);
            ended.incrementAndGet();
        }
    }

    /// The argument for [#generationSince].
    long beforeSnapshot() {
        return ended.get();
    }

    /// The generation of a snapshot that has just been taken.
    long generationSince(long before) {
        return begun.get() == before ? before : UNKNOWN;
    }

    /// Whether a search in a snapshot can be left out. Probes the family each time the searches have doubled.
    ///
    /// @param probe whether the snapshot has no lock, given how many tombstones it may pass
    boolean isEmpty(long generation, IntPredicate probe) {
        if (generation == UNKNOWN) {
            return false;
        }
        if (generation == emptyGeneration) {
            return true;
        }
        if (generation != begun.get()) {
            return false;
        }
        long count = searches.incrementAndGet();
        if (count >= SEARCHES_BEFORE_PROBE
                && Long.bitCount(count) == 1
                && probe.test((int) Math.min(TOMBSTONES_MAX, TOMBSTONES_PER_SEARCH * count))) {
            emptyGeneration = generation;
            return true;
        }
        return false;
    }
}
