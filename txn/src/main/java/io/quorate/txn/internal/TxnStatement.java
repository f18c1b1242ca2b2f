package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The handle of one statement in a transaction. It owns the statement's snapshot, its place among the transaction's writes, the locks
/// that it has yet to take and its prefetched rows. A statement that runs again gets a new handle, and so does one inside a routine.
///
/// A handle stays usable after the next statement has begun: cursors, suspended portals and open large objects go on reading through it.
///
/// These methods are for the code that starts a statement. Its operators need only [StatementAccess].
public interface TxnStatement extends StatementAccess {
    /// Lets a READ COMMITTED statement that has begun take the last timestamp that this node has seen as its snapshot, which spares
    /// a call to the oracle.
    ///
    /// @param isFresh whether that timestamp was drawn after the client sent the statement. Otherwise the statement must lock all that
    ///     it reads, which finds the commits that the snapshot lacks. A later run, and a function that runs statements, then draw one
    void acceptRecentSnapshot(boolean isFresh);

    /// For a READ COMMITTED statement that reads one key and nothing else: fetches its newest committed value, which takes no
    /// timestamp, for the [#get] that follows. False, and nothing has happened, where a snapshot is needed.
    ///
    /// @param lock null, or a mode that keeps the value from changing. The same request then locks the row, if there is one
    boolean chooseNewest(ByteSlice key, @Nullable RowLock lock);

    /// Tells how to check the plan of the statement that has begun. Inside [#runRestartable] or a [#view], each further
    /// snapshot of the statement must pass the check, which reads at that snapshot.
    void setPlanCheck(BooleanSupplier isValid);

    /// Runs a statement that the caller restarts on NEWER_ROW. A lock on a newer row does not throw inside: the statement
    /// goes on at its snapshot and takes its other locks, so that the next run meets no conflict. NEWER_ROW comes at the
    /// end, also in place of an error that outdated rows may have caused. Nothing of a run may be shown before it returns.
    ///
    /// The locks of a discarded run stay only as far as the next run requests them again before it has to wait.
    ///
    /// @param attempt how often the statement has been restarted
    void runRestartable(int attempt, Runnable statement);

    /// Throws the error of the first key that the running statement has inserted and that its snapshot shows. Takes no lock.
    void checkInserts();

    /// Captures what reads see now, for a cursor that is read while later statements run.
    Transaction.View view();
}
