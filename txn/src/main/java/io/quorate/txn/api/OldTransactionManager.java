package io.quorate.txn.api;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.TransactionManager.Outcome;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Begins transactions on this node.
public interface OldTransactionManager {
    /// Whatever it waits for, a [cancel][io.quorate.common.env.Cancellation] of its caller's work ends that with
    /// QUERY_CANCELED. Only a commit that may have happened goes on until it knows.
    OldTransaction begin(TransactionOptions options);

    /// As [#begin], but all statements read at `snapshot`, and a version after it conflicts with a write.
    ///
    /// @param options not READ COMMITTED
    /// @param snapshot even, and not after the oracle's time
    default OldTransaction beginAt(TransactionOptions options, Timestamp snapshot) {
        throw new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED, "this store cannot begin at a given snapshot");
    }

    /// A transaction that only reads, and sees what another one sees that runs here or on another node and
    /// has written nothing.
    ///
    /// @param snapshot the other's [OldTransaction#readTimestamp]: as long as that one runs, what there was
    ///     is kept
    OldTransaction readAt(Timestamp snapshot);

    /// For bulk loads.
    default PageLoader loader() {
        return new TransactionalLoader(this);
    }

    /// One page of committed versions. Throws SNAPSHOT_TOO_OLD if garbage collection has passed the query's `since`.
    ///
    /// @param query its `until` is even, and not after the oracle's time
    default VersionQuery.Result export(VersionQuery query) {
        throw new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED, "this store cannot export versions");
    }

    /// A read-only transaction on a recent snapshot, which this node's replicas serve without other nodes. Null if there
    /// is no snapshot that holds all that was committed more than `lagNanosMax` ago.
    default @Nullable Stale beginStale(long lagNanosMax) {
        return null;
    }

    /// The lag that [#beginStale] would have now; [Long#MAX_VALUE] if there is no such snapshot.
    default long staleLagNanos() {
        return Long.MAX_VALUE;
    }

    /// @param lagNanos the age of its snapshot when it began, at most
    record Stale(OldTransaction transaction, long lagNanos) {}

    /// The deadlock detector, for waits that are not for row locks.
    default WaitGraph waitGraph() {
        return WaitGraph.NONE;
    }

    /// What became of a transaction whose commit had an unknown outcome, by the token in the error's
    /// detail. Decides it if it is still open and its time ran out.
    Outcome outcome(String token);

    /// For a token that a client may have made up: a transaction that still runs is left alone.
    ///
    /// @param isRunning by the start timestamp; asked only while the outcome is open
    default Outcome outcome(String token, Predicate<Timestamp> isRunning) {
        return outcome(token);
    }
}
