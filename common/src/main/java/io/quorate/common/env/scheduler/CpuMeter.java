package io.quorate.common.env.scheduler;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The CPU time of a loop, summed over the platform threads that run it one after another.
public final class CpuMeter {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final AtomicLong endedNanos = new AtomicLong();
    private final AtomicLong reportedNanos = new AtomicLong();
    private final AtomicReference<@Nullable Span> running = new AtomicReference<>();

    /// One stay of the loop on a platform thread.
    public final class Span {
        private final long threadId = Thread.currentThread().threadId();
        private final long beganNanos = THREADS.getCurrentThreadCpuTime();

        private Span() {}

        /// On the thread that began it. The next span may have begun already.
        public void end() {
            running.compareAndSet(this, null);
            endedNanos.addAndGet(THREADS.getCurrentThreadCpuTime() - beganNanos);
        }
    }

    /// The calling platform thread runs the loop from now on.
    public Span begin() {
        Span span = new Span();
        running.set(span);
        return span;
    }

    /// Includes the current span, because a saturated loop never leaves its thread. Never falls. For any thread.
    public long nanos() {
        long nanos = endedNanos.get();
        Span span = running.get();
        if (span != null) {
            long spanNanos = THREADS.getThreadCpuTime(span.threadId) - span.beganNanos;
            nanos += running.get() == span ? Math.max(0, spanNanos) : 0;
        }
        return reportedNanos.accumulateAndGet(nanos, Math::max);
    }
}
