package io.quorate.sql.ddl.region;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.placement.InheritedRules;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The storage parameter `replicas`. It is part of the table's descriptor, so it changes with the transaction and
/// follows the table through TRUNCATE, rewrites and new indexes.
public final class TableReplicas {
    private static final int DEFAULT = InheritedRules.DEFAULT_REPLICAS;

    private TableReplicas() {}

    /// Begins to decommission a node. Throws 55000 if too few would remain for some rule, in the cluster or in the rule's zones.
    public static void decommission(NodeId node, PlacementRules rules, ClusterNodes membership) {
        ClusterMap map = membership.currentMap();
        List<NodeId> staying =
                membership.status().stream()
                        .filter(each -> each.liveness() == NodeStatus.Liveness.LIVE)
                        .map(each -> each.node().id())
                        .filter(id -> !id.equals(node))
                        .toList();
        for (PlacementRule rule : rules.distinct()) {
            List<NodeId> admitted = rule.admittedIn(map);
            long remaining = admitted.stream().filter(staying::contains).count();
            // Under a rule that cannot be met, any node may hold a replica that has nowhere to go.
            if (rule.isConfined()
                    && (admitted.contains(node)
                            || admitted.size() < InheritedRules.replicasOf(rule))
                    && remaining < InheritedRules.replicasOf(rule)) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot decommission node %d: %d replicas in \"%s\" need %d live nodes there, and %d would remain"
                                        .formatted(
                                                node.value(),
                                                InheritedRules.replicasOf(rule),
                                                String.join(",", rule.replicaZones()),
                                                InheritedRules.replicasOf(rule),
                                                remaining))
                        .withHint(
                                "Add or start a node in these zones first, or change replica_zones. The rows of a dropped table keep their rule until they leave the history window.");
            }
        }
        membership.decommission(node, Math.max(DEFAULT, rules.replicasMax()));
    }

    /// Returns the table with a number of replicas; null resets it. A temporary table is in no
    /// other node's schema, so placement would not see its parameter.
    public static TableDescriptor set(TableDescriptor table, @Nullable String value) {
        if (value != null && Schema.isTemporary(table.schema())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot set \"replicas\" of a temporary table");
        }
        return table.change().replicas(value == null ? 0 : Integer.parseInt(value)).build();
    }

    /// Returns the normal form of a number of replicas. Throws 22023.
    public static String parse(String name, String text) {
        if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) < DEFAULT) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "invalid value for parameter \"" + name + "\": " + text)
                    .withHint("Give a whole number from " + DEFAULT + " to the number of nodes.");
        }
        return Integer.toString(Integer.parseInt(text));
    }

    /// Throws 22023 unless the cluster can have this many replicas.
    public static void requireNodes(int replicas, ClusterMeta meta) {
        int nodes = meta.membership().currentMap().nodesIn(NodeRecord.State.ACTIVE).size();
        if (replicas > nodes) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "%d replicas need %d nodes, but the cluster has %d"
                                    .formatted(replicas, replicas, nodes))
                    .withHint("Add nodes with `quorate node --join` first.");
        }
    }
}
