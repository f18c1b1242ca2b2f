package io.quorate.sql.placement;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Refuses placement rules for which the cluster has too few nodes.
///
/// Only a rule that is new or has changed is checked. A stored rule that cannot be met thus keeps
/// nobody from using or altering its table, and the cluster's health reports it instead.
public record RuleCheck(ClusterMeta meta) {
    /// Throws 55000 if one of the changes sets a rule that cannot be met.
    public void require(List<RuleChange> changes) {
        Set<List<Object>> checked = new HashSet<>();
        for (RuleChange change : changes) {
            if (needsCheck(change)
                    && checked.add(List.of(change.after(), change.evictsReplicas()))) {
                String shortage = shortageOf(change);
                if (shortage != null) {
                    throw new QuorateException(
                                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                    "the placement rule of %s cannot be met: %s"
                                            .formatted(change.subject(), shortage))
                            .withHint(
                                    "Add nodes, or change replica_zones or replicas. quorate restore lifts such rules with --lift-placement-rules.");
                }
            }
        }
    }

    /// Whether the change sets a rule that cannot be met.
    boolean refuses(RuleChange change) {
        return needsCheck(change) && shortageOf(change) != null;
    }

    /// A number of replicas without zones is checked only at the level that sets it, so a cluster
    /// that has shrunk in a recovery still gets new tables.
    private static boolean needsCheck(RuleChange change) {
        PlacementRule rule = change.after();
        return change.isChanged()
                && (rule.isConfined()
                        || (rule.replicas() > 0
                                && rule.replicas() != change.inherited().replicas()));
    }

    /// New storage can begin without the replicas of dead nodes. Existing replicas need a node to
    /// move to.
    private @Nullable String shortageOf(RuleChange change) {
        return shortageOf(change.after(), /* countsDead= */ !change.evictsReplicas());
    }

    /// Describes the nodes that a rule lacks; null if it has enough.
    @Nullable String shortageOf(PlacementRule rule, boolean countsDead) {
        ClusterNodes membership = meta.membership();
        ClusterMap map = membership.currentMap();
        Map<NodeId, Liveness> liveness = NodeStatus.livenessOf(membership.status());
        List<NodeId> admitted = rule.admittedIn(map);
        long dead =
                countsDead
                        ? 0
                        : admitted.stream()
                                .filter(node -> liveness.get(node) == Liveness.DEAD)
                                .count();
        int needed = rule.nodesNeededIn(map);
        if (admitted.size() - dead >= needed) {
            return null;
        }
        return "%d replicas need %d nodes in %s, which has %d%s"
                .formatted(
                        needed,
                        needed,
                        rule.isConfined()
                                ? "\"" + String.join(",", rule.replicaZones()) + "\""
                                : "the cluster",
                        admitted.size() - dead,
                        dead == 0 ? "" : " that are not dead");
    }
}
