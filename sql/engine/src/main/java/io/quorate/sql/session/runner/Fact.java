package io.quorate.sql.session.runner;

/// All that a [Route] depends on, apart from the plan.
public enum Fact {
    // How the statement is run. Its caller notes these.

    /// It is its whole transaction.
    STANDS_ALONE,
    /// Other statements may run before its last row is fetched.
    FETCHED_IN_PARTS,
    /// EXPLAIN ANALYZE measures its operators.
    MEASURED,
    /// Its caller executes it row by row, as COPY and subscriptions do.
    EXECUTED_BY_CALLER,
    /// This node has drawn a timestamp since the client sent it, and the transaction has locked nothing since then.
    HAS_FRESH_TIMESTAMP,

    // The state of the session. The Router reads these.

    IN_BLOCK,
    /// The session's transaction has begun.
    IN_TRANSACTION,
    READ_ONLY,
    /// The snapshot is that of the transaction, or of the statement that has called a STABLE function.
    KEEPS_SNAPSHOT,
    MAY_READ_STALE,
    MAY_READ_NEWEST,
    /// The session's lock mode leaves all row locks to the commit.
    OPTIMISTIC_MODE,
    CHANGES_SCHEMA,
    WRITES_TEMPORARY_TABLE,

    // Where its keys are. The Forwarder notes one of the first three, unless forwarding is off.

    LED_HERE,
    LED_BY_OTHER_NODE,
    LED_BY_OTHER_RELEASE,
    NO_SINGLE_LEADER,
    /// The session has state that a delegate would lack.
    BOUND_TO_SESSION,
    /// Notifications commit with the statement, or it must commit within the lease of advisory locks.
    COMMIT_BOUND_TO_SESSION,
    /// The client has already sent further statements.
    PIPELINED,
    /// It needs a timestamp, and the leader of its keys also leads the oracle.
    NEEDS_TIMESTAMP_FROM_LEADER,

    // What earlier runs of the plan have shown.

    /// A run without locks has lost a row to another transaction.
    CONTENDED,
    ROUTINES_RUN_STATEMENTS,
    ROUTINES_WRITE,
    /// A run that was to commit by itself had to restart, because a function wrote.
    NEEDS_SESSION_TRANSACTION,

    // What has been tried in vain for this statement.

    FORWARDING_FAILED,
    STALE_READ_FAILED,
    NEWEST_READ_FAILED,
    LOCKING_AS_FETCHED_FAILED
}
