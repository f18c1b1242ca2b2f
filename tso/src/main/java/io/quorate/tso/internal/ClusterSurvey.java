package io.quorate.tso.internal;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.health.HealthFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// What one node has learned by asking the others. SHOW NODES and the console show it, and it is
/// the source of the [HealthFacts].
///
/// @param self the node that has asked
/// @param nodes also those that are no members
/// @param schemaProblems the faults that `self` has found in the catalog
public record ClusterSurvey(
        NodeId self,
        Diagnosis diagnosis,
        List<NodeHealth> nodes,
        Map<NodeId, ClockOffsets> clocks,
        List<String> schemaProblems) {

    public List<NodeHealth> members() {
        return nodes.stream().filter(node -> node.status().node().isMember()).toList();
    }

    /// Lists the faults of a node that make the cluster degraded. Those that belong to no node are
    /// listed for [#self].
    public List<String> problemsOf(NodeHealth node) {
        NodeId id = node.status().node().id();
        List<String> problems = new ArrayList<>(diagnosis.problems(id, node.host()));
        problems.addAll(node.unmetRules());
        ClockOffsets offsets = clocks.get(id);
        if (offsets != null) {
            problems.addAll(offsets.problems());
        }
        if (id.equals(self)) {
            problems.addAll(schemaProblems);
        }
        return problems;
    }

    /// @param hasCommitFailed as in [HealthFacts]
    public HealthFacts facts(boolean hasCommitFailed) {
        return new HealthFacts(
                members().stream().map(this::factsOf).toList(),
                hasCommitFailed,
                members().stream().flatMap(node -> Stream.ofNullable(node.copy())).toList());
    }

    private HealthFacts.Member factsOf(NodeHealth node) {
        NodeRecord member = node.status().node();
        NodeId id = member.id();
        // Until heartbeats miss a silent node, its groups are neither led by another nor
        // leaderless.
        boolean mayLead = node.status().liveness() == Liveness.LIVE || diagnosis.health().isUp(id);
        return new HealthFacts.Member(
                id,
                member.zone(),
                node.state(),
                diagnosis.health().fullDisks().contains(id),
                diagnosis.disconnectedPeers(id),
                Objects.requireNonNullElse(node.underReplicated(), 0),
                Objects.requireNonNullElse(node.unavailable(), 0),
                mayLead ? node.led() : List.of(),
                problemsOf(node));
    }
}
