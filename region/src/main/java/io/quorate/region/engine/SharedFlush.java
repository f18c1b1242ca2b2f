package io.quorate.region.engine;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Lets concurrent callers share a flush, as commits share a sync. Each flush adds files to level 0, however little it writes.
///
/// A flush that is under way may lack a caller's writes. So the callers that arrive during one flush share the next.
final class SharedFlush {
    private final Runnable flush;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicLong begun = new AtomicLong();

    /// The number of the last flush that succeeded. Guarded by `lock`.
    private long succeeded;

    SharedFlush(Runnable flush) {
        this.flush = flush;
    }

    /// Returns once a flush that began after this call has succeeded.
    void await() {
        long earlier = begun.get();
        lock.lock();
        try {
            if (succeeded <= earlier) {
                long number = begun.incrementAndGet();
                flush.run();
                succeeded = number;
            }
        } finally {
            lock.unlock();
        }
    }
}
