package io.quorate.raftstore.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Evens out replicas, load and leaders. Each move narrows the gap between two nodes without reversing
/// it, so moves come to an end. The leaders of hot groups move for load only and those of the others for their number
/// only, so the two rules do not undo each other.
final class Balancer {
    /// Reads and log entries per second from which a group is hot.
    static final long HOT_LOAD = 50;

    /// Counts may differ by one, or by this share of the mean.
    private static final double COUNT_TOLERANCE = 0.05;

    /// Load is noisy: a gap must exceed the group's load by this share of that load or of the mean.
    private static final double LOAD_TOLERANCE = 0.15;

    private final Plan plan;
    private final double replicaGapMax;
    private final double leaderGapMax;
    private final double loadMean;

    Balancer(Plan plan) {
        this.plan = plan;
        replicaGapMax = Math.max(1, COUNT_TOLERANCE * mean(node -> node.replicas));
        leaderGapMax = Math.max(1, COUNT_TOLERANCE * mean(node -> node.leaders));
        loadMean = mean(node -> node.load);
    }

    void balance(boolean weighsLoad) {
        List<PlannedGroup> hot = new ArrayList<>();
        List<PlannedGroup> cold = new ArrayList<>();
        for (PlannedGroup group : plan.groups) {
            if (group.mayBeBalanced()) {
                (group.report.load() >= HOT_LOAD ? hot : cold).add(group);
            }
        }
        balanceReplicas(cold);
        if (weighsLoad) {
            hot.sort(Comparator.comparingLong(group -> -group.report.load()));
            hot.forEach(this::moveHotLeader);
            moveHotReplicas(hot);
            balanceReplicas(hot);
        }
        cold.forEach(this::moveLeader);
    }

    /// The usable node with the least of a measure; null if none is usable.
    static @Nullable StoreTally least(List<StoreTally> nodes, ToLongFunction<StoreTally> measure) {
        StoreTally least = null;
        for (StoreTally node : nodes) {
            if (node.isUsable
                    && (least == null || measure.applyAsLong(node) < measure.applyAsLong(least))) {
                least = node;
            }
        }
        return least;
    }

    private void balanceReplicas(List<PlannedGroup> groups) {
        int replicasMin = plan.targets.replicasMin();
        for (PlannedGroup group : groups) {
            if (!group.isBusy && plan.canFill(group) && moveReplica(group, replicasMin)) {
                replicasMin = plan.targets.replicasMin();
            }
        }
    }

    private boolean moveReplica(PlannedGroup group, int replicasMin) {
        for (StoreTally source : group.voters) {
            if (source == group.leader || source.replicas - replicasMin <= replicaGapMax) {
                continue;
            }
            StoreTally target = plan.targets.choose(group, source, false);
            if (target != null
                    && source.replicas - target.replicas > replicaGapMax
                    && group.keepsSpread(source, target)) {
                plan.addLearner(group, target, group.weakestFollower(target));
                return true;
            }
        }
        return false;
    }

    private void moveLeader(PlannedGroup group) {
        if (!group.isBusy && group.leaderMayMove()) {
            StoreTally target = least(group.voters, node -> node.leaders);
            if (target != null && group.leader.leaders - target.leaders > leaderGapMax) {
                plan.transfer(group, target);
            }
        }
    }

    private void moveHotLeader(PlannedGroup group) {
        StoreTally target = least(group.voters, node -> node.load);
        if (target != null && evensLoad(group, target)) {
            plan.transfer(group, target);
        }
    }

    /// Where no voter can relieve a leader, the idlest node gets a replica. A later round makes it the leader.
    private void moveHotReplicas(List<PlannedGroup> hot) {
        List<StoreTally> open = new ArrayList<>(plan.usable);
        open.removeIf(node -> !node.hasSpareRoom || !plan.targets.isOpen(node));
        open.sort(Comparator.comparingLong(node -> node.load));
        int next = 0;
        for (int i = 0; i < hot.size() && next < open.size(); i++) {
            PlannedGroup group = hot.get(i);
            StoreTally target = open.get(next);
            if (group.isBusy
                    || !plan.canFill(group)
                    || group.contains(target)
                    || !evensLoad(group, target)) {
                continue;
            }
            StoreTally source = group.weakestFollower(target);
            if (source != null && group.keepsSpread(source, target)) {
                plan.addLearner(group, target, source);
                plan.shiftLoad(group, target);
                next++;
            }
        }
    }

    private boolean evensLoad(PlannedGroup group, StoreTally target) {
        long load = group.report.load();
        return group.leaderMayMove()
                && group.leader.load - target.load
                        > load + LOAD_TOLERANCE * Math.max((double) load, loadMean);
    }

    private double mean(ToLongFunction<StoreTally> measure) {
        return plan.usable.stream().mapToLong(measure).average().orElse(0);
    }
}
