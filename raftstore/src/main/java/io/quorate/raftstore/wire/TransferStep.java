package io.quorate.raftstore.wire;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;

/// A [SnapshotRequest] of one transfer. A chunk's data is compressed, and its checksum is that of the plain data.
///
/// @param transfer identifies the content, and is not 0. Two snapshots of one entry can differ, since each replica collects
///     its garbage by itself
public record TransferStep(@Fixed long transfer, boolean isUrgent, SnapshotRequest request) {
    public static final Network.Service<TransferStep, SnapshotReply> SERVICE =
            new Network.Service<>(
                    "raft-snapshot-transfer",
                    Codecs.versioned(1, TransferStep.class),
                    Codecs.versioned(1, SnapshotReply.class));
}
