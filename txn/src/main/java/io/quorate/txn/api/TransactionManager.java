package io.quorate.txn.api;

import io.quorate.tso.api.Timestamp;

/// Begins transactions on this node.
public interface TransactionManager {
    /// Whatever it waits for, a [cancel][io.quorate.common.env.Cancellation] of its caller's work ends that with
    /// QUERY_CANCELED. Only a commit that may have happened goes on until it knows.
    Transaction begin(TransactionOptions options);

    /// A transaction that only reads, and sees what another one sees that runs here or on another node and
    /// has written nothing.
    ///
    /// @param snapshot the other's [Transaction#readTimestamp]: as long as that one runs, what there was
    ///     is kept
    Transaction readAt(Timestamp snapshot);

    /// What became of a transaction whose commit had an unknown outcome, by the token in the error's
    /// detail. Decides it if it is still open and its time ran out.
    Outcome outcome(String token);

    enum Outcome {
        COMMITTED,
        ABORTED,
        IN_PROGRESS
    }
}
