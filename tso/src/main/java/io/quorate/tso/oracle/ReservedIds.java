package io.quorate.tso.oracle;

import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Ids that the log has allocated to one term of this leader, and that nobody was given yet. Thread-safe.
public final class ReservedIds {
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as all below.
    private long term = LeaderTerm.NOT_LEADING;

    private long next;
    private long end;

    /// The first of `count` ids; null if that term has fewer.
    public @Nullable Long take(long inTerm, int count) {
        lock.lock();
        try {
            if (inTerm != term || end - next < count) {
                return null;
            }
            next += count;
            return next - count;
        } finally {
            lock.unlock();
        }
    }

    /// Adds a block that the log allocated, and returns the first of `count` ids. A block that a later one has overtaken
    /// serves only its own request.
    ///
    /// @param size at least `count`
    public long addAndTake(long inTerm, long first, int size, int count) {
        lock.lock();
        try {
            if (first < end) {
                return first;
            }
            long taken = inTerm == term && first == end ? next : first;
            term = inTerm;
            next = taken + count;
            end = first + size;
            return taken;
        } finally {
            lock.unlock();
        }
    }
}
