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
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.ddl.placement.InheritedRules;
import io.quorate.sql.parse.ast.Option;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.List;

/// The storage parameter `replicas`. It is part of the table's descriptor, so it changes with the transaction and
/// follows the table through TRUNCATE, rewrites and new indexes.
public final class TableReplicas {
    private static final String PARAMETER = TablePlacement.REPLICAS;
    private static final int DEFAULT = InheritedRules.DEFAULT_REPLICAS;

    private TableReplicas() {}

    /// The options that are not about replicas.
    public static List<Option> others(List<Option> options) {
        return options.stream().filter(option -> !option.name().equals(PARAMETER)).toList();
    }

    /// The number that the options set; `current` if they set none.
    public static int set(List<Option> options, int current, ClusterMeta meta) {
        List<Option> given =
                options.stream().filter(option -> option.name().equals(PARAMETER)).toList();
        if (given.size() > 1) {
            throw invalid("parameter \"replicas\" specified more than once", given.getLast());
        }
        return given.isEmpty() ? current : checked(given.getFirst(), meta);
    }

    /// The number after RESET of the options.
    public static int reset(List<Option> options, int current) {
        return others(options).size() < options.size() ? 0 : current;
    }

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

    /// A temporary table is in no other node's schema, so placement would not see its parameter.
    public static void refuseOfTemporary(String schema, int replicas) {
        if (replicas > 0 && Schema.isTemporary(schema)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot set \"replicas\" of a temporary table");
        }
    }

    private static int checked(Option option, ClusterMeta meta) {
        try {
            return checked(option.text(), meta);
        } catch (QuorateException invalid) {
            throw invalid.withPosition(option.position());
        }
    }

    /// Reads a number of replicas. Throws 22023 unless the cluster can have that many.
    static int checked(String text, ClusterMeta meta) {
        if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) < DEFAULT) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "invalid value for parameter \"replicas\": " + text)
                    .withHint("Give a whole number from " + DEFAULT + " to the number of nodes.");
        }
        int replicas = Integer.parseInt(text);
        ClusterNodes membership = meta.membership();
        int nodes =
                membership == null
                        ? meta.nodes().size()
                        : membership.currentMap().nodesIn(NodeRecord.State.ACTIVE).size();
        if (replicas > nodes) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "%d replicas need %d nodes, but the cluster has %d"
                                    .formatted(replicas, replicas, nodes))
                    .withHint("Add nodes with `quorate node --join` first.");
        }
        return replicas;
    }

    private static QuorateException invalid(String message, Option option) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message)
                .withPosition(option.position());
    }
}
