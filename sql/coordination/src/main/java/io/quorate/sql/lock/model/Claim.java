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
        /// A request for [TableLockMode#ALTER] that also waits for [TableLockMode#TIMED_SHARE].
        /// While such a lock is held, only further readers queue behind the request.
        AWAITING_READERS,
        /// As [#AWAITING_READERS], but writers queue behind the request too. Its session holds a
        /// lock that they may need next.
        AWAITING_ALL,
        /// As [#WAITING], for an ALTER that may wait for the readers later. The grant names the
        /// sessions of those readers, and the host does not record them as passed.
        DEFERRING;

        /// Whether a request in this state waits for [TableLockMode#TIMED_SHARE] up to a bound.
        public boolean awaitsReaders() {
            return this == AWAITING_READERS || this == AWAITING_ALL;
        }
    }

    /// Returns the conflicting modes for which this request does not wait.
    public int passedModes() {
        if (mode != TableLockMode.ALTER) {
            return 0;
        }
        return switch (state) {
            case WAITING, DEFERRING -> TableLockMode.TIMED_SHARE.bit();
            case OVERTAKING -> TableLockMode.TIMED_SHARE.bit() | TableLockMode.YIELDING_SHARE.bit();
            case HELD, TRYING, OBSERVING, AWAITING_READERS, AWAITING_ALL -> 0;
        };
    }
}
