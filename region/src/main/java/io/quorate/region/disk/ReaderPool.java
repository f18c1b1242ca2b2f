package io.quorate.region.disk;

import io.quorate.common.env.Env;
import io.quorate.common.env.usage.ResourceUse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The platform threads that wait for the disk. They start on demand and end when idle, so the pool
/// needs no closing. Bulk work gets at most a quarter of them.
///
/// Invariant: a queued job that may start has no idle thread, and no room for a new one.
final class ReaderPool {
    private static final int THREADS_MAX = ResourceUse.DISK_READS_MAX;
    private static final int BULK_THREADS_MAX = THREADS_MAX / 4;
    private static final long KEEP_ALIVE_NANOS = 5_000_000_000L;

    /// A thread yields this often before it parks. On a busy machine the carriers then run first, and
    /// the next job mostly arrives without a wake-up.
    private static final int YIELDS_MAX = 3;

    private final Env env;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by `lock`.
    private final Deque<Job> queued = new ArrayDeque<>();
    private final Deque<Job> queuedBulk = new ArrayDeque<>();
    private final Deque<Sleeper> idle = new ArrayDeque<>();
    private int threads;
    private int runningBulk;

    private record Job(Runnable body, boolean isBulk) {}

    /// An idle thread. `submit` takes it off the stack and gives it a job, under the lock.
    private static final class Sleeper {
        private final Thread thread = Thread.currentThread();
        private volatile @Nullable Job job;
    }

    ReaderPool(Env env) {
        this.env = env;
    }

    /// Runs a body, which must not throw, as soon as a thread is free for it.
    void submit(Runnable body, boolean isBulk) {
        Job job = new Job(body, isBulk);
        Sleeper sleeper;
        lock.lock();
        try {
            if ((idle.isEmpty() && threads == THREADS_MAX)
                    || (isBulk && runningBulk == BULK_THREADS_MAX)) {
                (isBulk ? queuedBulk : queued).add(job);
                return;
            }
            runningBulk += isBulk ? 1 : 0;
            sleeper = idle.poll();
            if (sleeper == null) {
                threads++;
            } else {
                sleeper.job = job;
            }
        } finally {
            lock.unlock();
        }
        if (sleeper == null) {
            start(job);
        } else {
            LockSupport.unpark(sleeper.thread);
        }
    }

    /// Starts a thread for a job. If the system has no thread left, the caller does the work, since
    /// other jobs may have queued behind this one.
    private void start(Job first) {
        try {
            env.tasks().startLoop("disk-read", () -> work(first, KEEP_ALIVE_NANOS));
        } catch (OutOfMemoryError noThread) {
            work(first, 0);
        }
    }

    private void work(Job first, long keepAliveNanos) {
        for (Job job = first; job != null; job = next(job, keepAliveNanos)) {
            job.body().run();
        }
    }

    /// Returns the calling thread's next job, or null if the thread is to end. Bulk jobs come first,
    /// because their limit leaves most threads to the others.
    private @Nullable Job next(Job done, long keepAliveNanos) {
        Sleeper self = new Sleeper();
        lock.lock();
        try {
            runningBulk -= done.isBulk() ? 1 : 0;
            if (!queuedBulk.isEmpty() && runningBulk < BULK_THREADS_MAX) {
                runningBulk++;
                return queuedBulk.remove();
            }
            if (!queued.isEmpty()) {
                return queued.remove();
            }
            idle.push(self);
        } finally {
            lock.unlock();
        }
        for (int i = 0; i < YIELDS_MAX && self.job == null; i++) {
            env.tasks().yieldProcessor();
        }
        long deadline = env.clock().nanos() + keepAliveNanos;
        for (long left = keepAliveNanos; self.job == null; left = deadline - env.clock().nanos()) {
            if (left <= 0) {
                return retire(self);
            }
            env.tasks().parkNanos(left);
        }
        return self.job;
    }

    /// Takes an idle thread out of the pool, or returns the job that it has just been given.
    private @Nullable Job retire(Sleeper self) {
        lock.lock();
        try {
            if (idle.removeLastOccurrence(self)) {
                threads--;
            }
            return self.job;
        } finally {
            lock.unlock();
        }
    }
}
