package io.quorate.raftstore.wire;

import io.quorate.common.codec.Tag;

/// What the receiver of a snapshot answers.
public sealed interface SnapshotReply {
    /// Everything before `offset` is durable here: go on from there.
    @Tag(1)
    record Continue(long offset) implements SnapshotReply {}

    /// All of it is here and in the hands of the replica.
    @Tag(2)
    record Received() implements SnapshotReply {}

    /// Not now. The sender gives up; the leader tries again if there is still need.
    @Tag(3)
    record Refused(String why) implements SnapshotReply {}

    /// Other snapshots come first: offer again soon. Only in reply to a [TransferStep].
    @Tag(4)
    record Busy() implements SnapshotReply {}
}
