package io.quorate.raftstore.placement;

import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.internal.PlacementRules;
import org.jspecify.annotations.Nullable;

/// Says how many voters a group should have: those of its rule, or one on each node where there are fewer.
///
/// @param rules null while they are unknown
/// @param replicasMin the number for keys without a rule, already limited by the cluster's size
/// @param nodes the active ones
record WantedVoters(@Nullable PlacementRules rules, int replicasMin, int nodes) {
    /// The rows of a dropped table get no further replicas, whatever the rule of their keys is.
    ///
    /// @param keys null for the oracle
    int of(@Nullable KeySpan keys) {
        int ruled =
                rules == null || (keys != null && rules.isVacant(keys))
                        ? 0
                        : rules.ruleOf(keys).replicas();
        return Math.max(replicasMin, Math.min(nodes, ruled));
    }

    /// Whether a node may be among a group's wanted voters.
    ///
    /// @param keys null for the oracle
    /// @param node null if it is unknown here
    boolean admits(@Nullable KeySpan keys, @Nullable NodeRecord node) {
        if (rules == null || node == null) {
            return true;
        }
        return keys == null ? rules.cluster().admits(node.zone()) : rules.admits(keys, node.zone());
    }
}
