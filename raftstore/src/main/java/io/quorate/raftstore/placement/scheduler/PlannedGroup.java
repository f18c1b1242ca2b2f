package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.ZonePaths;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.StoreReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A group during one run of the [Scheduler]. The lead of a [Slice] has the load and the weight of all its regions.
final class PlannedGroup {
    /// Reads and log entries per second from which a group is hot.
    private static final long HOT_LOAD = 50;

    /// The [#fillCost] of a group, unless it is known to be small.
    static final int FILL_COST_MAX = 4;

    /// The bytes that weigh as much as an empty replica.
    private static final long UNIT_BYTES = 8 << 20;

    final GroupReport report;
    final StoreTally leader;
    final List<StoreTally> voters;
    final @Nullable StoreTally learner;
    final long bytes;
    final List<ByteSlice> sampledKeys;

    /// The keys of co-location groups that it holds, in key order.
    final List<Slice.Part> parts = new ArrayList<>(0);

    /// The other regions of its slice, if it is the lead.
    final List<PlannedGroup> followers = new ArrayList<>(0);

    /// Reads and log entries per second.
    long load;

    /// The number of regions and the size that its weight stands for.
    int regions = 1;

    long sizeUnits;

    /// The lead of its slice, if it follows one. That is its anchor too.
    @Nullable PlannedGroup lead;

    /// What a new replica counts against the limits on copies. A small one spends its time on changes of members, not on bytes.
    final int fillCost;

    /// Whether it has co-located keys whose slices are unknown in this round.
    boolean isHeld;

    int wantedVoters;

    /// Whether it is an empty region of new storage, whose writer waits until it is in its zones.
    boolean isAwaited;

    /// The zones that are to hold and lead it, as far as that is possible in this round.
    PlacementRule rule = PlacementRule.DEFAULT;

    /// Whether a repair may leave the zones of [#rule], because those are only where the group is now
    /// and no rule asks for them.
    boolean mayLeaveZones;

    /// The node that gets a replica or the leadership in this round.
    @Nullable StoreTally plannedTarget;

    private boolean isShared;

    /// The node that was asked to lead the group.
    @Nullable StoreTally pinned;

    /// The group whose voters this one is to get: for a merge, or as its lead.
    @Nullable PlannedGroup anchor;

    /// Whether the group is to merge with another. It is not moved for balance then.
    boolean isPaired;

    /// Whether it is to get its anchor's leader too, so that their slices can merge.
    boolean takesAnchorsLeader;

    /// Whether the [Home] is to lead it.
    boolean belongsHome;

    /// Whether the group gets no further operator in this round.
    boolean isBusy;

    PlannedGroup(
            GroupReport report,
            StoreReport.Measure measure,
            int wantedVoters,
            Function<NodeId, StoreTally> stores) {
        this.report = report;
        bytes = measure.bytes();
        sampledKeys = measure.sampledKeys();
        fillCost = bytes < UNIT_BYTES ? 1 : FILL_COST_MAX;

        sizeUnits = bytes / UNIT_BYTES;
        this.wantedVoters = wantedVoters;
        Membership members = report.members();
        leader = stores.apply(report.leader());
        // A lull must not make a group look light enough to move.
        load = leader.isShort() ? Math.max(report.load(), measure.meanLoad()) : report.load();
        voters = new ArrayList<>(members.voters().size());
        members.voters().forEach(voter -> voters.add(stores.apply(voter)));
        learner = members.learners().isEmpty() ? null : stores.apply(members.learners().getFirst());
        isBusy = members.isJoint();
    }

    /// The oracle's group is small and every transaction waits for it, so it is never moved for balance or capacity.
    boolean isOracle() {
        return report.id().equals(GroupId.ORACLE);
    }

    /// Only for a region.
    KeySpan keys() {
        return Check.present(report.keys(), "a region has keys");
    }

    void addPart(Slice.Part part) {
        isShared |= !parts.isEmpty() && parts.getFirst().slice() != part.slice();
        parts.add(part);
    }

    /// Whether it has keys of exactly one slice.
    boolean isExclusive() {
        return !parts.isEmpty() && !isShared;
    }

    void addFollower(PlannedGroup follower) {
        followers.add(follower);
        follower.lead = this;
        follower.anchor = this;
        load += follower.load;
        regions += follower.regions;
        sizeUnits += follower.sizeUnits;
        follower.load = 0;
        follower.regions = 0;
        follower.sizeUnits = 0;
    }

    PlannedGroup leadOrSelf() {
        return lead == null ? this : lead;
    }

    /// Whether placement chooses its nodes, for it and for its followers.
    boolean isIndependent() {
        return lead == null && !isHeld;
    }

    /// Whether the node votes in all regions of the slice, so that it can lead them at once.
    boolean isReadyOn(StoreTally node) {
        return voters.contains(node)
                && followers.stream().allMatch(each -> each.voters.contains(node));
    }

    /// The node that is still getting its replicas of the slice; null if there is none.
    @Nullable StoreTally incoming() {
        return learner != null || followers.isEmpty()
                ? learner
                : voters.stream().filter(node -> !isReadyOn(node)).findFirst().orElse(null);
    }

    /// Whether a node in this zone may get a replica.
    boolean mayBeCopiedTo(String zone) {
        return mayLeaveZones || rule.admits(zone);
    }

    boolean mayBeLedBy(StoreTally node) {
        return rule.admits(node.zone) && (rule.leaderZone() == null || rule.prefers(node.zone));
    }

    /// How far a node is from the zones that are to hold the group; 0 inside them.
    int distanceTo(StoreTally node) {
        return rule.distanceTo(node.zone);
    }

    /// The sum of its voters' [distances][#distanceTo].
    int misplacement() {
        int sum = 0;
        for (StoreTally voter : voters) {
            sum += distanceTo(voter);
        }
        return sum;
    }

    boolean hasReplicaZonesOf(PlannedGroup other) {
        return rule.replicaZones().equals(other.rule.replicaZones());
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
                && isIndependent()
                && incoming() == null
                && (pinned == null || pinned == leader)
                && !isOracle()
                && isHealthy();
    }

    boolean isHot() {
        return load >= HOT_LOAD;
    }

    /// Its estimated part of its leader's use.
    double use() {
        return leader.usePerLoad * (double) load;
    }

    /// Whether the leader's own replica may move for balance. A busy leader that was spread stays.
    boolean leaderMayLeave() {
        return pinned == null
                && !isPaired
                && isIndependent()
                && !isOracle()
                && (load == 0 || leader.isHome);
    }

    /// What a replica adds to a node's weight: one for itself, so that small groups are spread by number, and its size
    /// relative to the node's disk.
    long weightOn(StoreTally node) {
        return isOracle() ? 0 : regions + Math.round(sizeUnits * node.byteScale);
    }

    /// The node's weight, as it counts when this group is balanced.
    long weightOf(StoreTally node) {
        return node.weight - (belongsHome ? (isHot() ? 2 : 1) * node.extraWeight : 0);
    }

    /// The voter that `successor` is to replace. If that is the leader, it hands over first.
    @Nullable StoreTally leaverFor(StoreTally successor) {
        StoreTally follower = weakestFollower(successor);
        if (follower == null || !isWeaker(leader, follower, successor)) {
            return follower;
        }
        // The successor is to lead, but is in the leader's zone.
        boolean isToLead =
                (belongsHome && successor.isHome)
                        || (leader.isShort() && pinned == null && load > 0)
                        || (pinned == null && mayBeLedBy(successor) && !mayBeLedBy(leader));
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

    /// How much the voters, apart from `except`, [crowd][ZonePaths#crowding] a replica in a zone.
    long crowdingIn(String zone, @Nullable StoreTally except) {
        long crowding = 0;
        for (StoreTally voter : voters) {
            crowding += voter == except ? 0 : ZonePaths.crowding(voter.zone, zone);
        }
        return crowding;
    }

    /// Whether replacing `voter` by `successor` brings the group nearer to the zones of its rule. If it stays as near, whether that
    /// spreads the group over zones at least as well, and leaves a voter in its preferred zone.
    boolean keepsSpread(StoreTally voter, StoreTally successor) {
        if (!mayBeCopiedTo(successor.zone)) {
            return false;
        }
        if (distanceTo(successor) != distanceTo(voter)) {
            return distanceTo(successor) < distanceTo(voter);
        }
        return crowdingIn(successor.zone, voter) <= crowdingIn(voter.zone, voter)
                && !isNeededInZone(voter, successor);
    }

    private boolean isNeededInZone(StoreTally voter, @Nullable StoreTally successor) {
        return rule.leaderZone() != null
                && mayBeLedBy(voter)
                && !voter.isLeaving()
                && voters.stream().noneMatch(other -> other != voter && mayBeLedBy(other))
                && (successor == null || !mayBeLedBy(successor));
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
                            || (anchor == null && isNeededInZone(voter, successor))
                            || (isAnchoredAt(voter) && !voter.isLeaving());
            if (!stays && (weakest == null || isWeaker(voter, weakest, successor))) {
                weakest = voter;
            }
        }
        return weakest;
    }

    /// Orders by health, then by the distance from the rule's zones, then by crowding, then by the node's weight.
    /// A voter that is merely down outlasts one that is farther from the zones.
    private boolean isWeaker(StoreTally voter, StoreTally other, @Nullable StoreTally successor) {
        boolean bothStay = !voter.isLeaving() && !other.isLeaving();
        boolean differInDistance = distanceTo(voter) != distanceTo(other);
        if (illness(voter) != illness(other) && !(bothStay && differInDistance)) {
            return illness(voter) > illness(other);
        }
        if (differInDistance) {
            return distanceTo(voter) > distanceTo(other);
        }
        int order = Long.compare(crowdingOf(voter, successor), crowdingOf(other, successor));
        return order == 0 ? weightOf(voter) > weightOf(other) : order > 0;
    }

    private static int illness(StoreTally voter) {
        return (voter.isLeaving() ? 2 : 0) + (voter.isLive ? 0 : 1);
    }

    private long crowdingOf(StoreTally voter, @Nullable StoreTally successor) {
        return crowdingIn(voter.zone, voter)
                + (successor == null ? 0 : ZonePaths.crowding(successor.zone, voter.zone));
    }
}
