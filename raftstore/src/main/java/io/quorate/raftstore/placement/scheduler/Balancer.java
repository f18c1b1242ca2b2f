package io.quorate.raftstore.placement.scheduler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Evens out the nodes' [weights][PlannedGroup#weightOn], apart from the extra replicas of the [Home]. Each move leaves
/// both nodes lighter than the heavier one was, so moves come to an end.
final class Balancer {
    /// Weights may differ by a typical replica, or by this share of the mean.
    private static final double TOLERANCE = 0.05;

    /// A replica that was moved for capacity widens a gap by so many times its weight, and must stay until its node leads.
    private static final int SPREAD_GAP = 2;

    /// A gap must exceed so many times the replica's weight. Then a small error in sizes cannot make it move back.
    private static final double HYSTERESIS = 1.5;

    private final Plan plan;
    private final double gapMax;

    Balancer(Plan plan) {
        this.plan = plan;
        double mean = plan.usable.stream().mapToLong(node -> node.weight).average().orElse(0);
        gapMax = Math.max(HYSTERESIS * typicalWeight(plan.groups), TOLERANCE * mean);
    }

    /// The mean weight of a replica, with each counted by its weight. Small replicas would otherwise chase the gaps that
    /// every move of a large one leaves.
    private static double typicalWeight(List<PlannedGroup> groups) {
        double sum = 0;
        double squares = 0;
        for (PlannedGroup group : groups) {
            double weight = (double) group.regions + group.sizeUnits;
            sum += weight;
            squares += weight * weight;
        }
        return sum == 0 ? 1 : squares / sum;
    }

    /// Groups without load move first, and large ones before small ones.
    ///
    /// @param hasSpread whether leaders could be spread in this round
    void balance(boolean hasSpread) {
        long weightMin = plan.targets.weightMin();
        List<PlannedGroup> groups = new ArrayList<>(plan.groups);
        groups.sort(Comparator.comparingLong(group -> -group.sizeUnits));
        for (boolean isLoaded : new boolean[] {false, true}) {
            for (PlannedGroup group : groups) {
                boolean awaitsSpread = isLoaded && !hasSpread && group.leader.isShort();
                if ((group.load > 0) == isLoaded
                        && group.mayBeBalanced()
                        && plan.canFill(group)
                        && moveReplica(group, weightMin, awaitsSpread)) {
                    weightMin = plan.targets.weightMin();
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

    private boolean moveReplica(PlannedGroup group, long weightMin, boolean awaitsSpread) {
        for (StoreTally source : group.voters) {
            long weight = group.weightOf(source);
            long slack = awaitsSpread ? SPREAD_GAP * group.weightOn(source) : 0;
            if (weight - weightMin <= slack + gapMax
                    || (source == group.leader && !group.leaderMayLeave())) {
                continue;
            }
            StoreTally target = plan.targets.choose(group, source, false);
            if (target != null
                    && weight - target.weight
                            > slack + Math.max(gapMax, HYSTERESIS * group.weightOn(target))
                    && group.keepsSpread(source, target)) {
                StoreTally leaver = group.leaverFor(target);
                if (awaitsSpread
                        && leaver != null
                        && LeaderPlacement.relieves(plan, group, leaver)) {
                    // Spreading would copy the replica back, however heavy its node is.
                    return false;
                }
                plan.addLearner(group, target, leaver);
                return true;
            }
        }
        return false;
    }
}
