package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;

/// A node during one run of the [Scheduler]: what it will hold once the moves under way and planned are done. The
/// oracle's group is not counted.
final class StoreTally {
    final NodeId id;
    final String zone;
    final boolean isLive;
    final boolean isDead;
    final boolean isDraining;
    final boolean isUsable;
    final boolean hasSpareRoom;

    int replicas;
    int leaders;
    long load;

    /// Learners that are being filled on this node.
    int incoming;

    /// Learners that this node fills as a leader.
    int outgoing;

    /// Leaders that it gives up in this round.
    int transfers;

    StoreTally(Roster.Sight sight) {
        id = sight.record().id();
        zone = sight.record().zone();
        isLive = sight.isLive();
        isDead = sight.liveness() == Liveness.DEAD;
        isDraining = sight.record().state() == NodeRecord.State.DECOMMISSIONING;
        isUsable = sight.isUsable();
        hasSpareRoom = sight.stats().hasSpareRoom();
    }

    /// Whether its replicas have to be replaced.
    boolean isLeaving() {
        return isDead || isDraining;
    }
}
