package io.quorate.common.env;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// Parks virtual threads whose time limit is far away, without a timer for each.
///
/// Nearly all such waits, for a commit or an answer, end within a millisecond, and the JVM wakes its timer thread
/// twice for each: to set the limit and to take it back. Here one thread looks at all of them now and then, and wakes
/// those whose limit comes near. They park again for the rest, with a timer, so no limit is less exact for it.
final class LongWaits {
    private static final long LOOK_NANOS = 100_000_000;

    /// A limit is near from here on. Longer than the time between two looks, which may be late.
    static final long NEAR_NANOS = 3 * LOOK_NANOS;

    private final Map<Thread, Long> deadlines = new ConcurrentHashMap<>();
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /// Returns when the calling thread is unparked, or at most [#NEAR_NANOS] of `nanos` are left.
    void park(long nanos) {
        Thread self = Thread.currentThread();
        deadlines.put(self, System.nanoTime() + nanos);
        try {
            if (takesWatch()) {
                Thread.ofVirtual().name("long-waits").start(this::watch);
            }
            LockSupport.park();
        } finally {
            deadlines.remove(self);
        }
    }

    private boolean takesWatch() {
        return !isWatched.get() && isWatched.compareAndSet(false, true);
    }

    /// Ends when nobody waits. It says so before it looks, and who waits is noted before he asks: one sees the other.
    private void watch() {
        do {
            LockSupport.parkNanos(LOOK_NANOS);
            long now = System.nanoTime();
            deadlines.forEach((thread, deadline) -> {
                if (deadline - now <= NEAR_NANOS) {
                    LockSupport.unpark(thread);
                }
            });
            isWatched.set(false);
        } while (isAnybodyWaiting() && takesWatch());
    }

    /// The map's size is an estimate while it changes; its iterator misses nobody who was there before and stays.
    private boolean isAnybodyWaiting() {
        return deadlines.keySet().iterator().hasNext();
    }
}
