package io.quorate.sql.sequence;

/// Detects that this node's routines keep asking a remote owner while no other node draws. This node should then take the sequence
/// over. Nodes that draw at the same time interrupt each other's streaks, so the sequence does not bounce between them. Thread-safe.
final class RoutineStreak {
    /// So many requests cost more than a handover.
    private static final int REQUESTS_MIN = 16;

    private int requests;
    private long lastValue;

    synchronized void answered(Demand demand, Progression progression, ValueRange values) {
        long expected = demand.peeks() ? lastValue : lastValue + progression.increment();
        requests = demand.isOfRoutine() && values.first() == expected ? requests + 1 : 0;
        lastValue = progression.last(values);
    }

    synchronized boolean isLong() {
        return requests >= REQUESTS_MIN;
    }
}
