package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a replica on this store is, and on a leader how far the other voters are.
///
/// @param isBehind whether it waits for a snapshot, knows no leader or has a backlog to apply
/// @param keys null for a group that holds none
/// @param upToDate the voters that answer and have nearly all of the log; empty unless this replica leads
public record ReplicaProgress(
        boolean isBehind,
        boolean isLeading,
        @Nullable KeySpan keys,
        List<NodeId> voters,
        List<NodeId> upToDate) {
    /// In entries. A healthy follower under heavy load stays well within it.
    public static final long LAG_MAX = 1024;
}
