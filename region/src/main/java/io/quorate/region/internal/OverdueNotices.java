package io.quorate.region.internal;

import io.quorate.common.internal.LruMap;
import io.quorate.tso.api.Timestamp;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/// The latest transactions whose commit notice a request has awaited in vain. One notice covers all regions of a store, so later
/// requests resolve their locks without that wait. Resolving is always safe, so this is only a hint.
public final class OverdueNotices {
    /// How long a request waits for a notice while disks and links are fast.
    public static final long WAIT_NANOS = 50_000_000L;

    private static final int TRANSACTIONS_MAX = 1_024;

    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Timestamp> starts = Collections.newSetFromMap(new LruMap<>(TRANSACTIONS_MAX));

    public void add(Timestamp start) {
        lock.lock();
        try {
            starts.add(start);
        } finally {
            lock.unlock();
        }
    }

    public boolean contains(Timestamp start) {
        lock.lock();
        try {
            return starts.contains(start);
        } finally {
            lock.unlock();
        }
    }
}
