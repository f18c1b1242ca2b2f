package io.quorate.raftstore.wire;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;

/// A leader's order to send a snapshot in its name. It repeats the order to a follower for as long as it wants it.
///
/// @param id tells the order from all others
/// @param term the leader's
/// @param indexMin the snapshot holds at least this entry
/// @param isUrgent whether the group lacks a voter that is up to date
public record SnapshotOrder(
        long id,
        GroupId group,
        NodeId leader,
        long term,
        NodeId to,
        long indexMin,
        boolean isUrgent) {
    public static final Network.Service<SnapshotOrder, Reply> SERVICE =
            new Network.Service<>(
                    "raft-snapshot-order",
                    Codecs.versioned(1, SnapshotOrder.class),
                    Codecs.versioned(1, Reply.class));

    public record Reply(Status status) {}

    public enum Status {
        SENDING,
        RECEIVED,
        /// The receiver does not take it, from any sender.
        REFUSED,
        /// This sender is busy or behind, or cannot reach the receiver.
        FAILED
    }
}
