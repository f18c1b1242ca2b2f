package io.quorate.sql.exec;

import java.util.concurrent.atomic.AtomicInteger;

/// Whether a statement that changes one row has lately lost it to another transaction. On a hot row nearly every
/// optimistic try fails, so the next runs of that plan, in any session, lock the row and wait their turn.
public final class Contention {
    /// So many runs lock after a conflict; then one tries without again.
    private static final int LOCKING_RUNS = 128;

    /// One forwarded run, and one on its gateway.
    private static final int FIRST_RUNS = 2;

    private final AtomicInteger runsLeft = new AtomicInteger();
    private volatile boolean needsSessionTransaction;

    /// Makes the first runs lock, for a plan whose triggers may turn out to write. A run without locks would be discarded then,
    /// and perhaps the sequence values that it drew.
    void lockFirstRuns() {
        runsLeft.set(FIRST_RUNS);
    }

    public void noteConflict() {
        runsLeft.set(LOCKING_RUNS);
    }

    /// Whether this run should lock; counts it.
    public boolean claimLockingRun() {
        return runsLeft.get() > 0 && runsLeft.getAndDecrement() > 0;
    }

    /// Whether a function that the statement calls has written, so that it cannot commit by itself.
    public boolean needsSessionTransaction() {
        return needsSessionTransaction;
    }

    public void noteNeedsSessionTransaction() {
        needsSessionTransaction = true;
    }
}
