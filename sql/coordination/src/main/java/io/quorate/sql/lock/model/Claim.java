package io.quorate.sql.lock.model;

import io.quorate.common.codec.Fixed;

/// One session's hold on a lock, or its request for it, as its node reports it.
///
/// @param id unique within the node's lease
/// @param session its process id, or [#RESERVED]
public record Claim(long id, @Fixed int session, TableLockMode mode, State state) {
    /// The session of a *reservation*: a lock that the node holds for its sessions, and gives up
    /// when another request waits for it.
    public static final int RESERVED = -1;

    /// The ordinals are sent between nodes.
    public enum State {
        HELD,
        /// Waits for conflicting holders, and behind conflicting requests.
        WAITING,
        /// Waits for conflicting holders only: its place in the queue closed a cycle.
        OVERTAKING,
        /// To be refused instead of waiting for anybody.
        TRYING,
        /// Waits until the present conflicting holders are gone, blocks nobody and never holds the lock.
        OBSERVING,
        // Sent only before ClusterFeature.READER_LOCKS. This host treats all three as WAITING.
        AWAITING_READERS,
        AWAITING_ALL,
        DEFERRING
    }
}
