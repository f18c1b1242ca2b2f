package io.quorate.txn.internal;

import io.quorate.txn.api.Transaction;

/// A transaction that can run a statement whose rows come from the client, as those of COPY do. Such a statement cannot run
/// again, and at READ COMMITTED it need not: its rows depend on no snapshot.
public interface BlindInserts {
    /// Runs a constraint check that only reads and locks.
    static void check(Transaction transaction, Runnable check) {
        if (transaction instanceof BlindInserts inserts) {
            inserts.runCheck(check);
        } else {
            check.run();
        }
    }

    /// Declares that the running statement only inserts such rows. At READ COMMITTED their keys then conflict with rows that
    /// exist, but not with rows that were deleted since its snapshot. Statements inside it are not affected.
    void beginBlindInserts();

    /// Runs a check. If it meets a newer row in such a statement, it runs again on later snapshots.
    void runCheck(Runnable check);
}
