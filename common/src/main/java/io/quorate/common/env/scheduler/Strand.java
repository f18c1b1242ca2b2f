package io.quorate.common.env.scheduler;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The scheduler's state for one virtual thread. It is that thread's executor, so it is at hand when the thread wakes.
final class Strand implements Executor {
    private static final ScopedValue<Strand> CURRENT = ScopedValue.newInstance();

    /// The class of a thread that no [Scheduler] runs.
    private static final ScopedValue<WorkClass> UNSCHEDULED = ScopedValue.newInstance();

    /// After a wait for the disk, a session ends its statement in one step, and begins the next
    /// statement in another. That statement is likely to wait for the disk too.
    private static final int DISK_BOUND_STEPS = 2;

    private final Scheduler scheduler;
    private final boolean isLoop;
    private final @Nullable CpuMeter meter;

    /// Until the thread runs, the class of the one that started it.
    private volatile WorkClass work;

    // The JDK orders the submissions of a thread.
    private @Nullable Runnable continuation;
    private @Nullable Shard shard;
    private int diskBoundSteps;

    Strand(Scheduler scheduler, boolean isLoop, @Nullable CpuMeter meter) {
        this.scheduler = scheduler;
        this.isLoop = isLoop;
        this.meter = meter;
        work = currentWork();
    }

    static WorkClass currentWork() {
        return CURRENT.isBound() ? CURRENT.get().work : UNSCHEDULED.orElse(WorkClass.ORDINARY);
    }

    static <T extends @Nullable Object> T callAs(WorkClass work, Supplier<T> body) {
        if (!CURRENT.isBound()) {
            return ScopedValue.where(UNSCHEDULED, work).call(body::get);
        }
        Strand self = CURRENT.get();
        WorkClass outer = self.work;
        self.work = work;
        try {
            return body.get();
        } finally {
            self.work = outer;
        }
    }

    static void noteDiskWait() {
        if (CURRENT.isBound()) {
            CURRENT.get().diskBoundSteps = DISK_BOUND_STEPS;
        }
    }

    /// Runs the thread's body, on that thread.
    void run(Runnable body) {
        work = WorkClass.ORDINARY;
        ScopedValue.where(CURRENT, this).run(body);
    }

    boolean isUrgent() {
        return isLoop || work.isSystem();
    }

    @Override
    public void execute(Runnable task) {
        if (continuation == null) {
            continuation = task;
        } else if (continuation != task) {
            // A thread from Thread.ofVirtual() inherits the executor of its creator.
            new Strand(scheduler, false, null).execute(task);
            return;
        }
        Shard next = scheduler.place(shard, !isLoop);
        shard = next;
        boolean isDiskBound = diskBoundSteps > 0;
        if (isDiskBound) {
            diskBoundSteps--;
        }
        next.submit(this, isDiskBound);
    }

    /// Runs the thread on the calling carrier until it parks, yields or ends.
    void step() {
        CpuMeter.Span span = meter == null ? null : meter.begin();
        Objects.requireNonNull(continuation).run();
        if (span != null) {
            span.end();
        }
    }
}
