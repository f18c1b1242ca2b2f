package io.quorate.tso.internal;

import io.quorate.common.env.NodeId;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells which nodes may use a schema version, on the node that leads the oracle.
public interface LeaseHolders {
    /// Returns one that never knows for metadata that is not kept by a replicated oracle.
    static LeaseHolders of(ClusterMeta meta) {
        return meta instanceof LeaseHolders holders ? holders : () -> null;
    }

    /// Returns the members of the cluster, and the former members that still have a schema lease.
    /// Any other node that gets a lease reads its first catalog after this call. Returns null
    /// unless this node surely leads the oracle.
    @Nullable List<NodeId> possibleLeaseHolders();
}
