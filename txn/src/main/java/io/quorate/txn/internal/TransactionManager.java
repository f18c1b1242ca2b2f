package io.quorate.txn.internal;

import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitGraph;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Begins transactions on this node.
public interface TransactionManager {
    /// Begins a transaction. A [cancel][io.quorate.common.env.Cancellation] of the caller's work
    /// ends its waits with QUERY_CANCELED. Only a commit that may have happened waits for its outcome.
    Transaction begin(TransactionOptions options);

    /// As [#begin], but all statements read at `snapshot`, and a later version conflicts with a write.
    ///
    /// @param options not READ COMMITTED
    /// @param snapshot even, and not after the oracle's time
    Transaction beginAt(TransactionOptions options, Timestamp snapshot);

    /// Begins a read-only transaction that does not hold garbage collection back.
    ///
    /// @param snapshot the [StatementAccess#readTimestamp] of a running transaction on any node
    Transaction readAt(Timestamp snapshot);

    /// Begins a read-only transaction on a recent snapshot, which this node's replicas serve alone.
    /// Returns null if no such snapshot has all commits that are older than `lagNanosMax`.
    @Nullable Stale beginStale(long lagNanosMax);

    /// The lag that [#beginStale] would have now; [Long#MAX_VALUE] if there is no such snapshot.
    long staleLagNanos();

    /// Runs parts of transactions on other nodes.
    LeafTransactions leaves();

    /// Sets the source of the [AgeLimit], also for running transactions. It must not block.
    void setAgeLimit(LongSupplier seconds);

    /// Begins to keep copies of reference tables, and to revoke those of other nodes before a write.
    ///
    /// @return frees the copies, when the node stops
    Runnable copyReferenceTables(ReferenceTables.Source catalog, ReferenceLocks locks);

    /// The rules that a test has switched off, some of which the callers of transactions keep.
    TxnFaults faults();

    /// For bulk loads.
    PageLoader loader();

    /// Reads one page of committed versions. Throws SNAPSHOT_TOO_OLD if garbage collection has passed
    /// the query's `since`.
    ///
    /// @param query its `until` is even, and not after the oracle's time
    VersionQuery.Result export(VersionQuery query);

    /// As [#export], for a backup. A replica reads and compresses pages until they fill `roomBytes`, and
    /// paces that as maintenance. It is a follower if possible.
    ExportedPages exportPages(VersionQuery query, int roomBytes);

    /// The deadlock detector, for waits that are not for row locks.
    WaitGraph waitGraph();

    /// Finds the outcome of a commit by the token in the detail of its error. Rolls the transaction
    /// back if it is undecided and its locks have expired.
    ///
    /// @param isRunning tests a start timestamp. A client may have made the token up, so a
    ///     transaction that still runs is left alone
    Outcome outcome(String token, Predicate<Timestamp> isRunning);

    /// @param lagNanos the age of its snapshot when it began, at most
    record Stale(Transaction transaction, long lagNanos) {}

    enum Outcome {
        COMMITTED,
        ABORTED,
        IN_PROGRESS
    }
}
