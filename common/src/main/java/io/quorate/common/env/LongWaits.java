package io.quorate.common.env;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One timer for the virtual threads whose time limit is far away.
///
/// Nearly all such waits, for a commit or an answer, end within a millisecond, and the JVM wakes its timer thread
/// twice for each: to set the limit and to take it back. Here one thread sleeps until the earliest limit, and then scans all waits.
/// It also wakes the threads whose limit is near, which bounds the rate of scans. Those park again for the rest, on the JVM's timer.
final class LongWaits {
    /// A limit is near from here on.
    static final long NEAR_NANOS = 40_000_000;

    /// A scan is this late, so that limits in the same millisecond have all passed.
    private static final long SLACK_NANOS = 1_000_000;

    /// The timer's thread outlives the last wait by this much at most.
    private static final long SLEEP_NANOS_MAX = 1_000_000_000;

    private final Map<Thread, Long> deadlines = new ConcurrentHashMap<>();
    private final AtomicLong nextScanNanos = new AtomicLong(System.nanoTime());
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile @Nullable Thread timer;

    /// Returns when the calling thread is unparked, or at most [#NEAR_NANOS] of `nanos` are left.
    void park(long nanos) {
        Thread self = Thread.currentThread();
        long deadline = System.nanoTime() + nanos;
        deadlines.put(self, deadline);
        try {
            if (scanBy(deadline)) {
                LockSupport.unpark(timer);
            }
            if (takesWatch()) {
                startTimer();
            }
            LockSupport.park();
        } finally {
            deadlines.remove(self);
        }
    }

    /// Plans a scan for the deadline, unless one is planned before it. Returns whether it did.
    private boolean scanBy(long deadline) {
        for (long next = nextScanNanos.get(); deadline - next < 0; next = nextScanNanos.get()) {
            if (nextScanNanos.compareAndSet(next, deadline)) {
                return true;
            }
        }
        return false;
    }

    private boolean takesWatch() {
        return !isWatched.get() && isWatched.compareAndSet(false, true);
    }

    private void startTimer() {
        try {
            Thread.ofPlatform().daemon().name("long-waits").start(this::watch);
        } catch (OutOfMemoryError noThread) {
            isWatched.set(false);
            throw noThread;
        }
    }

    /// Ends when nobody waits. It says so before it looks, and a waiter is registered before it asks, so one sees the other.
    private void watch() {
        do {
            timer = Thread.currentThread();
            do {
                awaitScan();
                scan();
            } while (isAnybodyWaiting());
            isWatched.set(false);
        } while (isAnybodyWaiting() && takesWatch());
    }

    private void awaitScan() {
        for (long left = nanosToScan(); left > 0; left = nanosToScan()) {
            LockSupport.parkNanos(left);
        }
    }

    private long nanosToScan() {
        return nextScanNanos.get() + SLACK_NANOS - System.nanoTime();
    }

    /// The plan is reset first, so a waiter that the scan misses plans its own.
    private void scan() {
        long now = System.nanoTime();
        nextScanNanos.set(now + SLEEP_NANOS_MAX);
        deadlines.forEach((thread, deadline) -> {
            if (deadline - now <= NEAR_NANOS) {
                LockSupport.unpark(thread);
            } else {
                scanBy(deadline);
            }
        });
    }

    /// The map's size is an estimate while it changes; its iterator misses nobody who was there before and stays.
    private boolean isAnybodyWaiting() {
        return deadlines.keySet().iterator().hasNext();
    }
}
