package io.quorate.raftstore.raft.progress;

/// What flow control lets the leader send to a member now. Heartbeats are always allowed.
public enum Allowance {
    NOTHING,
    /// An append without entries, whose reply shows what has arrived.
    EMPTY_APPEND,
    ENTRIES
}
