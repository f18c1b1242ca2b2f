package io.quorate.sql.session.runner;

import java.util.Set;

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

    // Where its keys are. ForwardingFacts notes one of the first four, unless forwarding is off.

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
    /// The other node that leads its keys also leads nearly all of its pipeline, or a long first part.
    PIPELINE_HAS_ONE_LEADER,
    /// It needs a timestamp, and the leader of its keys also leads the oracle.
    NEEDS_TIMESTAMP_FROM_LEADER,
    /// It or its routines lock further partitions as they route rows.
    LOCKS_ON_DEMAND,

    // Whether it can be a routine run. ForwardingFacts notes these too.

    /// The session and the statement allow a request whose tables are not known beforehand.
    ALLOWS_ROUTINE_RUN,
    /// Sending all of the transaction's writes and locks costs more than sending the latest.
    LARGE_TRANSACTION,
    /// The session's transaction is open or read-only, or the session gets its own notifications.
    ROUTINES_NEED_ROOT,
    /// A delegate has lately refused it, or it has been sent often enough.
    CAME_BACK_LATELY,
    /// It has begun on the gateway, under a watch.
    IS_WATCHED,
    /// Its routines have begun on the gateway. One other node leads their keys, and a move pays.
    ROUTINES_LED_ELSEWHERE,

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
    LOCKING_AS_FETCHED_FAILED;

    public void addIf(boolean holds, Set<Fact> facts) {
        if (holds) {
            facts.add(this);
        }
    }
}
