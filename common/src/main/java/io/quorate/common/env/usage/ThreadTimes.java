package io.quorate.common.env.usage;

/// The times of a process's threads so far, added up. They only grow.
///
/// @param runNanos on a processor
/// @param waitNanos ready to run, but without a processor
public record ThreadTimes(long runNanos, long waitNanos) {
    /// Of an environment that does not measure them.
    public static final ThreadTimes UNKNOWN = new ThreadTimes(0, 0);
}
