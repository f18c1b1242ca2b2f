package io.quorate.raftstore.placement.scheduler;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Evens out the number of replicas per node, apart from the extra ones of the [Home]. Each move narrows the gap between
/// two nodes without reversing it, so moves come to an end.
final class Balancer {
    /// Counts may differ by one, or by this share of the mean.
    private static final double COUNT_TOLERANCE = 0.05;

    /// A replica that was moved for capacity widens a gap by this much, and must stay until its node leads.
    private static final int SPREAD_GAP = 2;

    private final Plan plan;
    private final double gapMax;

    Balancer(Plan plan) {
        this.plan = plan;
        double mean = plan.usable.stream().mapToLong(node -> node.replicas).average().orElse(0);
        gapMax = Math.max(1, COUNT_TOLERANCE * mean);
    }

    /// Groups without load move first.
    ///
    /// @param hasSpread whether leaders could be spread in this round
    void balance(boolean hasSpread) {
        int replicasMin = plan.targets.replicasMin();
        for (boolean isLoaded : new boolean[] {false, true}) {
            for (PlannedGroup group : plan.groups) {
                boolean awaitsSpread = isLoaded && !hasSpread && group.leader.isShort();
                if ((group.report.load() > 0) == isLoaded
                        && group.mayBeBalanced()
                        && plan.canFill(group)
                        && moveReplica(
                                group, replicasMin, gapMax + (awaitsSpread ? SPREAD_GAP : 0))) {
                    replicasMin = plan.targets.replicasMin();
                }
            }
        }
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

    private boolean moveReplica(PlannedGroup group, int replicasMin, double gap) {
        for (StoreTally source : group.voters) {
            long weight = group.weightOf(source);
            if (weight - replicasMin <= gap
                    || (source == group.leader && !group.leaderMayLeave())) {
                continue;
            }
            StoreTally target = plan.targets.choose(group, source, false);
            if (target != null
                    && weight - target.replicas > gap
                    && group.keepsSpread(source, target)) {
                plan.addLearner(group, target, group.leaverFor(target));
                return true;
            }
        }
        return false;
    }
}
