package io.quorate.raftstore.placement;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ReplicaPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The operators of one round, and the cluster as it will be once they are done. Enforces the limits per node.
final class Plan {
    /// Per node and round: a group takes no writes while its leader changes.
    private static final int TRANSFERS_MAX = 16;

    /// A node that leads far more groups than the target, as after a restart or many splits, hands over cold ones
    /// faster: one in so many of the difference, up to the second limit.
    private static final int SURPLUS_SHARE = 8;

    private static final int COLD_TRANSFERS_MAX = 256;

    /// A node receives replicas from so many leaders at their full rate.
    private static final int SENDERS_PER_RECEIVER = 3;

    /// An explicit transfer to a node without a replica brings one there, if it was asked for within this time.
    private static final long FRESH_PIN_MILLIS = 60_000;

    final List<PlannedGroup> groups = new ArrayList<>();
    final List<StoreTally> usable = new ArrayList<>();
    final Targets targets;

    private final ClusterState state;
    private final Map<NodeId, StoreTally> stores = new HashMap<>();
    private final List<Operator> operators = new ArrayList<>();

    Plan(ClusterState state) {
        this.state = state;
        for (NodeId node : state.roster().nodes().keySet()) {
            if (store(node).isUsable) {
                usable.add(store(node));
            }
        }
        Map<GroupId, PlannedGroup> byId = readGroups();
        groups.forEach(Plan::count);
        readPins(byId);
        pairForMerges(byId);
        evictStaleReplicas(byId);
        targets = new Targets(usable, SENDERS_PER_RECEIVER * state.config().fillingMax());
    }

    List<Operator> operators() {
        return operators;
    }

    /// Whether the group's leader may fill one more learner.
    boolean canFill(PlannedGroup group) {
        return group.leader.outgoing < state.config().fillingMax();
    }

    /// Begins to move a replica from `source`, or to add one.
    void addLearner(PlannedGroup group, StoreTally target, @Nullable StoreTally source) {
        group.leader.outgoing++;
        targets.adjust(target, group.isOracle() ? 0 : 1, 1);
        if (source != null) {
            release(group, source);
        }
        change(group, MemberChange.addLearner(target.id));
    }

    /// Notes that the node loses its replica.
    void release(PlannedGroup group, StoreTally node) {
        targets.adjust(node, group.isOracle() ? 0 : -1, 0);
    }

    void change(PlannedGroup group, MemberChange change) {
        add(group, new Operator.ChangeMembers(change));
    }

    /// Does nothing if the leader's node has reached its limit.
    void transfer(PlannedGroup group, StoreTally target) {
        StoreTally source = group.leader;
        int surplus = group.report.load() < Balancer.HOT_LOAD ? source.leaders - target.leaders : 0;
        if (source.transfers
                >= Math.clamp(surplus / SURPLUS_SHARE, TRANSFERS_MAX, COLD_TRANSFERS_MAX)) {
            return;
        }
        source.transfers++;
        if (!group.isOracle()) {
            source.leaders--;
            target.leaders++;
            shiftLoad(group, target);
        }
        add(group, new Operator.TransferLeader(target.id));
    }

    /// Notes that `target` is going to lead the group.
    void shiftLoad(PlannedGroup group, StoreTally target) {
        group.leader.load -= group.report.load();
        target.load += group.report.load();
    }

    private void add(PlannedGroup group, Operator.Step step) {
        Check.that(!group.isBusy, "a group gets one operator a round");
        group.isBusy = true;
        operators.add(Operator.of(group.report, step));
    }

    private StoreTally store(NodeId node) {
        StoreTally store = stores.get(node);
        if (store == null) {
            store = new StoreTally(state.roster().sightOf(node));
            stores.put(node, store);
        }
        return store;
    }

    /// Of two leaders that report the same group, the one with the higher term counts.
    private Map<GroupId, PlannedGroup> readGroups() {
        ReplicaPolicy policy = state.policy();
        int replicasMax = policy == null ? 0 : policy.replicasMax();
        Map<GroupId, PlannedGroup> byId =
                LinkedHashMap.newLinkedHashMap(
                        state.reports().stream().mapToInt(report -> report.led().size()).sum());
        for (StoreReport report : state.reports()) {
            for (GroupReport group : report.led()) {
                KeySpan keys = group.keys();
                int wanted =
                        policy == null
                                ? group.members().voters().size()
                                : keys == null ? replicasMax : policy.replicasOf(keys);
                byId.merge(
                        group.id(),
                        new PlannedGroup(
                                group, Math.max(wanted, state.config().replicas()), this::store),
                        (one, other) -> one.report.term() > other.report.term() ? one : other);
            }
        }
        groups.addAll(byId.values());
        return byId;
    }

    private static void count(PlannedGroup group) {
        StoreTally learner = group.learner;
        if (learner != null) {
            learner.incoming++;
            group.leader.outgoing++;
        }
        if (!group.isOracle()) {
            group.voters.forEach(voter -> voter.replicas++);
            group.leader.leaders++;
            group.leader.load += group.report.load();
            if (learner != null) {
                learner.replicas++;
            }
        }
    }

    /// Each former leader reports its own pin; the newest counts. An old pin that was not followed is void.
    private void readPins(Map<GroupId, PlannedGroup> byId) {
        List<StoreReport.Pin> pins = new ArrayList<>();
        state.reports().forEach(report -> pins.addAll(report.pins()));
        pins.sort(Comparator.comparingLong(StoreReport.Pin::ageMillis));
        Set<GroupId> seen = new HashSet<>();
        for (StoreReport.Pin pin : pins) {
            PlannedGroup group = byId.get(pin.group());
            if (group != null && seen.add(pin.group())) {
                StoreTally target = store(pin.target());
                boolean isFresh = pin.ageMillis() < FRESH_PIN_MILLIS;
                group.pinned = isFresh || target == group.leader ? target : null;
            }
        }
    }

    /// A group is in one pair at a time, so that no group follows an anchor that moves itself. Repairs and pins go first.
    private void pairForMerges(Map<GroupId, PlannedGroup> byId) {
        List<PlannedGroup> anchors =
                groups.stream()
                        .filter(group -> group.report.mergePartner() != null)
                        .sorted(Comparator.comparing(group -> group.report.id()))
                        .toList();
        for (PlannedGroup anchor : anchors) {
            PlannedGroup partner = byId.get(anchor.report.mergePartner());
            if (partner != null
                    && mayPair(anchor)
                    && mayPair(partner)
                    && partner.pinned == null
                    && partner.voters.size() == anchor.voters.size()) {
                partner.anchor = anchor;
                partner.isPaired = true;
                anchor.isPaired = true;
            }
        }
    }

    private static boolean mayPair(PlannedGroup group) {
        return !group.isPaired && group.isHealthy() && group.voters.size() == group.wantedVoters;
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
