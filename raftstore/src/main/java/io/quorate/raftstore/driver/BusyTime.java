package io.quorate.raftstore.driver;

/// How long a thread has worked instead of waiting. Written by that thread, read by any.
final class BusyTime {
    private volatile State state = new State(0, false, 0);

    /// @param nanos without the current step
    private record State(long nanos, boolean isWorking, long sinceNanos) {
        long stepNanos(long nowNanos) {
            return isWorking ? nowNanos - sinceNanos : 0;
        }
    }

    void beginStep(long nowNanos) {
        state = new State(totalNanos(nowNanos), true, nowNanos);
    }

    void rest(long nowNanos) {
        state = new State(totalNanos(nowNanos), false, nowNanos);
    }

    long totalNanos(long nowNanos) {
        State now = state;
        return now.nanos() + now.stepNanos(nowNanos);
    }

    /// The age of the current step; 0 at rest.
    long stepNanos(long nowNanos) {
        return state.stepNanos(nowNanos);
    }
}
