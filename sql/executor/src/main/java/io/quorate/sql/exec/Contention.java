package io.quorate.sql.exec;

import java.util.concurrent.atomic.AtomicInteger;

/// Whether a statement that changes one row has lately lost it to another transaction. On a hot row nearly every
/// optimistic try fails, so the next runs of that plan, in any session, lock the row and wait their turn.
public final class Contention {
    /// So many runs lock after a conflict; then one tries without again.
    private static final int LOCKING_RUNS = 128;

    private final AtomicInteger runsLeft = new AtomicInteger();
    private volatile boolean needsSessionTransaction;

    public void noteConflict() {
        runsLeft.set(LOCKING_RUNS);
    }

    /// Notes that a locking run has followed a pending commit, so that a try without locks would fail.
    public void noteStillContended() {
        if (isContended()) {
            noteConflict();
        }
    }

    public boolean isContended() {
        return runsLeft.get() > 0;
    }

    public void noteLockingRun() {
        if (isContended()) {
            runsLeft.decrementAndGet();
        }
    }

    /// Whether a function that the statement calls has written, so that it cannot commit by itself.
    public boolean needsSessionTransaction() {
        return needsSessionTransaction;
    }

    public void noteNeedsSessionTransaction() {
        needsSessionTransaction = true;
    }
}
