package io.quorate.tso.nodes;

import io.quorate.common.codec.Tag;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;

/// A change of the cluster map. Each may be applied twice.
public sealed interface NodeChange {
    /// Gives a new node its id.
    @Tag(1)
    record Join(String address, String zone, VersionRange versions) implements NodeChange {}

    /// A node has started, with this address, zone and release.
    ///
    /// @param seed the map that the cluster begins with, if it has none yet
    @Tag(2)
    record Register(NodeRecord node, ClusterMap seed) implements NodeChange {}

    /// @param activeMin how many active nodes must remain
    @Tag(3)
    record Decommission(NodeId node, int activeMin) implements NodeChange {}

    /// Cancels a decommission that has not finished.
    @Tag(4)
    record Recommission(NodeId node) implements NodeChange {}

    /// A decommissioning node holds nothing any more.
    @Tag(5)
    record Remove(NodeId node) implements NodeChange {}
}
