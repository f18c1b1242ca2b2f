package io.quorate.region.layout;

import io.quorate.common.env.Priority;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// A reentrant shared/exclusive lock whose short shared holders never wait for its long ones.
///
/// With a plain read-write lock they would: a writer that waits for a long reader blocks all new readers. Here the writer
/// first waits for the holders with [Priority#BULK], and only then blocks the others. A holder must keep its priority.
public final class TieredLock {
    private final ReadWriteLock outer = new ReentrantReadWriteLock();
    private final ReadWriteLock inner = new ReentrantReadWriteLock();

    private final Mode shared =
            new Mode() {
                @Override
                public void lock() {
                    tier().readLock().lock();
                }

                @Override
                public void unlock() {
                    tier().readLock().unlock();
                }
            };

    private final Mode exclusive =
            new Mode() {
                @Override
                public void lock() {
                    outer.writeLock().lock();
                    inner.writeLock().lock();
                }

                @Override
                public void unlock() {
                    inner.writeLock().unlock();
                    outer.writeLock().unlock();
                }
            };

    /// One way to hold the lock.
    public interface Mode {
        void lock();

        void unlock();
    }

    public Mode shared() {
        return shared;
    }

    public Mode exclusive() {
        return exclusive;
    }

    private ReadWriteLock tier() {
        return Priority.current() == Priority.BULK ? outer : inner;
    }
}
