package io.quorate.raftstore.placement.report;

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
        List<NodeId> peers) {

    /// Somebody asked for `target` to lead the group, so balancing leaves its leader alone.
    public record Pin(GroupId group, NodeId target, long ageMillis) {}
}
