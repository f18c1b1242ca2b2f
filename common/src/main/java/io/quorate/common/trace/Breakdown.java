package io.quorate.common.trace;

/// What some work cost. The times are those of the [phases][Phase] on its critical path, and do not overlap.
///
/// @param diskNode the node whose log it waited for longest; 0 if none
/// @param restartReason of the last restart; empty if there was none
public record Breakdown(
        long planNanos,
        long timestampNanos,
        long lockNanos,
        long readNanos,
        long commitNanos,
        long replicationNanos,
        long diskNanos,
        int diskNode,
        long keysRead,
        long roundTrips,
        long restarts,
        String restartReason) {

    public long nanos(Phase phase) {
        return switch (phase) {
            case PLAN -> planNanos;
            case TIMESTAMP -> timestampNanos;
            case LOCK -> lockNanos;
            case READ -> readNanos;
            case COMMIT -> commitNanos;
            case REPLICATION -> replicationNanos;
            case DISK -> diskNanos;
        };
    }

    /// The sum of all phases.
    public long nanos() {
        return planNanos
                + timestampNanos
                + lockNanos
                + readNanos
                + commitNanos
                + replicationNanos
                + diskNanos;
    }

    public Breakdown plus(Breakdown later) {
        return new Breakdown(
                planNanos + later.planNanos,
                timestampNanos + later.timestampNanos,
                lockNanos + later.lockNanos,
                readNanos + later.readNanos,
                commitNanos + later.commitNanos,
                replicationNanos + later.replicationNanos,
                diskNanos + later.diskNanos,
                later.diskNanos > diskNanos ? later.diskNode : diskNode,
                keysRead + later.keysRead,
                roundTrips + later.roundTrips,
                restarts + later.restarts,
                later.restarts > 0 ? later.restartReason : restartReason);
    }
}
