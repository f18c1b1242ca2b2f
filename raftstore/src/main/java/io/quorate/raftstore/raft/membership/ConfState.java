package io.quorate.raftstore.raft.membership;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.progress.Members;
import io.quorate.raftstore.raft.progress.Members.Role;
import io.quorate.raftstore.raft.quorum.Majority;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The membership of a group, as persisted and as carried by snapshots. Ids are sorted, unique.
///
/// @param voters who votes; in a joint configuration, the incoming half
/// @param votersOutgoing the outgoing half of a joint configuration, empty otherwise
/// @param learners who replicates without voting
/// @param learnersNext voters of the outgoing half that become learners when it is left
/// @param autoLeave whether the leader leaves the joint configuration by itself
public record ConfState(
        List<Long> voters,
        List<Long> votersOutgoing,
        List<Long> learners,
        List<Long> learnersNext,
        boolean autoLeave) {

    /// No member at all: a replica that waits for a snapshot to tell it where it belongs.
    public static final ConfState EMPTY = ofVoters(List.of());

    public ConfState {
        voters = List.copyOf(voters);
        votersOutgoing = List.copyOf(votersOutgoing);
        learners = List.copyOf(learners);
        learnersNext = List.copyOf(learnersNext);
    }

    /// A plain configuration of voters only.
    public static ConfState ofVoters(List<Long> voters) {
        return new ConfState(voters, List.of(), List.of(), List.of(), false);
    }

    public static ConfState of(Members members) {
        List<Long> nonVoters = members.withRole(Role.LEARNER);
        return new ConfState(
                members.withRole(Role.VOTER),
                Arrays.stream(members.quorum().outgoing().voters()).boxed().toList(),
                nonVoters.stream().filter(members::isLearner).toList(),
                nonVoters.stream().filter(members.quorum()::contains).toList(),
                members.autoLeave());
    }

    public Members toMembers() {
        Map<Long, Role> roles = new TreeMap<>();
        learners.forEach(peer -> roles.put(peer, Role.LEARNER));
        learnersNext.forEach(peer -> roles.put(peer, Role.LEARNER));
        Check.that(
                Collections.disjoint(roles.keySet(), voters)
                        && Collections.disjoint(learners, votersOutgoing)
                        && votersOutgoing.containsAll(learnersNext),
                "each peer has one role: %s",
                this);
        voters.forEach(peer -> roles.put(peer, Role.VOTER));
        return new Members(roles, Majority.of(votersOutgoing), autoLeave);
    }
}
