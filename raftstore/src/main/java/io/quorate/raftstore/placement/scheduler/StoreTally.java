package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.Usage;
import org.jspecify.annotations.Nullable;

/// A node during one run of the [Scheduler]: what it will hold once the moves under way and planned are done. The
/// oracle's group is not counted.
final class StoreTally {
    final NodeId id;
    final String zone;
    final boolean isLive;
    final boolean isDead;
    final boolean isDraining;
    final boolean isUsable;
    final boolean mayLead;

    /// Whether it is down or stopping, and is expected back.
    final boolean isAway;

    final boolean hasSpareRoom;

    final boolean isSteady;
    final @Nullable Usage usage;

    boolean isHome;

    /// Whether its leaders move to the home.
    boolean isGathered;

    /// How much weight it may hold beyond its share.
    long extraWeight;

    /// The median capacity of the disks, divided by that of its own.
    double byteScale = 1;

    /// [Usage#recent] if it is short of capacity, else [Usage#sustained]: a lull gets it no leaders.
    double use;

    /// What it uses for one operation a second, as reported.
    double usePerLoad;

    /// The sum of its replicas' [weights][PlannedGroup#weightOn].
    long weight;

    int leaders;
    long load;

    /// The [cost][PlannedGroup#fillCost] of the learners that are being filled on this node.
    int incoming;

    /// That of the learners that this node fills as a leader.
    int outgoing;

    /// Leaders that it gives up in this round.
    int transfers;

    /// Those of them that have load.
    int loadedTransfers;

    StoreTally(ClusterState state, NodeId node) {
        Roster roster = state.roster();
        Roster.Sight sight = roster.sightOf(node);
        id = sight.record().id();
        zone = sight.record().zone();
        isLive = sight.isLive();
        isDead = sight.liveness() == Liveness.DEAD;
        isDraining = sight.record().state() == NodeRecord.State.DECOMMISSIONING;
        isUsable = sight.isUsable();
        isAway =
                !isDead
                        && (!isLive
                                || (sight.stats().isStopping() && !state.overdue().contains(node)));
        mayLead = roster.mayLead(sight);
        hasSpareRoom = sight.stats().hasSpareRoom();
        isSteady = sight.isSteady();
        usage = sight.stats().usage();
        use = usage == null ? 0 : usage.isShort() ? usage.recent() : usage.sustained();
    }

    boolean isShort() {
        return usage != null && usage.isShort();
    }

    /// Whether nothing that it leads has had load for a while.
    boolean isIdle() {
        return usage != null && usage.meanLoad() == 0;
    }

    /// Whether its replicas have to be replaced.
    boolean isLeaving() {
        return isDead || isDraining;
    }
}
