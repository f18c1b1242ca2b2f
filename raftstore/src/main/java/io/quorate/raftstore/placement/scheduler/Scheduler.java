package io.quorate.raftstore.placement.scheduler;

import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.placement.scheduler.Operator.Reason;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Placement as a pure function from the cluster's state to operators, at most one change per group. Linear in the
/// number of groups.
///
/// A replica moves in two steps. The new node becomes a learner; once it has caught up, which the leader checks, it
/// replaces a voter in one joint change. So a group that has data never has fewer voters because of a move. The second step is
/// decided afresh, from what is reported then.
///
/// In order of priority: finish moves, restore missing and dead voters, drain nodes, follow pins, bring together groups that
/// are to merge or form a [Slice], move replicas into the zones of their rule and spread them there, then [Zoning], [SliceCuts], [LeaderPlacement] and [Balancer].
public final class Scheduler {
    private final Plan plan;

    private Scheduler(Plan plan) {
        this.plan = plan;
    }

    public static List<Operator> plan(ClusterState state) {
        Plan plan = new Plan(state);
        Scheduler scheduler = new Scheduler(plan);
        scheduler.forEachIdle(scheduler::finishMove);
        scheduler.forEachIdle(scheduler::repair);
        scheduler.forEachIdle(scheduler::leaveForAwayNodes);
        scheduler.forEachIdle(scheduler::improve);
        scheduler.forEachIdle(scheduler::followPin);
        boolean mayImprove = state.isComplete() && state.rules() != null;
        if (state.isComplete()) {
            plan.zones.plan();
            new SliceCuts(plan).plan(state.maySpread());
            if (plan.home != null) {
                LeaderPlacement leaders = new LeaderPlacement(plan, plan.home);
                leaders.gather();
                if (state.maySpread() && mayImprove) {
                    leaders.spread();
                }
            }
        }
        scheduler.forEachIdle(scheduler::followLead);
        if (mayImprove) {
            plan.merges.permit();
            new Balancer(plan).balance(state.maySpread());
        }
        return plan.operators();
    }

    private void forEachIdle(Consumer<PlannedGroup> rule) {
        for (PlannedGroup group : plan.groups) {
            if (!group.isBusy) {
                rule.accept(group);
            }
        }
    }

    private void finishMove(PlannedGroup group) {
        StoreTally learner = group.learner;
        if (learner == null) {
            return;
        }
        StoreTally weakest = group.weakestFollower(learner);
        boolean replacesLeaver = weakest != null && weakest.isLeaving();
        if (!group.mayBeCopiedTo(learner.zone)) {
            remove(group, learner);
        } else if (!learner.isUsable) {
            boolean isAwaited =
                    (group.lacksVoters() || replacesLeaver)
                            && !learner.isLeaving()
                            && plan.targets.choose(group, null, true) == null;
            if (!isAwaited) {
                remove(group, learner);
            }
        } else if (group.lacksVoters()) {
            plan.change(group, MemberChange.promote(learner.id));
        } else if (!replacesLeaver && group.leader.isDraining) {
            handOver(group, Reason.DECOMMISSION);
        } else if (!replacesLeaver && group.leaverFor(learner) == group.leader && hasHeir(group)) {
            handOver(group, Reason.REPLICA_MOVE);
        } else if (weakest != null
                && (replacesLeaver
                        || learner == group.pinned
                        || group.isAnchoredAt(learner)
                        || (group.lead == null && group.keepsSpread(weakest, learner)))) {
            plan.release(group, weakest);
            plan.change(group, MemberChange.replace(weakest.id, learner.id));
        } else {
            remove(group, learner);
        }
        group.isBusy = true;
    }

    /// A dead voter stays until it has a successor: it may yet return.
    private void repair(PlannedGroup group) {
        if (group.lacksVoters()) {
            addVoter(group, null);
        } else if (group.voters.size() > group.wantedVoters) {
            StoreTally weakest = group.weakestFollower(null);
            if (weakest != null && group.hasQuorumWithout(weakest)) {
                remove(group, weakest);
            }
        } else if (!group.isHealthy()) {
            StoreTally weakest = group.weakestFollower(null);
            if (weakest != null && weakest.isLeaving() && !weakest.isLive) {
                addVoter(group, weakest);
            }
        }
    }

    /// Removes a voter outside the zones from an empty region of new storage, if no node inside can
    /// succeed it now. The writer then need not wait, and [#repair] adds a node when one returns.
    /// A majority of the wanted voters stays.
    private void leaveForAwayNodes(PlannedGroup group) {
        StoreTally outside = group.isAwaited ? group.weakestFollower(null) : null;
        if (outside == null || group.distanceTo(outside) == 0) {
            return;
        }
        List<StoreTally> successors =
                plan.staying.stream()
                        .filter(node -> !group.contains(node) && group.distanceTo(node) == 0)
                        .toList();
        long liveInside =
                group.voters.stream()
                        .filter(node -> node.isUsable && group.distanceTo(node) == 0)
                        .count();
        if (successors.stream().allMatch(node -> node.isAway)
                && 2 * liveInside > group.wantedVoters) {
            remove(group, outside);
        }
    }

    private void improve(PlannedGroup group) {
        StoreTally pinned = group.pinned;
        if (!group.isHealthy()) {
            drain(group);
            // New storage waits for this move, which a node that is down elsewhere must not delay.
            if (!group.isBusy && group.misplacement() > 0 && plan.canFill(group) && !group.isHeld) {
                spread(group);
            }
        } else if (pinned != null && !group.contains(pinned)) {
            if (plan.canFill(group) && plan.targets.isOpen(pinned)) {
                plan.addLearner(group, pinned, group.weakestFollower(pinned));
            }
        } else if (group.anchor != null) {
            follow(group, group.anchor);
        } else if ((plan.targets.zoneCount() > 1 || group.misplacement() > 0)
                && plan.canFill(group)
                && !group.isHeld) {
            spread(group);
        }
    }

    /// As after a restart of the node to which the leader is pinned.
    private void followPin(PlannedGroup group) {
        StoreTally pinned = group.pinned;
        if (pinned != null
                && pinned != group.leader
                && pinned.mayLead
                && pinned.isSteady
                && group.voters.contains(pinned)) {
            plan.transfer(group, pinned, Reason.PIN);
        }
    }

    /// A follower waits while its lead's leader changes, and so moves only once. So does a slice that is to merge.
    private void followLead(PlannedGroup group) {
        PlannedGroup anchor = group.anchor;
        if (anchor == null || anchor.plannedTarget != null || !isToBeLedBy(group, anchor.leader)) {
            return;
        }
        if (group.lead != null) {
            plan.transfer(group, anchor.leader, Reason.SLICE);
        } else if (group.takesAnchorsLeader
                && group.isReadyOn(anchor.leader)
                && group.mayBeLedBy(anchor.leader)) {
            plan.transfer(group, anchor.leader, Reason.MERGE);
        }
    }

    private static boolean isToBeLedBy(PlannedGroup group, StoreTally node) {
        return group.pinned == null
                && node != group.leader
                && node.mayLead
                && group.voters.contains(node);
    }

    private void drain(PlannedGroup group) {
        if (group.leader.isDraining && handOver(group, Reason.DECOMMISSION)) {
            return;
        }
        StoreTally weakest = group.weakestFollower(null);
        if (weakest != null && weakest.isLeaving()) {
            addVoter(group, weakest);
        }
    }

    /// One step towards the anchor's voters. A leader that has to go hands over as soon as it can.
    private void follow(PlannedGroup group, PlannedGroup anchor) {
        boolean isFollower = group.lead != null;
        if (isFollower
                && (isToBeLedBy(group, anchor.leader)
                        || (group.pinned != null && !anchor.voters.contains(group.pinned)))) {
            return;
        }
        List<StoreTally> shared =
                group.voters.stream()
                        .filter(group::isAnchoredAt)
                        .filter(node -> node.mayLead || node == group.leader)
                        .toList();
        if (!shared.isEmpty() && !shared.contains(group.leader)) {
            StoreTally heir = Balancer.least(shared, node -> node.leaders);
            if (heir != null) {
                plan.transfer(group, heir, isFollower ? Reason.SLICE : Reason.MERGE);
            }
            return;
        }
        for (StoreTally target : anchor.voters) {
            if (!group.contains(target)
                    && group.mayBeCopiedTo(target.zone)
                    && plan.canFill(group)
                    && plan.targets.isOpen(target)) {
                StoreTally replaced = group.weakestFollower(target);
                if (replaced != null && group.distanceTo(target) <= group.distanceTo(replaced)) {
                    plan.addLearner(group, target, replaced);
                }
                return;
            }
        }
    }

    /// Replaces a follower that is outside the zones of the rule, or crowded. A leader that is outside hands over first.
    private void spread(PlannedGroup group) {
        StoreTally weakest = group.weakestFollower(null);
        if (weakest == null) {
            return;
        }
        int distance = group.distanceTo(weakest);
        long crowding = group.crowdingIn(weakest.zone, weakest);
        StoreTally target =
                distance > 0 || crowding > 0 ? plan.targets.choose(group, weakest, false) : null;
        if (target != null
                && (group.distanceTo(target) == distance
                        ? group.crowdingIn(target.zone, weakest) < crowding
                        : group.distanceTo(target) < distance)) {
            plan.addLearner(group, target, weakest);
        }
    }

    private void addVoter(PlannedGroup group, @Nullable StoreTally replaced) {
        StoreTally target = plan.canFill(group) ? successor(group, replaced) : null;
        if (target != null && plan.targets.isOpen(target)) {
            plan.addLearner(group, target, replaced);
        }
    }

    /// A follower takes a node that its lead has or is getting, so that it is copied only once.
    private @Nullable StoreTally successor(PlannedGroup group, @Nullable StoreTally replaced) {
        PlannedGroup lead = group.lead;
        if (lead != null) {
            for (StoreTally node : plan.usable) {
                if (!group.contains(node)
                        && group.mayBeCopiedTo(node.zone)
                        && (lead.contains(node) || node == lead.plannedTarget)) {
                    return node;
                }
            }
        }
        return plan.targets.choose(group, replaced, true);
    }

    private void remove(PlannedGroup group, StoreTally node) {
        plan.release(group, node);
        plan.change(group, MemberChange.remove(node.id));
    }

    private static boolean hasHeir(PlannedGroup group) {
        return group.voters.stream().anyMatch(node -> node != group.leader && node.mayLead);
    }

    /// False if no other voter can lead.
    private boolean handOver(PlannedGroup group, Reason reason) {
        List<StoreTally> others =
                group.voters.stream().filter(node -> node != group.leader).toList();
        StoreTally heir = Balancer.least(others, node -> rankAsHeir(group, node));
        if (heir != null) {
            plan.transfer(group, heir, reason);
        }
        return heir != null;
    }

    /// Lowest first: the leader of the group's slice, the home, then the rule's zones, each with the fewest leaders. A node that
    /// is worse off comes last.
    private static long rankAsHeir(PlannedGroup group, StoreTally node) {
        if (!node.mayLead) {
            return Long.MAX_VALUE;
        }
        PlannedGroup lead = group.lead;
        if (lead != null && (node == lead.plannedTarget || node == lead.leader)) {
            return node == lead.plannedTarget ? -3 : -2;
        }
        long rank = node.isHome && !node.isShort() ? -1 : node.leaders;
        return group.mayBeLedBy(node) ? rank : rank + Integer.MAX_VALUE;
    }
}
