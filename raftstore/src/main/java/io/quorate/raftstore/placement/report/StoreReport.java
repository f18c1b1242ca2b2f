package io.quorate.raftstore.placement.report;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import java.util.List;

/// What a store tells the coordinator.
///
/// @param followed the groups of which it holds a replica that does not lead
/// @param peers the members of all its groups, as its replicas know them
public record StoreReport(
        NodeId node,
        List<GroupReport> led,
        List<GroupId> followed,
        List<Pin> pins,
        List<NodeId> peers,
        Sizes sizes) {
    /// @param diskBytes the capacity of its disk; 0 if unknown
    /// @param led one for each group that it leads, in the same order
    public record Sizes(long diskBytes, List<Measure> led) {}

    /// @param bytes the size of one replica
    /// @param meanLoad as [GroupReport#load], over about 30 rounds
    /// @param sampledKeys of recent requests, oldest first
    public record Measure(long bytes, long meanLoad, List<ByteSlice> sampledKeys) {}

    /// Somebody asked for `target` to lead the group, so balancing leaves its leader alone.
    public record Pin(GroupId group, NodeId target, long ageMillis) {}
}
