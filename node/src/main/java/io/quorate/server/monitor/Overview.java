package io.quorate.server.monitor;

import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster as one node sees it.
///
/// @param node the one that was asked
/// @param load a point per second, oldest first, summed over the nodes that answered
/// @param recoveryPoint null if the node has no backup schedule
public record Overview(
        int node,
        Health health,
        List<Node> nodes,
        List<Link> links,
        List<Point> load,
        @Nullable RecoveryPoint recoveryPoint) {

    /// A member of the cluster. The figures are null if it does not answer.
    ///
    /// @param state its membership, such as `active` or `decommissioning`
    /// @param liveness as in SHOW NODES
    /// @param requests region requests per second
    /// @param statements per second
    /// @param cpuPercent as in SHOW NODES, like the figures after it
    public record Node(
            int id,
            String address,
            String zone,
            String state,
            String liveness,
            @Nullable Integer replicas,
            @Nullable Integer leaders,
            @Nullable Long requests,
            @Nullable Long connections,
            @Nullable Long statements,
            @Nullable Integer cpuPercent,
            @Nullable Integer diskPercent,
            @Nullable Integer underReplicated,
            @Nullable Integer unavailable,
            @Nullable Long clockOffsetMillis,
            NodeHealth.@Nullable Host host,
            ClusterHealth.@Nullable Vitals vitals,
            List<ClusterHealth.Fault> faults,
            @Nullable String avoidedFor,
            List<String> problems) {}

    /// One direction between two members, as in `quorate_internal.links`.
    public record Link(int from, int to, boolean reachable, @Nullable Long roundTripMicros) {}

    /// The statements that finished in one second. Latencies are in seconds, and null if there were none.
    ///
    /// @param time in seconds since 1970
    public record Point(
            long time, long statements, long errors, @Nullable Double p50, @Nullable Double p99) {}
}
