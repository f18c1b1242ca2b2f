package io.quorate.raftstore.placement;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.CopyProgress;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.ReplicaSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The services of [ReplicaSurvey] and their bytes (docs/internals/rpc.md).
final class HealthWire {
    static final Network.Service<Question, Answer> HEALTH =
            new Network.Service<>(
                    "store-health",
                    Codecs.versioned(1, Question.class),
                    Codecs.versioned(1, Answer.class));

    /// As [#HEALTH], and also describes the groups that the node leads.
    static final Network.Service<Question, Described> REPLICA_SETS =
            new Network.Service<>(
                    "store-replica-sets",
                    Codecs.versioned(1, Question.class),
                    Codecs.versioned(1, Described.class));

    private static final Codec<List<GroupId>> GROUPS =
            Codecs.versioned(1, Codecs.list(GroupId.class));

    /// Answers with those of the given groups that the node leads with a majority.
    static final Network.Service<List<GroupId>, List<GroupId>> LED =
            new Network.Service<>("store-leads", GROUPS, GROUPS);

    /// Answers with the groups that count on the given node's vote, as far as the answering node's replicas know.
    static final Network.Service<NodeId, List<GroupId>> EXPECTED_VOTES =
            new Network.Service<>(
                    "store-expected-votes", Codecs.versioned(1, NodeId.class), GROUPS);

    /// Answers with what the node's [CopyMeter] knows.
    static final Network.Service<Boolean, List<CopyProgress>> COPIES =
            new Network.Service<>(
                    "store-copy-progress",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Codecs.list(CopyProgress.class)));

    private HealthWire() {}

    /// @param wantsState false from a recovering node, whose question must not cause further ones
    record Question(boolean wantsState) {}

    /// @param callerLags whether a group that the answering node leads cannot count on the caller
    /// @param leaderless the groups in which the node votes and sees no leader with a majority
    record Answer(
            State state,
            int underReplicated,
            boolean callerLags,
            NodeHealth.Use use,
            List<GroupId> leaderless,
            NodeHealth.@Nullable Host host) {}

    /// @param led the groups that the node leads; null stands for the reply of [#HEALTH]
    /// @param unmetRules as in [NodeHealth]
    record Described(@Nullable List<ReplicaSet> led, List<String> unmetRules, Answer answer) {}
}
