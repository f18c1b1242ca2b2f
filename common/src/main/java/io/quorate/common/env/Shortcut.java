package io.quorate.common.env;

/// Optional paths that skip a timestamp, lock or round trip; `docs/internals/transactions.md` says why each is safe.
/// No answer depends on whether one is taken, so simulations decline them at random.
public enum Shortcut {
    /// A READ COMMITTED query of one key reads its newest version.
    POINT_READ,
    /// A READ COMMITTED change of one key locks and reads it in one request.
    LOCK_NEWEST,
    /// An index entry takes its conflict bound from the lock of its row.
    ENTRY_WITH_ROW,
    /// A statement outside a block first runs without locks.
    OPTIMISTIC_FIRST,
    ONE_PHASE_COMMIT,
    /// A region's leader reads under its lease.
    LEASE_READ,
    /// A region's leader draws the timestamp that a commit has to follow.
    REGION_DRAWS,
    /// A statement runs on the node that leads its keys.
    FORWARD,
    /// A forwarded statement that is a whole transaction commits there.
    FORWARD_COMMIT,
    /// The statements of a pipeline run before their messages are taken.
    RUN_AHEAD,

    /// The gateway indexes or rewrites a small table by itself, without tasks.
    LOCAL_BUILD,
    /// A READ COMMITTED statement reads at the last timestamp that its node has seen.
    RECENT_SNAPSHOT,
    /// A READ COMMITTED transaction that begins with the lock of one row takes a spare timestamp as its start.
    SPARE_START,
    /// The second phase of an async commit is a notice.
    COMMIT_NOTICE,
    /// A commit does not read the version that it replaces if the key is new. Where this is declined,
    /// the commit checks that the key has no value.
    KNOWN_PREDECESSOR,
    /// A value of a few kilobytes stays in its row. Where this is declined, one of a few bytes gets
    /// keys of its own.
    INLINE_VALUES,
    /// A row lock is granted on a version whose commit is in the log, but not yet applied.
    PENDING_VERSION,
    /// A leader that gets all prewrites of an async commit in one call decides it without a notice.
    WHOLE_COMMIT,
    /// The locks of an appended whole commit count as pending versions, and the next one queues behind
    /// them.
    QUEUED_PREWRITE,
    /// A small pushed-down scan goes to the leader. Where this is declined, it takes the path of a
    /// large one, to its region's scan replica.
    LEADER_SCAN
}
