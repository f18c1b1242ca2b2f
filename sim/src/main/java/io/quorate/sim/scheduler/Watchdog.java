package io.quorate.sim.scheduler;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The one thread of a world that knows real time: it fails a run that makes no more steps, and says
/// where the run hangs. A run hangs when code loops without a wait, or waits in a way the scheduler
/// cannot see (a park inside native code or a class initialiser).
///
/// A busy machine makes a run slow, which is no hang. So a step is limited by the CPU time of the thread
/// that runs the world, and real time counts only while that thread gets no CPU time at all.
public final class Watchdog implements AutoCloseable {
    /// @param interval the time between two checks
    /// @param cpuMax the most CPU time that one step may take
    /// @param idleChecksMax the most checks in a row that may find neither a step nor more CPU time
    record Limits(Duration interval, Duration cpuMax, int idleChecksMax) {
        static final Limits STANDARD =
                new Limits(Duration.ofSeconds(5), Duration.ofSeconds(30), 24);
    }

    private final Scheduler scheduler;
    private final Limits limits;
    private final Thread watched = Thread.currentThread();
    private final Thread thread;
    private volatile @Nullable Consumer<String> listener;
    private volatile boolean running;
    private volatile boolean closed;

    public Watchdog(Scheduler scheduler, long seed) {
        this(scheduler, seed, Limits.STANDARD);
    }

    Watchdog(Scheduler scheduler, long seed, Limits limits) {
        this.scheduler = scheduler;
        this.limits = limits;
        this.thread = Thread.ofPlatform().daemon().name("sim-watchdog-" + seed).start(this::watch);
    }

    public void running(boolean now) {
        running = now;
    }

    /// Gives the reason for a hang to a listener, instead of printing it with the stacks.
    public void reportTo(Consumer<String> newListener) {
        listener = newListener;
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private void watch() {
        Progress progress = new Progress(limits);
        while (true) {
            LockSupport.parkNanos(limits.interval().toNanos());
            if (closed) {
                return;
            }
            // Simulated threads are mounted on the watched thread, so their CPU time is its own.
            long cpuNanos =
                    ManagementFactory.getThreadMXBean().getThreadCpuTime(watched.threadId());
            String reason = progress.check(running, scheduler.steps(), cpuNanos);
            if (reason != null) {
                report("the run hangs: " + reason);
                return;
            }
        }
    }

    private void report(String reason) {
        Consumer<String> told = listener;
        if (told == null) {
            StringBuilder text = new StringBuilder(reason).append('\n');
            for (StackTraceElement frame : watched.getStackTrace()) {
                text.append("    at ").append(frame).append('\n');
            }
            System.err.println(scheduler.describe(text.toString()));
        } else {
            told.accept(reason);
        }
        scheduler.fail(reason, null);
    }

    /// Decides from successive readings whether a run hangs.
    static final class Progress {
        private final Limits limits;
        private long lastSteps = -1;
        private long lastCpuNanos;

        /// The CPU time at the first check that saw the current step.
        private long stepCpuNanos;

        private int idleChecks;

        Progress(Limits limits) {
            this.limits = limits;
        }

        /// Returns why the run hangs, or null if it does not.
        @Nullable String check(boolean isRunning, long steps, long cpuNanos) {
            boolean isSameStep = isRunning && steps == lastSteps;
            stepCpuNanos = isSameStep ? stepCpuNanos : cpuNanos;
            idleChecks = isSameStep && cpuNanos == lastCpuNanos ? idleChecks + 1 : 0;
            lastSteps = steps;
            lastCpuNanos = cpuNanos;
            if (cpuNanos - stepCpuNanos >= limits.cpuMax().toNanos()) {
                return "no step for %d s of CPU time".formatted(limits.cpuMax().toSeconds());
            }
            if (idleChecks >= limits.idleChecksMax()) {
                return "no step and no CPU time for %d s"
                        .formatted(limits.interval().multipliedBy(idleChecks).toSeconds());
            }
            return null;
        }
    }
}
