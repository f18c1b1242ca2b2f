package io.quorate.tso.internal;

import io.quorate.common.env.NodeId;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Shows and ends the holds that keep the cluster at its version after an upgrade.
public interface ClusterUpgrade {
    /// Null for metadata that is not kept by a replicated oracle.
    static @Nullable ClusterUpgrade of(ClusterMeta meta) {
        return meta.membership() instanceof ClusterUpgrade upgrade ? upgrade : null;
    }

    /// Those of the nodes that answer and hold the version back. Needs no majority.
    Set<NodeId> holdersAmong(List<NodeId> nodes);

    /// Raises the cluster version to the newest of this release. Throws unless all members are up and support that.
    ///
    /// @return false if the cluster had that version already
    boolean confirmUpgrade();
}
