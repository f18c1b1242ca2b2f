package io.quorate.raftstore.api;

import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A node as another one sees it. The figures are from its last answer, and 0 before the first.
///
/// @param replicas the groups of which it holds a replica, the oracle's included
/// @param leaders the groups that it leads
/// @param load reads and log entries per second in the regions that it leads
public record NodeStatus(
        NodeRecord node,
        Liveness liveness,
        int replicas,
        int leaders,
        long load,
        boolean votesInOracle) {
    /// Returns the liveness of each of these nodes.
    public static Map<NodeId, Liveness> livenessOf(List<NodeStatus> nodes) {
        return nodes.stream()
                .collect(Collectors.toMap(each -> each.node().id(), NodeStatus::liveness));
    }

    public enum Liveness {
        LIVE,
        /// Missed its last few heartbeats.
        UNREACHABLE,
        /// Unreachable for so long that its replicas are replaced.
        DEAD
    }
}
