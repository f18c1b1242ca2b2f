package io.quorate.region.replica;

import io.quorate.region.api.LockInfo;
import java.util.ArrayList;
import java.util.List;

/// The locks for one reply or one log entry, bounded in number and in bytes.
final class LockPage {
    private static final long BYTES_MAX = 1 << 20;

    private final int limit;
    private final List<LockInfo> locks = new ArrayList<>();
    private long bytes;

    LockPage(int limit) {
        this.limit = limit;
    }

    /// As many of the first locks as fit.
    static LockPage of(Iterable<LockInfo> locks, int limit) {
        LockPage page = new LockPage(limit);
        for (LockInfo lock : locks) {
            if (page.isFull()) {
                break;
            }
            page.add(lock);
        }
        return page;
    }

    void add(LockInfo lock) {
        locks.add(lock);
        bytes += (long) lock.key().length() + lock.primary().length();
    }

    boolean isFull() {
        return locks.size() >= limit || bytes >= BYTES_MAX;
    }

    List<LockInfo> locks() {
        return locks;
    }
}
