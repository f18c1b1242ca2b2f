package io.quorate.common.env;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The class of some work, which decides its place in queues for CPU, disk and network. Like a [Cancellation], it holds
/// for all that a thread does inside [#call], and for the threads with which that one [shares][Cancellation#shared] work.
public enum Priority {
    /// Liveness, timestamps and leases. Small, and never delayed.
    SYSTEM,
    /// Short transactions, and whatever has no other priority.
    FOREGROUND,
    /// Jobs, snapshots, large scans and large writes. Uses the capacity that the others leave, and is never starved.
    BULK;

    private static final ScopedValue<Priority> CURRENT = ScopedValue.newInstance();

    /// The priority of the calling thread's work.
    public static Priority current() {
        return CURRENT.orElse(FOREGROUND);
    }

    public <T extends @Nullable Object> T call(Supplier<T> body) {
        return ScopedValue.where(CURRENT, this).call(body::get);
    }

    public void run(Runnable body) {
        ScopedValue.where(CURRENT, this).run(body);
    }

    /// Starts a virtual thread that has this priority.
    public Tasks.Task start(Tasks tasks, String name, Runnable body) {
        return tasks.start(name, this == FOREGROUND ? body : () -> run(body));
    }
}
