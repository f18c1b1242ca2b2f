package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.Unpinned;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.StoreReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The operators of one round, and the cluster as it will be once they are done. Enforces the limits per node.
final class Plan {
    /// Per node and round. A group takes no writes while its leader changes, so fewer move that have load.
    private static final int TRANSFERS_MAX = 256;

    private static final int LOADED_TRANSFERS_MAX = 64;

    /// A node receives replicas from so many leaders at their full rate.
    private static final int SENDERS_PER_RECEIVER = 3;

    /// An explicit transfer to a node without a replica brings one there, if it was asked for within this time.
    private static final long FRESH_PIN_MILLIS = 60_000;

    /// Bounds how much larger or smaller than the median a disk counts. Elastic file systems report exabytes.
    private static final double DISK_RATIO_MAX = 8;

    final List<PlannedGroup> groups = new ArrayList<>();
    final List<StoreTally> usable = new ArrayList<>();

    /// The nodes that are neither dead nor being decommissioned.
    final List<StoreTally> staying = new ArrayList<>();

    /// See [ClusterState#isBalanced].
    final boolean isBalanced;

    final Targets targets;
    final Slices slices;
    final Zoning zones;
    final MergePairs merges;

    /// Null if leaders stay where they are.
    final @Nullable StoreTally home;

    private final ClusterState state;
    private final Map<NodeId, StoreTally> stores = new HashMap<>();
    private final List<Operator> operators = new ArrayList<>();

    Plan(ClusterState state) {
        this.state = state;
        isBalanced = state.isBalanced();
        for (NodeId node : state.roster().nodes().keySet()) {
            if (store(node).isUsable) {
                usable.add(store(node));
            }
            if (!store(node).isLeaving()) {
                staying.add(store(node));
            }
        }
        Map<GroupId, PlannedGroup> byId = readGroups();
        readDisks();
        readPins(byId);
        zones = new Zoning(this, state.rules());
        slices = new Slices(this, Objects.requireNonNullElse(state.rules(), PlacementRules.NONE));
        putFollowersLast();
        groups.forEach(Plan::count);
        stores.values()
                .forEach(node -> node.usePerLoad = node.use / (double) Math.max(1, node.load));
        home = readGoal();
        if (home != null) {
            discountTimestamps(home);
        }
        merges = new MergePairs(this, byId);
        evictStaleReplicas(byId);
        targets = new Targets(staying, SENDERS_PER_RECEIVER * fillCostMax());
    }

    List<Operator> operators() {
        return operators;
    }

    PlacedRegions.Limits limits() {
        return state.limits();
    }

    /// The voters of a group whose rule asks for no more.
    int votersMin() {
        return state.config().replicas();
    }

    /// Whether the group's leader may fill one more learner.
    boolean canFill(PlannedGroup group) {
        return group.leader.outgoing + group.fillCost <= fillCostMax();
    }

    private int fillCostMax() {
        return PlannedGroup.FILL_COST_MAX * state.config().fillingMax();
    }

    /// Begins to move a replica from `source`, or to add one. Does nothing for a target outside the
    /// group's zones, whatever the reason for the move is.
    void addLearner(PlannedGroup group, StoreTally target, @Nullable StoreTally source) {
        if (!group.mayBeCopiedTo(target.zone)) {
            return;
        }
        group.leader.outgoing += group.fillCost;
        group.plannedTarget = target;
        targets.adjust(target, group.weightOn(target), group.fillCost);
        if (source != null) {
            release(group, source);
        }
        change(group, MemberChange.addLearner(target.id));
    }

    /// Notes that the node loses its replica.
    void release(PlannedGroup group, StoreTally node) {
        targets.adjust(node, -group.weightOn(node), 0);
    }

    void change(PlannedGroup group, MemberChange change) {
        add(group, new Operator.ChangeMembers(change));
    }

    void split(PlannedGroup group, SortedSet<ByteSlice> keys) {
        add(group, new Operator.Split(List.copyOf(keys)));
    }

    void permitMerge(PlannedGroup group, GroupId partner) {
        add(group, new Operator.PermitMerge(partner));
    }

    /// Does nothing if the leader's node has reached its limit.
    void transfer(PlannedGroup group, StoreTally target, Operator.Reason reason) {
        StoreTally source = group.leader;
        boolean isLoaded = group.report.load() > 0;
        if (source.transfers >= TRANSFERS_MAX
                || (isLoaded && source.loadedTransfers >= LOADED_TRANSFERS_MAX)) {
            return;
        }
        group.plannedTarget = target;
        source.transfers++;
        source.loadedTransfers += isLoaded ? 1 : 0;
        if (!group.isOracle()) {
            source.leaders--;
            target.leaders++;
            shiftLoad(group, target);
        }
        // A node that tells no usage may be of a release that knows no reasons.
        add(
                group,
                new Operator.TransferLeader(
                        target.id, source.usage == null ? Operator.Reason.UNSTATED : reason));
    }

    /// Notes that `target` is going to lead the group.
    void shiftLoad(PlannedGroup group, StoreTally target) {
        StoreTally source = group.leader;
        source.load -= group.load;
        target.load += group.load;
        if (source.usage != null && target.usage != null) {
            source.use -= group.use();
            target.use += source.usage.scaledTo(target.usage, group.use());
        }
    }

    private void add(PlannedGroup group, Operator.Step step) {
        Check.that(!group.isBusy, "a group gets one operator a round");
        group.isBusy = true;
        operators.add(Operator.of(group.report, step));
    }

    private StoreTally store(NodeId node) {
        StoreTally store = stores.get(node);
        if (store == null) {
            store = new StoreTally(state, node);
            stores.put(node, store);
        }
        return store;
    }

    /// Of two leaders that report the same group, the one with the higher term counts.
    private Map<GroupId, PlannedGroup> readGroups() {
        Map<GroupId, PlannedGroup> byId =
                LinkedHashMap.newLinkedHashMap(
                        state.reports().stream().mapToInt(report -> report.led().size()).sum());
        for (StoreReport report : state.reports()) {
            for (int i = 0; i < report.led().size(); i++) {
                GroupReport group = report.led().get(i);
                byId.merge(
                        group.id(),
                        new PlannedGroup(
                                group,
                                report.sizes().led().get(i),
                                wantedVotersOf(group),
                                this::store),
                        (one, other) -> one.report.term() > other.report.term() ? one : other);
            }
        }
        groups.addAll(byId.values());
        return byId;
    }

    private int wantedVotersOf(GroupReport group) {
        PlacementRules rules = state.rules();
        return Math.max(
                votersMin(),
                rules == null
                        ? group.members().voters().size()
                        : rules.ruleOf(group.keys()).replicas());
    }

    private void readDisks() {
        Map<NodeId, Long> disks = new HashMap<>();
        for (StoreReport report : state.reports()) {
            if (report.sizes().diskBytes() > 0) {
                disks.put(report.node(), report.sizes().diskBytes());
            }
        }
        List<Long> sorted = disks.values().stream().sorted().toList();
        disks.forEach((node, bytes) ->
                store(node).byteScale =
                        Math.clamp(
                                (double) sorted.get(sorted.size() / 2) / bytes,
                                1 / DISK_RATIO_MAX,
                                DISK_RATIO_MAX));
    }

    /// Followers then see what is planned for their leads, and one slice is copied after the other.
    private void putFollowersLast() {
        List<PlannedGroup> followers =
                groups.stream().flatMap(group -> group.followers.stream()).toList();
        groups.removeIf(group -> group.lead != null);
        groups.addAll(followers);
    }

    private static void count(PlannedGroup group) {
        StoreTally learner = group.learner;
        if (learner != null) {
            learner.incoming += group.fillCost;
            group.leader.outgoing += group.fillCost;
        }
        if (!group.isOracle()) {
            group.voters.forEach(voter -> voter.weight += group.weightOn(voter));
            group.leader.leaders++;
            group.leader.load += group.load;
            if (learner != null) {
                learner.weight += group.weightOn(learner);
            }
        }
    }

    /// Each node reports the requests that it got; the newest counts. A pin that its target reports itself holds for good.
    /// Any other is void if it is old and was not followed.
    private void readPins(Map<GroupId, PlannedGroup> byId) {
        record Held(GroupId group, NodeId by) {}
        List<StoreReport.Pin> pins = new ArrayList<>();
        Set<Held> held = new HashSet<>();
        for (StoreReport report : state.reports()) {
            for (StoreReport.Pin pin : report.pins()) {
                pins.add(pin);
                if (pin.target().equals(report.node())) {
                    held.add(new Held(pin.group(), pin.target()));
                }
            }
        }
        pins.sort(Comparator.comparingLong(StoreReport.Pin::ageMillis));
        Set<GroupId> seen = new HashSet<>();
        for (StoreReport.Pin pin : pins) {
            PlannedGroup group = byId.get(pin.group());
            if (group != null && seen.add(pin.group()) && !pin.target().equals(Unpinned.ANYWHERE)) {
                StoreTally target = store(pin.target());
                boolean holds =
                        target == group.leader
                                || pin.ageMillis() < FRESH_PIN_MILLIS
                                || held.contains(new Held(pin.group(), pin.target()));
                group.pinned = holds ? target : null;
            }
        }
    }

    /// Returns the home.
    private @Nullable StoreTally readGoal() {
        Home.Goal goal = state.goal();
        if (goal == null) {
            return null;
        }
        StoreTally chosen = store(goal.home());
        chosen.isHome = true;
        double meanWeight =
                groups.stream()
                        .filter(group -> !group.isOracle())
                        .mapToLong(group -> group.weightOn(chosen))
                        .average()
                        .orElse(1);
        chosen.extraWeight =
                chosen.hasSpareRoom && !goal.isOverloaded()
                        ? Math.round(Home.EXTRA_REPLICAS * meanWeight)
                        : 0;
        goal.gathered().forEach(node -> store(node).isGathered = true);
        for (PlannedGroup group : groups) {
            StoreTally leader = group.leader;
            boolean isIdle = leader.isIdle() && group.report.isSettled() && group.load == 0;
            group.belongsHome =
                    group.pinned == null
                            && group.isIndependent()
                            && group.mayBeLedBy(chosen)
                            && (leader.isHome || leader.isGathered || isIdle || group.isOracle());
        }
        return chosen;
    }

    /// The home's use includes the timestamps of the whole cluster, which do not move with its leaders. Their operations cost
    /// what they do on the other busy nodes.
    private void discountTimestamps(StoreTally chosen) {
        double use = 0;
        long load = 0;
        for (StoreTally node : usable) {
            if (node != chosen && node.load > chosen.load) {
                use += node.use;
                load += node.load;
            }
        }
        if (load > 0) {
            chosen.usePerLoad = Math.min(chosen.usePerLoad, use / (double) load);
        }
    }

    private void evictStaleReplicas(Map<GroupId, PlannedGroup> byId) {
        for (StoreReport report : state.reports()) {
            for (GroupId id : report.followed()) {
                PlannedGroup group = byId.get(id);
                if (group != null && !group.report.members().contains(report.node())) {
                    operators.add(Operator.of(group.report, new Operator.Evict(report.node())));
                }
            }
        }
    }
}
