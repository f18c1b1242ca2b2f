package io.quorate.raftstore.placement.report;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a store tells the coordinator.
///
/// @param followed the groups of which it holds a replica that does not lead
/// @param peers the members of all its groups, as its replicas know them
/// @param sizes null before cluster version 4
public record StoreReport(
        NodeId node,
        List<GroupReport> led,
        List<GroupId> followed,
        List<Pin> pins,
        List<NodeId> peers,
        @Nullable Sizes sizes) {
    /// @param diskBytes the capacity of its disk; 0 if unknown
    /// @param ledBytes the size of one replica of each group in `led`, in that order
    public record Sizes(long diskBytes, List<Long> ledBytes) {}

    /// Somebody asked for `target` to lead the group, so balancing leaves its leader alone.
    public record Pin(GroupId group, NodeId target, long ageMillis) {}
}
