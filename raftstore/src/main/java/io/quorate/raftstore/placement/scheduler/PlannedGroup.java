package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.placement.report.GroupReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A group during one run of the [Scheduler].
final class PlannedGroup {
    /// Reads and log entries per second from which a group is hot.
    private static final long HOT_LOAD = 50;

    /// The bytes that weigh as much as an empty replica.
    private static final long UNIT_BYTES = 8 << 20;

    final GroupReport report;
    final StoreTally leader;
    final List<StoreTally> voters;
    final @Nullable StoreTally learner;
    final int wantedVoters;
    final long sizeUnits;

    /// The node that was asked to lead the group.
    @Nullable StoreTally pinned;

    /// The group whose voters this one is to get, for a merge.
    @Nullable PlannedGroup anchor;

    /// Whether the group has or is an anchor. It is not moved for balance then.
    boolean isPaired;

    /// Whether the [Home] is to lead it.
    boolean belongsHome;

    /// Whether the group gets no further operator in this round.
    boolean isBusy;

    PlannedGroup(
            GroupReport report, long bytes, int wantedVoters, Function<NodeId, StoreTally> stores) {
        this.report = report;
        sizeUnits = bytes / UNIT_BYTES;
        this.wantedVoters = wantedVoters;
        Membership members = report.members();
        leader = stores.apply(report.leader());
        voters = new ArrayList<>(members.voters().size());
        members.voters().forEach(voter -> voters.add(stores.apply(voter)));
        learner = members.learners().isEmpty() ? null : stores.apply(members.learners().getFirst());
        isBusy = members.isJoint();
    }

    /// The oracle's group is small and every transaction waits for it, so it is never moved for balance or capacity.
    boolean isOracle() {
        return report.id().equals(GroupId.ORACLE);
    }

    boolean lacksVoters() {
        return voters.size() < wantedVoters;
    }

    boolean isHealthy() {
        for (StoreTally voter : voters) {
            if (!voter.isLive || voter.isLeaving()) {
                return false;
            }
        }
        return true;
    }

    boolean mayBeBalanced() {
        return !isBusy
                && !isPaired
                && (pinned == null || pinned == leader)
                && !isOracle()
                && isHealthy();
    }

    boolean isHot() {
        return report.load() >= HOT_LOAD;
    }

    /// Its estimated part of its leader's use.
    double use() {
        return leader.usePerLoad * (double) report.load();
    }

    /// Whether the leader's own replica may move for balance. A busy leader that was spread stays.
    boolean leaderMayLeave() {
        return pinned == null && !isPaired && !isOracle() && (report.load() == 0 || leader.isHome);
    }

    /// What a replica adds to a node's weight: one for itself, so that small groups are spread by number, and its size
    /// relative to the node's disk.
    long weightOn(StoreTally node) {
        return isOracle() ? 0 : 1 + Math.round(sizeUnits * node.byteScale);
    }

    /// The node's weight, as it counts when this group is balanced.
    long weightOf(StoreTally node) {
        return node.weight - (belongsHome ? (isHot() ? 2 : 1) * node.extraWeight : 0);
    }

    /// The voter that `successor` is to replace. If that is the leader, it hands over first.
    @Nullable StoreTally leaverFor(StoreTally successor) {
        StoreTally follower = weakestFollower(successor);
        if (follower == null || weakness(leader, successor) <= weakness(follower, successor)) {
            return follower;
        }
        // The successor is to lead, but is in the leader's zone.
        boolean isToLead =
                (belongsHome && successor.isHome)
                        || (leader.isShort() && pinned == null && report.load() > 0);
        boolean makesWay = isToLead && !keepsSpread(follower, successor);
        boolean isSurplus = leaderMayLeave() && weightOf(leader) > successor.weight;
        return (makesWay || isSurplus) && keepsSpread(leader, successor) ? leader : follower;
    }

    boolean contains(StoreTally node) {
        return node == learner || voters.contains(node);
    }

    boolean isAnchoredAt(StoreTally node) {
        return anchor != null && anchor.voters.contains(node);
    }

    /// The voters in a zone, apart from `except`.
    int votersIn(String zone, @Nullable StoreTally except) {
        int count = 0;
        for (StoreTally voter : voters) {
            count += voter != except && voter.zone.equals(zone) ? 1 : 0;
        }
        return count;
    }

    /// Whether replacing `voter` by `successor` spreads the group over zones at least as well.
    boolean keepsSpread(StoreTally voter, StoreTally successor) {
        return votersIn(successor.zone, voter) <= votersIn(voter.zone, voter);
    }

    /// Whether most of the other voters are live.
    boolean hasQuorumWithout(StoreTally leaving) {
        long live = voters.stream().filter(voter -> voter != leaving && voter.isLive).count();
        return 2 * live > voters.size() - 1;
    }

    /// The follower that the group misses least, once `successor` votes. The leader is never removed: it hands over
    /// first.
    @Nullable StoreTally weakestFollower(@Nullable StoreTally successor) {
        StoreTally weakest = null;
        for (StoreTally voter : voters) {
            boolean stays =
                    voter == leader
                            || (voter == pinned && !voter.isLeaving())
                            || isAnchoredAt(voter);
            if (!stays
                    && (weakest == null
                            || weakness(voter, successor) > weakness(weakest, successor))) {
                weakest = voter;
            }
        }
        return weakest;
    }

    /// Orders by health, then by voters in the same zone, then by the node's weight.
    private long weakness(StoreTally voter, @Nullable StoreTally successor) {
        int health = (voter.isLeaving() ? 2 : 0) + (voter.isLive ? 0 : 1);
        int crowding =
                votersIn(voter.zone, voter)
                        + (successor != null && successor.zone.equals(voter.zone) ? 1 : 0);
        return ((long) health << 58) + ((long) crowding << 48) + weightOf(voter);
    }
}
