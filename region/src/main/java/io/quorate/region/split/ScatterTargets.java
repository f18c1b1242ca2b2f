package io.quorate.region.split;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.RandomSource;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.ZonePaths;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses a node for a replica of a region that a load is about to fill. The next region inherits the choice and replaces
/// another follower, so a load passes over all nodes.
public final class ScatterTargets {
    private ScatterTargets() {}

    /// A node with fewer replicas than a follower that it can replace without crowding a zone; null if there is none, or if
    /// the members are changing. The choice is random, because the counts are a moment old and other loads choose too.
    public static @Nullable NodeId choose(
            List<NodeStatus> nodes,
            Predicate<NodeRecord> takesReplicas,
            Membership members,
            NodeId leader,
            RandomSource random) {
        if (members.isJoint() || members.all().size() != members.voters().size()) {
            return null;
        }
        List<NodeStatus> voters =
                nodes.stream().filter(each -> members.contains(each.node().id())).toList();
        List<NodeStatus> targets =
                nodes.stream()
                        .filter(each -> takesReplicas.test(each.node()) && !voters.contains(each))
                        .filter(each ->
                                voters.stream()
                                        .anyMatch(voter ->
                                                !voter.node().id().equals(leader)
                                                        && mayReplace(each, voter, voters)))
                        .toList();
        return targets.isEmpty() ? null : targets.get(random.nextInt(targets.size())).node().id();
    }

    private static boolean mayReplace(
            NodeStatus target, NodeStatus follower, List<NodeStatus> voters) {
        return target.replicas() < follower.replicas()
                && crowding(target, voters, follower) <= crowding(follower, voters, follower);
    }

    private static long crowding(NodeStatus node, List<NodeStatus> voters, NodeStatus leaving) {
        return voters.stream()
                .filter(voter -> !voter.equals(leaving))
                .mapToLong(voter -> ZonePaths.crowding(voter.node().zone(), node.node().zone()))
                .sum();
    }
}
