package io.quorate.region.replica.state;

import java.util.function.UnaryOperator;

/// The lifecycle of a replica's data in the engine. It changes only under a lock of [MergedReplicas], and any thread may read it.
///
/// ```
/// INSTALLING ◄──► ACTIVE ──► STOPPED
///                    │          │
///                    └──────────┴──► MERGED_AWAY
/// ```
///
/// Reads take no lock, so this can happen:
///
/// 1. A read is admitted while the replica is active.
/// 2. Another thread begins to install a snapshot, and clears the region's keys.
/// 3. The read takes its engine snapshot, in which rows are missing.
/// 4. The installation ends, and the replica is active again.
///
/// A look at the phase before and after the read would miss that. So a read takes a [#stamp] before step 1, and answers only if
/// that [is still valid][#isValid] at its end.
public final class MachineLifecycle {
    private static final long NEVER_VALID = -1;

    private enum Phase {
        /// Entries are applied, and the data may be read.
        ACTIVE,

        /// A snapshot replaces the data, which is incomplete meanwhile.
        INSTALLING,

        /// Nothing is applied, installed or read any more, because the replica is destroyed or lacks the source of a merge.
        STOPPED,

        /// As `STOPPED`, but the keys belong to another replica now, and must not be deleted with this one.
        MERGED_AWAY
    }

    /// @param changes counts the events that invalidate running reads
    private record State(Phase phase, long changes) {}

    private volatile State state = new State(Phase.ACTIVE, 0);

    /// Marks the beginning of a read.
    public long stamp() {
        State now = state;
        return now.phase() == Phase.ACTIVE ? now.changes() : NEVER_VALID;
    }

    /// Whether the replica has been active, and has taken over no neighbour, ever since the stamp was taken.
    public boolean isValid(long stamp) {
        return stamp != NEVER_VALID && stamp == stamp();
    }

    /// Whether the replica has ended in either way.
    public boolean isStopped() {
        Phase phase = state.phase();
        return phase == Phase.STOPPED || phase == Phase.MERGED_AWAY;
    }

    public boolean isMergedAway() {
        return state.phase() == Phase.MERGED_AWAY;
    }

    public void beginInstall() {
        change(phase -> phase == Phase.ACTIVE ? Phase.INSTALLING : phase);
    }

    public void endInstall() {
        change(phase -> phase == Phase.INSTALLING ? Phase.ACTIVE : phase);
    }

    /// Invalidates running reads after a merge. Their engine snapshots may have the neighbour's keys only in part.
    public void widened() {
        change(phase -> phase);
    }

    public void stop() {
        change(phase -> phase == Phase.MERGED_AWAY ? phase : Phase.STOPPED);
    }

    /// The caller holds the exclusive lock.
    public void mergedAway() {
        change(_ -> Phase.MERGED_AWAY);
    }

    private synchronized void change(UnaryOperator<Phase> next) {
        State now = state;
        state = new State(next.apply(now.phase()), now.changes() + 1);
    }
}
