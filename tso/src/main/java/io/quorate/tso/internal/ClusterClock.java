package io.quorate.tso.internal;

import io.quorate.common.env.NodeId;
import io.quorate.tso.api.ClusterMeta;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How the nodes' clocks and the oracle's time relate to the cluster's wall time, which is the median of those clocks.
public interface ClusterClock {
    /// Null for metadata that is not kept by a replicated oracle.
    static @Nullable ClusterClock of(ClusterMeta meta) {
        return meta instanceof ClusterClock clock ? clock : null;
    }

    /// Of the nodes that were heard recently. Asks no other node.
    Map<NodeId, Offsets> offsets();

    /// Asks the oracle. Null before cluster version 3, which records none.
    @Nullable ClockHistory history();

    /// Milliseconds ahead of the cluster's wall time; negative if behind.
    ///
    /// @param oracleMillis null unless the node leads the oracle
    record Offsets(long clockMillis, @Nullable Long oracleMillis) {}
}
