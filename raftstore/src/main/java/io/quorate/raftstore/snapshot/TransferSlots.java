package io.quorate.raftstore.snapshot;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;

/// Limits how many transfers run at once. Urgent ones get a slot first, and otherwise the oldest.
final class TransferSlots {
    /// A leader keeps its log while an order waits. After this time it makes a new one, which lets the log before that go.
    private static final long WAIT_NANOS_MAX = 60_000_000_000L;

    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as all below.
    private final ArrayDeque<Promise<Boolean>> urgent = new ArrayDeque<>();

    private final ArrayDeque<Promise<Boolean>> others = new ArrayDeque<>();
    private int free;

    TransferSlots(int count) {
        free = count;
    }

    boolean tryAcquire() {
        lock.lock();
        try {
            if (free == 0) {
                return false;
            }
            free--;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// False if no slot became free in time.
    boolean acquire(Env env, boolean isUrgent) {
        Promise<Boolean> granted = new Promise<>();
        ArrayDeque<Promise<Boolean>> queue = isUrgent ? urgent : others;
        lock.lock();
        try {
            if (tryAcquire()) {
                return true;
            }
            queue.add(granted);
        } finally {
            lock.unlock();
        }
        if (granted.await(env, WAIT_NANOS_MAX) != null) {
            return true;
        }
        lock.lock();
        try {
            return !queue.remove(granted);
        } finally {
            lock.unlock();
        }
    }

    void release() {
        lock.lock();
        try {
            Promise<Boolean> next = urgent.isEmpty() ? others.poll() : urgent.poll();
            if (next == null) {
                free++;
            } else {
                next.complete(true);
            }
        } finally {
            lock.unlock();
        }
    }
}
