package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.placement.report.Usage;
import io.quorate.raftstore.placement.scheduler.Operator.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Moves leaders to the [Home], and away from nodes that are short of capacity.
///
/// The two do not undo each other: a node spreads only from [Usage#SHORT], and gathers only what leaves it below
/// [Usage#GATHERED_MAX]. Each move for capacity narrows the gap in load between two nodes without reversing it, so under
/// a steady load moves come to an end. Only the home goes by its use alone, because timestamps are no load of a region.
final class LeaderPlacement {
    /// Use is noisy: the gap between two nodes must exceed a group's use by so many percent.
    private static final double USE_MARGIN = 10;

    /// The margin once spreading has come to rest. Without this hysteresis, noise would sooner or later exceed any gap that is just
    /// within the margin.
    private static final double BALANCED_MARGIN = 20;

    /// From this use on, requests queue. Every percent of a gap is then lost throughput, so half the margin is enough for a move
    /// that copies nothing. At rest the same discount applies to every move, or a node that leads five equal groups would stay
    /// saturated beside one that leads three.
    private static final double SATURATED = 95;

    private final Plan plan;
    private final StoreTally home;

    LeaderPlacement(Plan plan, StoreTally home) {
        this.plan = plan;
        this.home = home;
    }

    void gather() {
        List<PlannedGroup> withoutReplica = new ArrayList<>();
        for (PlannedGroup group : plan.groups) {
            if (group.isBusy || group.leader == home || !group.belongsHome) {
                continue;
            }
            if (!group.voters.contains(home)) {
                withoutReplica.add(group);
            } else if (group.isReadyOn(home)
                    && (group.anchor == null || group.isAnchoredAt(home))) {
                plan.transfer(group, home, Reason.GATHER);
            }
        }
        withoutReplica.sort(Comparator.comparingLong(group -> -group.load));
        withoutReplica.forEach(this::bringReplica);
    }

    /// All groups of a small cluster get a replica at the home; of a large one only the oracle and hot groups. A voter that
    /// has just returned may be the former home, which then takes over again without any copying.
    private void bringReplica(PlannedGroup group) {
        Usage usage = home.usage;
        boolean isWanted =
                plan.groups.size() <= Home.EXTRA_REPLICAS
                        || (group.isHot()
                                && group.weightOf(home) + group.weightOn(home)
                                        <= plan.targets.weightMin());
        boolean fits = usage != null && usage.hasAmpleRoom() && home.extraWeight > 0;
        if ((group.isOracle() || (isWanted && fits))
                && group.voters.stream().allMatch(voter -> voter.isSteady)) {
            addReplica(group, home);
        }
    }

    void spread() {
        Map<StoreTally, List<PlannedGroup>> movable = new LinkedHashMap<>();
        for (PlannedGroup group : plan.groups) {
            if (!group.leader.isShort()
                    || group.load == 0
                    || group.pinned != null
                    || group.isPaired
                    || !group.isIndependent()) {
                continue;
            }
            StoreTally incoming = group.incoming();
            if (incoming != null && relieves(plan, group, incoming)) {
                // It takes several rounds to copy a slice. Its node must not be chosen again
                // meanwhile.
                plan.shiftLoad(group, incoming);
            } else if (group.report.isSettled() && !group.isBusy) {
                movable.computeIfAbsent(group.leader, _ -> new ArrayList<>()).add(group);
            }
        }
        movable.forEach(this::relieve);
    }

    /// Hands over runs of neighbouring groups, from the end of the key space. A table's rows and indexes are neighbours, as
    /// are tables that were created together, and the catalog comes first.
    private void relieve(StoreTally source, List<PlannedGroup> groups) {
        groups.sort(Comparator.comparing(LeaderPlacement::startOf).reversed());
        // How far the demand exceeds a saturated node's capacity is unknown.
        double relieved = source.use >= SATURATED ? Usage.RELIEVED / 2.0 : Usage.RELIEVED;
        StoreTally last = null;
        for (PlannedGroup group : groups) {
            if (source.use <= relieved) {
                return;
            }
            List<StoreTally> ready = group.voters.stream().filter(group::isReadyOn).toList();
            StoreTally target =
                    last != null && ready.contains(last) && relieves(plan, group, last)
                            ? last
                            : leastUsed(group, ready);
            if (target != null) {
                plan.transfer(group, target, Reason.SPREAD);
                last = target;
            } else if (plan.canFill(group)) {
                spreadReplica(group);
            }
        }
    }

    /// Where no voter can relieve a leader, another node gets a replica. A later round makes it the leader.
    private void spreadReplica(PlannedGroup group) {
        List<StoreTally> open = new ArrayList<>(plan.usable);
        open.removeIf(node -> !node.hasSpareRoom || group.contains(node) || !canTake(group, node));
        StoreTally target = leastUsed(group, open);
        if (target != null && addReplica(group, target)) {
            plan.shiftLoad(group, target);
        }
    }

    private boolean addReplica(PlannedGroup group, StoreTally target) {
        if (!group.isHealthy()
                || group.isPaired
                || group.incoming() != null
                || !plan.canFill(group)
                || !canTake(group, target)) {
            return false;
        }
        plan.addLearner(group, target, group.leaverFor(target));
        return true;
    }

    private boolean canTake(PlannedGroup group, StoreTally target) {
        StoreTally leaver = group.leaverFor(target);
        return plan.targets.isOpen(target) && leaver != null && group.keepsSpread(leaver, target);
    }

    private @Nullable StoreTally leastUsed(PlannedGroup group, List<StoreTally> nodes) {
        return nodes.stream()
                .filter(node -> relieves(plan, group, node))
                .min(Comparator.comparingDouble(node -> node.use))
                .orElse(null);
    }

    /// Whether `target` has the capacity to take over from the group's leader.
    static boolean relieves(Plan plan, PlannedGroup group, StoreTally target) {
        StoreTally source = group.leader;
        Usage from = source.usage;
        Usage to = target.usage;
        return from != null
                && to != null
                && group.mayBeLedBy(target)
                && (source.isHome || source.load - target.load > group.load)
                && gap(plan, source, target)
                                + (from.sustained() >= SATURATED
                                                && (plan.isBalanced || group.isReadyOn(target))
                                        ? USE_MARGIN / 2
                                        : 0)
                        > from.scaledTo(to, group.use());
    }

    /// By how much the use of `source` surely exceeds that of `target`; negative if that cannot take its leaders.
    static double gap(Plan plan, StoreTally source, StoreTally target) {
        Usage from = source.usage;
        Usage to = target.usage;
        if (from == null
                || to == null
                || !target.isUsable
                || !target.isSteady
                || from.sharesProcessorsWith(to)) {
            return Double.NEGATIVE_INFINITY;
        }

        // A passing dip in the target's use is no reason to move.
        return source.use
                - Math.max(target.use, to.sustained())
                - (plan.isBalanced ? BALANCED_MARGIN : USE_MARGIN);
    }

    private static ByteSlice startOf(PlannedGroup group) {
        KeySpan keys = group.report.keys();
        return keys == null ? ByteSlice.EMPTY : keys.start();
    }
}
