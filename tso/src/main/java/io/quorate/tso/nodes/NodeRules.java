package io.quorate.tso.nodes;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeRecord.State;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies a [NodeChange] to the cluster map. Part of the oracle's state machine, so the outcome must not depend on the
/// release that computes it.
public final class NodeRules {
    private NodeRules() {}

    public static NodeOutcome apply(ClusterMap map, NodeChange change) {
        return switch (change) {
            case NodeChange.Join join -> join(map, join);
            case NodeChange.Register(NodeRecord node, ClusterMap seed) ->
                    register(map.isReplicated() ? map : seed, node);
            case NodeChange.Decommission(NodeId node, int activeMin) ->
                    decommission(map, node, activeMin);
            case NodeChange.Recommission(NodeId node) ->
                    map.isRemoved(node)
                            ? new NodeOutcome.Refused(
                                    "node %d is already removed".formatted(node.value()),
                                    "Add the machine as a new node, with an empty data directory and --join.")
                            : leaveDecommissioning(map, node, State.ACTIVE);
            case NodeChange.Remove(NodeId node) -> leaveDecommissioning(map, node, State.REMOVED);
        };
    }

    /// A node that asks again before it has started gets the same id.
    private static NodeOutcome join(ClusterMap map, NodeChange.Join join) {
        if (!map.isReplicated()) {
            return new NodeOutcome.Refused(
                    "the cluster has not started yet", "Start a majority of its nodes first.");
        }
        QuorateException refusal = map.refusal(join.versions());
        if (refusal != null) {
            return NodeOutcome.Refused.of(refusal);
        }
        NodeRecord holder = holderOf(map, join.address());
        if (holder != null && holder.state() != State.JOINING) {
            return addressTaken(holder);
        }
        NodeId id = holder != null ? holder.id() : new NodeId(map.nodes().lastKey().value() + 1);
        return put(
                map,
                new NodeRecord(id, join.address(), join.zone(), State.JOINING, join.versions()));
    }

    private static NodeOutcome register(ClusterMap map, NodeRecord node) {
        QuorateException refusal = map.refusal(node.id(), node.versions());
        if (refusal != null) {
            return NodeOutcome.Refused.of(refusal);
        }
        NodeRecord known = map.nodes().get(node.id());
        NodeRecord holder = holderOf(map, node.address());
        if (known == null && holder != null) {
            return addressTaken(holder);
        }
        return put(
                map,
                node.withState(known != null && known.isMember() ? known.state() : State.ACTIVE));
    }

    private static NodeOutcome decommission(ClusterMap map, NodeId id, int activeMin) {
        NodeRecord node = map.nodes().get(id);
        if (node == null) {
            return unknown(id);
        }
        int remaining = map.nodesIn(State.ACTIVE).size() - 1;
        return switch (node.state()) {
            case JOINING -> put(map, node.withState(State.REMOVED));
            case ACTIVE ->
                    remaining >= activeMin
                            ? put(map, node.withState(State.DECOMMISSIONING))
                            : new NodeOutcome.Refused(
                                    "cannot decommission node %d: %d replicas need %d nodes, and %d would remain"
                                            .formatted(id.value(), activeMin, activeMin, remaining),
                                    "Add a node with `quorate node --join` first.");
            case DECOMMISSIONING, REMOVED -> new NodeOutcome.Done(map, id);
        };
    }

    private static NodeOutcome leaveDecommissioning(ClusterMap map, NodeId id, State next) {
        NodeRecord node = map.nodes().get(id);
        if (node == null) {
            return unknown(id);
        }
        return node.state() == State.DECOMMISSIONING
                ? put(map, node.withState(next))
                : new NodeOutcome.Done(map, id);
    }

    /// The cluster version rises to the newest that all members support, and never falls.
    private static NodeOutcome put(ClusterMap map, NodeRecord node) {
        if (map.isReplicated() && node.equals(map.nodes().get(node.id()))) {
            return new NodeOutcome.Done(map, node.id());
        }
        TreeMap<NodeId, NodeRecord> nodes = new TreeMap<>(map.nodes());
        nodes.put(node.id(), node);
        int common =
                nodes.values().stream()
                        .filter(NodeRecord::isMember)
                        .mapToInt(member -> member.versions().newest())
                        .min()
                        .orElse(0);
        return new NodeOutcome.Done(
                new ClusterMap(
                        map.id(), map.revision() + 1, Math.max(map.version(), common), nodes),
                node.id());
    }

    private static @Nullable NodeRecord holderOf(ClusterMap map, String address) {
        return map.nodes().values().stream()
                .filter(node -> node.state() != State.REMOVED)
                .filter(node -> !address.isEmpty() && node.address().equals(address))
                .findFirst()
                .orElse(null);
    }

    private static NodeOutcome addressTaken(NodeRecord holder) {
        int id = holder.id().value();
        return new NodeOutcome.Refused(
                "node %d already has the address %s".formatted(id, holder.address()),
                "Choose another address. To rebuild node %d after it lost its data, start it with --id %d."
                        .formatted(id, id));
    }

    private static NodeOutcome unknown(NodeId node) {
        return new NodeOutcome.Refused(
                "node %d does not exist".formatted(node.value()), "SHOW NODES lists the nodes.");
    }
}
