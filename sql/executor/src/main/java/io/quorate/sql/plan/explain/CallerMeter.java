package io.quorate.sql.plan.explain;

import org.jspecify.annotations.Nullable;

/// Passes the meter of EXPLAIN ANALYZE to the statements inside functions and triggers. Owned by one session.
public final class CallerMeter {
    private @Nullable Meter meter;

    /// Null unless a routine is running for a measured statement.
    public @Nullable Meter get() {
        return meter;
    }

    /// Sets the meter while a routine runs. The result restores the previous one.
    public Runnable enter(@Nullable Meter caller) {
        Meter previous = meter;
        meter = caller;
        return () -> meter = previous;
    }
}
