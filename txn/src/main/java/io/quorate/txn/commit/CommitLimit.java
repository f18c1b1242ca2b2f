package io.quorate.txn.commit;

import io.quorate.tso.api.Timestamp;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Until when a transaction may commit. The schema lease that says so is renewed all the time, so a
/// commit that takes longer than it asks again.
public final class CommitLimit {
    private final Supplier<Timestamp> source;
    private final ReentrantLock asking = new ReentrantLock();
    private volatile Timestamp latest;

    /// @param source answers the last timestamp allowed, or throws if none is any more
    public CommitLimit(Supplier<Timestamp> source) {
        this.source = source;
        this.latest = source.get();
    }

    /// As it was last known.
    Timestamp latest() {
        return latest;
    }

    /// Asks again, and returns the limit. The batches of an async commit may call at once; the source is asked by one
    /// at a time.
    Timestamp extend() {
        asking.lock();
        try {
            Timestamp limit = source.get();
            latest = limit;
            return limit;
        } finally {
            asking.unlock();
        }
    }
}
