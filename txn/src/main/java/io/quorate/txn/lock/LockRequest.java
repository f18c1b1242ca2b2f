package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// How keys are to be locked.
///
/// @param forUpdate the snapshot at which the statement saw the keys
/// @param upgraded the weaker lock that the transaction has on every key; null where it has none
/// @param inOrder whether a key is waited for with all earlier ones held, and no later one. Otherwise WAIT
///     applies only to a commit that is under way, and any other lock ends the request with LOCK_NOT_AVAILABLE
/// @param limits for all waiting for others' locks together
/// @param duplicate the error for a key that exists; null where keys may exist
/// @param stopSharing stops the nodes from granting KEY SHARE on keys of reference tables, and gives what they have granted
/// @param dependencies gets the pending versions on which keys are locked
public record LockRequest(
        Timestamp start,
        Timestamp forUpdate,
        RowLock mode,
        @Nullable HeldLock upgraded,
        OnNewer onNewer,
        WaitPolicy waitPolicy,
        boolean inOrder,
        LockWait.Limits limits,
        TransactionAge age,
        @Nullable Function<ByteSlice, QuorateException> duplicate,
        Function<List<ByteSlice>, Shares> stopSharing,
        Dependencies dependencies) {
    /// Whether this many keys may be locked on pending versions. Only a request that would wait for
    /// the row, and then go on with its newer version, gains by that.
    boolean acceptsPending(int keyCount) {
        return waitPolicy == WaitPolicy.WAIT
                && onNewer != OnNewer.FAIL
                && !mode.isShared()
                && !refusesRows()
                && dependencies.accepts(keyCount);
    }

    /// Whether the region refuses keys that have a row.
    boolean refusesRows() {
        return duplicate != null || onNewer == OnNewer.PROBE;
    }

    /// What becomes of a key with a version after `forUpdate`.
    public enum OnNewer {
        /// The transaction fails.
        FAIL,
        /// It is locked for the statement's next run, unless its row is gone. PostgreSQL keeps such a lock too.
        /// A transaction without locks gives up at the first row that is gone.
        LOCK_ROWS,
        /// The same, but it never gives up, so that each run makes progress.
        LOCK_EVERY_ROW,
        /// It is locked for the next run even without a row, which holds up inserts of that key.
        LOCK_ALL,
        /// It is skipped, as its writer held it during the statement. For SKIP LOCKED in a statement that has already run again,
        /// since busy queue workers would otherwise restart each other without end.
        SKIP,
        /// The statement takes the newest version, whichever it is. A key without a row is never locked.
        READ,
        /// Nothing is locked. The request waits for the writers of rows that exist, and reports a row that is gone.
        PROBE
    }
}
