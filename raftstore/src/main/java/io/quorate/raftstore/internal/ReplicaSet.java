package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;
import java.util.List;

/// The groups of one leader that have the same voters, and the same ones among those up to date.
///
/// @param upToDate the voters that answer the leader and have nearly all of its log
/// @param groups how many groups there are of this kind
public record ReplicaSet(List<NodeId> voters, List<NodeId> upToDate, int groups) {}
