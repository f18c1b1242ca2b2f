package example.library;

import java.util.concurrent.locks.ReentrantLock;

/// State behind a lock, as a library keeps it for the whole JVM.
public final class SharedCache {
    private final ReentrantLock lock = new ReentrantLock();

    public void use(Runnable whileLocked) {
        lock.lock();
        try {
            whileLocked.run();
        } finally {
            lock.unlock();
        }
    }

    public boolean isWaitedFor() {
        return lock.hasQueuedThreads();
    }
}
