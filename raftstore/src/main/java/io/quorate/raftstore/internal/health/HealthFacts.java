package io.quorate.raftstore.internal.health;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.CopyProgress;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything that [HealthJudgement] goes by.
///
/// @param members in the order of their ids
/// @param hasCommitFailed whether the node that gathered the facts has found that it cannot commit
/// @param copies of the members that receive replicas or are being decommissioned
public record HealthFacts(
        List<Member> members, boolean hasCommitFailed, List<CopyProgress> copies) {
    public HealthFacts(List<Member> members, boolean hasCommitFailed) {
        this(members, hasCommitFailed, List.of());
    }

    /// @param zone a path such as `eu/a`; empty if the node has none
    /// @param disconnected the running nodes with which its link is broken
    /// @param underReplicated how many of the groups that it leads lack a voter that is up to date
    /// @param unavailable its share of the groups that have no leader with a majority
    /// @param led the groups that it leads; null if it may lead groups that it has not described
    /// @param problems the faults that make the cluster degraded, in words
    public record Member(
            NodeId id,
            String zone,
            State state,
            boolean isDiskFull,
            List<NodeId> disconnected,
            int underReplicated,
            int unavailable,
            @Nullable List<ReplicaSet> led,
            List<String> problems) {}

    /// Returns the facts that a node has without asking another one. They include no group.
    public static HealthFacts ofHeartbeats(ClusterHealth health) {
        Diagnosis diagnosis = new Diagnosis(health);
        List<Member> members = new ArrayList<>();
        for (ClusterHealth.Member member : health.members().values()) {
            NodeId id = member.id();
            State ifUp = member.has(ClusterHealth.Fault.STALLED_DISK) ? State.STALLED : State.LIVE;
            members.add(
                    new Member(
                            id,
                            "",
                            member.isUp() ? ifUp : State.UNREACHABLE,
                            health.fullDisks().contains(id),
                            diagnosis.disconnectedPeers(id),
                            0,
                            0,
                            null,
                            diagnosis.problems(id, null)));
        }
        return new HealthFacts(members, false);
    }
}
