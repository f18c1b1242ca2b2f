package io.quorate.region.engine;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Counts who is inside, so that native memory is freed only when nobody is. Once shut nobody enters.
///
/// Entries and exits are counted apart, in stripes by thread, and a thread may leave for another. The counts only grow, so
/// if the exits equal the entries that are summed after them, nobody was inside in between. A thread counts its entry before it
/// checks the flag, so either it sees the gate shut or [#shut] sees its entry.
final class Gate {
    private static final int STRIPES = 32;

    /// Keeps the stripes in different cache lines.
    private static final int STRIDE = 16;

    private static final int ENTRIES = 0;
    private static final int EXITS = 1;

    private final AtomicLongArray counts = new AtomicLongArray((STRIPES + 1) * STRIDE);

    /// Null while the gate is open.
    private final AtomicReference<@Nullable Thread> shutter = new AtomicReference<>();

    /// False if the gate is shut; otherwise the caller is inside until it leaves.
    boolean enter() {
        if (shutter.get() != null) {
            return false;
        }
        count(ENTRIES);
        if (shutter.get() != null) {
            leave();
            return false;
        }
        return true;
    }

    void leave() {
        count(EXITS);
        Thread waiting = shutter.get();
        if (waiting != null) {
            LockSupport.unpark(waiting);
        }
    }

    /// Shuts the gate and waits until everybody left. False if it was shut before.
    boolean shut() {
        if (!shutter.compareAndSet(null, Thread.currentThread())) {
            return false;
        }
        while (sum(EXITS) != sum(ENTRIES)) {
            LockSupport.park(this);
        }
        return true;
    }

    private void count(int kind) {
        int stripe = 1 + (int) (Thread.currentThread().threadId() % STRIPES);
        counts.incrementAndGet(stripe * STRIDE + kind);
    }

    private long sum(int kind) {
        long sum = 0;
        for (int stripe = 1; stripe <= STRIPES; stripe++) {
            sum += counts.get(stripe * STRIDE + kind);
        }
        return sum;
    }
}
