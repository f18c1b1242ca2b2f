package io.quorate.common.env.scheduler;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The thread that checks on the carriers while they are busy, and ends the timed waits of urgent threads. These wait
/// between any two messages, and the JVM would wake its timer thread for each wait.
final class Watchdog {
    private static final long TICK_NANOS = 2_000_000;

    /// On a saturated machine the kernel's time slices cause longer delays than this.
    private static final long SATURATED_TICK_NANOS = 8_000_000;

    private static final long IDLE_NANOS = 1_000_000_000;
    private static final long RETRY_NANOS = 100_000_000;

    /// Work that ends within this time is housekeeping, which costs less than sampling the machine's load for it.
    private static final long BURST_NANOS = 50_000_000;

    /// After a sleep of this length, more work is unlikely to follow the work that ends it.
    private static final long QUIET_NANOS = 10_000_000;

    private final Carriers carriers;
    private final Parallelism parallelism;
    private final Map<Thread, Alarm> alarms = new ConcurrentHashMap<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile @Nullable Thread thread;

    /// Whether it sleeps for longer than a tick.
    private volatile boolean isIdle;

    /// Whether a carrier has begun a round since the last tick.
    private volatile boolean sawWork;

    // Owned by its thread.
    private long wokenNanos = System.nanoTime();
    private long sampledNanos = wokenNanos;

    interface Carriers {
        /// Replaces carriers whose task began over `limitNanos` ago. Returns whether any is active.
        boolean check(long nowNanos, long limitNanos);

        /// Adapts their limits to the machine's load.
        void sampleLoad(long nowNanos);

        boolean exist();
    }

    private static final class Alarm {
        volatile long deadlineNanos;
        volatile boolean isSet;
    }

    Watchdog(Carriers carriers, Parallelism parallelism) {
        this.carriers = carriers;
        this.parallelism = parallelism;
    }

    /// A carrier begins a round, or is woken for one.
    void watch() {
        if (!sawWork) {
            sawWork = true;
        }
        if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
            start();
        }
        wake();
    }

    private void start() {
        boolean isStarted = false;
        try {
            Thread.ofPlatform().daemon().name("carrier-watchdog").start(this::run);
            isStarted = true;
        } finally {
            if (!isStarted) {
                isRunning.set(false);
            }
        }
    }

    private void wake() {
        if (isIdle) {
            isIdle = false;
            LockSupport.unpark(thread);
        }
    }

    /// Runs `body` with an alarm for [#park].
    void runWithAlarm(Runnable body) {
        alarms.put(Thread.currentThread(), new Alarm());
        try {
            body.run();
        } finally {
            alarms.remove(Thread.currentThread());
        }
    }

    /// Parks a thread that has an alarm; false for any other.
    boolean park(long nanos) {
        Alarm alarm = alarms.get(Thread.currentThread());
        if (alarm == null) {
            return false;
        }
        alarm.deadlineNanos = System.nanoTime() + nanos;
        alarm.isSet = true;
        watch();
        LockSupport.park();
        alarm.isSet = false;
        return true;
    }

    /// Ends with the last carrier and alarm. It says so before it looks, and they are added before they call [#watch].
    private void run() {
        do {
            thread = Thread.currentThread();
            while (isNeeded()) {
                try {
                    tick();
                } catch (OutOfMemoryError transientShortage) {
                    // Nothing else would replace a blocked carrier, so it tries again.
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
            isRunning.set(false);
        } while (isNeeded() && isRunning.compareAndSet(false, true));
    }

    private boolean isNeeded() {
        return !alarms.isEmpty() || carriers.exist();
    }

    private void tick() {
        boolean wasBusy = sawWork;
        sawWork = false;
        long now = System.nanoTime();
        long tickNanos = parallelism.isSaturated() ? SATURATED_TICK_NANOS : TICK_NANOS;
        long sleepNanos = ringAlarms(now);
        boolean isBusy = carriers.check(now, tickNanos);
        if (isBusy || wasBusy) {
            if (now - wokenNanos >= BURST_NANOS || now - sampledNanos >= IDLE_NANOS) {
                sampledNanos = now;
                carriers.sampleLoad(now);
            }
            // Carriers that mostly wait for messages, as a follower's do, are checked less often.
            LockSupport.parkNanos(
                    isBusy ? tickNanos : Math.clamp(sleepNanos, tickNanos, SATURATED_TICK_NANOS));
            return;
        }
        isIdle = true;
        if (!sawWork) {
            LockSupport.parkNanos(sleepNanos);
            wokenNanos = System.nanoTime();
        }
        isIdle = false;
        if (wokenNanos - now >= QUIET_NANOS) {
            awaitBurst();
        }
    }

    /// Gives the work that follows a quiet time one long tick. If it has ended by then, the next tick goes back to sleep.
    private void awaitBurst() {
        LockSupport.parkNanos(Math.min(ringAlarms(wokenNanos), SATURATED_TICK_NANOS));
        sawWork = false;
    }

    /// Returns the time until the next alarm. One that is due rings until its thread has run, which may set it again.
    private long ringAlarms(long nowNanos) {
        long nextNanos = IDLE_NANOS;
        for (Map.Entry<Thread, Alarm> entry : alarms.entrySet()) {
            Alarm alarm = entry.getValue();
            if (alarm.isSet) {
                long leftNanos = alarm.deadlineNanos - nowNanos;
                if (leftNanos <= 0) {
                    LockSupport.unpark(entry.getKey());
                } else {
                    nextNanos = Math.min(nextNanos, leftNanos);
                }
            }
        }
        return nextNanos;
    }
}
