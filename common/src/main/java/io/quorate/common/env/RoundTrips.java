package io.quorate.common.env;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the sequential round trips between nodes that some work has waited for. Like a [Cancellation], a counter holds
/// for all that a thread does inside [#call]. Outside any, nothing is counted.
///
/// The count is the length of the critical path. A call to another node adds one, and whatever its handler counted. A Raft
/// round adds one. Work on another thread counts in a [fork][#fork], and the thread that waits for it [joins][#join] that,
/// so parallel calls count once and background work not at all.
public final class RoundTrips {
    private static final ScopedValue<RoundTrips> CURRENT = ScopedValue.newInstance();

    /// Stands in where no counter holds, and stays 0.
    private static final RoundTrips NONE = new RoundTrips();

    /// Written by one thread at a time.
    private volatile long count;

    /// Does work that counts here, and in no counter that held before.
    public <T extends @Nullable Object> T call(Supplier<T> body) {
        return ScopedValue.where(CURRENT, this).call(body::get);
    }

    /// As [#call], for work without a result.
    public void run(Runnable body) {
        ScopedValue.where(CURRENT, this).run(body);
    }

    public long count() {
        return count;
    }

    /// The calling thread's count. The difference of two readings is what it waited for in between.
    public static long soFar() {
        return CURRENT.orElse(NONE).count;
    }

    /// The calling thread has waited for so many more.
    public static void add(long roundTrips) {
        if (roundTrips > 0) {
            advanceTo(soFar() + roundTrips);
        }
    }

    /// A counter for work that begins now on another thread.
    public static RoundTrips fork() {
        RoundTrips fork = new RoundTrips();
        fork.count = soFar();
        return fork;
    }

    /// The calling thread, which made this fork, has waited for the fork's work so far.
    public void join() {
        advanceTo(count);
    }

    private static void advanceTo(long count) {
        RoundTrips current = CURRENT.orElse(NONE);
        if (current != NONE && count > current.count) {
            current.count = count;
        }
    }
}
