package io.quorate.tso.api;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.NodeHealth;
import java.util.List;
import java.util.Set;

/// The membership of the cluster, as an operator sees and changes it. Calls that ask the oracle block, and throw
/// CANNOT_CONNECT_NOW when it has no leader for too long. A refused change throws and changes nothing.
public interface ClusterNodes {
    /// The newest map that this node has heard of. Its version gates new messages and formats.
    ClusterMap map();

    /// The map as of this call. Asks the oracle.
    ClusterMap currentMap();

    /// Every node of [#map], with what this node knows of it. A node that is no member is not live.
    List<NodeStatus> status();

    /// As [#status], but asks the members that are up whether they serve and have caught up. Needs no majority.
    List<NodeHealth> health();

    /// The members' disks, pauses and links, as of the last heartbeats. Never blocks.
    ClusterHealth clusterHealth();

    /// As [#clusterHealth], but has the members test their links first. Waits three seconds at most.
    ClusterHealth probeHealth();

    /// Begins to move everything off a node, which is removed once it holds nothing.
    ///
    /// @param replicasMax the most replicas that any data is to have; that many live nodes must remain
    void decommission(NodeId node, int replicasMax);

    /// Cancels a decommission that has not finished.
    void recommission(NodeId node);

    /// Returns the nodes among these that answer and hold the cluster version back. Needs no majority.
    Set<NodeId> holdersAmong(List<NodeId> nodes);

    /// Raises the cluster version to the newest of this release. Throws unless all members are up and support that.
    ///
    /// @return false if the cluster had that version already
    boolean confirmUpgrade();
}
