package io.quorate.common.env;

import io.quorate.common.env.scheduler.WorkClass;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The class of some work, which decides its place in queues for CPU, disk and network. Like a [Cancellation], it holds
/// for all that a thread does inside [#call], and for the threads with which that one [shares][Cancellation#shared] work.
public enum Priority implements WorkClass {
    /// Liveness, timestamps and leases. Small, and never delayed.
    SYSTEM,
    /// Short transactions, and whatever has no other priority.
    FOREGROUND,
    /// Jobs, snapshots, large scans and large writes. Uses the capacity that the others leave, and is never starved.
    BULK;

    /// The priority of the calling thread's work.
    public static Priority current() {
        WorkClass work = WorkClass.current();
        return work.isBulk() ? BULK : work.isSystem() ? SYSTEM : FOREGROUND;
    }

    /// A body for another thread, which has the calling thread's priority and shares its [Demotion].
    public static Runnable shared(Runnable body) {
        WorkClass work = WorkClass.current();
        return work == ORDINARY ? body : () -> work.run(body);
    }

    /// Does work that holds a latch. Bulk work is foreground work while `isAwaited`, which any thread may ask without blocking.
    public static <T> T inheriting(BooleanSupplier isAwaited, Supplier<T> body) {
        WorkClass own = WorkClass.current();
        if (own == ORDINARY || own.isSystem()) {
            return body.get();
        }
        WorkClass inherited = () -> own.isBulk() && !isAwaited.getAsBoolean();
        return inherited.call(body);
    }

    /// Starts a virtual thread that has this priority, also while it waits for its first step.
    public Tasks.Task start(Tasks tasks, String name, Runnable body) {
        return this == FOREGROUND
                ? tasks.start(name, body)
                : call(() -> tasks.start(name, () -> run(body)));
    }

    @Override
    public boolean isBulk() {
        return this == BULK;
    }

    @Override
    public boolean isSystem() {
        return this == SYSTEM;
    }
}
