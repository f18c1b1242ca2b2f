package io.quorate.raftstore.placement.report;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The members of the cluster as one of them sees them at one moment.
public record Roster(SortedMap<NodeId, Sight> nodes) {

    /// @param isSteady whether it has answered for a while, without a miss
    public record Sight(
            NodeRecord record, Liveness liveness, boolean isSteady, Greeting.Stats stats) {
        public boolean isLive() {
            return liveness == Liveness.LIVE;
        }

        boolean canLead() {
            return isLive() && stats.hasRoom() && !stats.isStopping();
        }

        /// Whether the node may be given replicas and leaders.
        public boolean isUsable() {
            return canLead() && record.state() == NodeRecord.State.ACTIVE;
        }
    }

    /// A node that is no member counts as dead.
    public Sight sightOf(NodeId node) {
        Sight sight = nodes.get(node);
        return sight != null
                ? sight
                : new Sight(
                        NodeRecord.of(node, "", "").withState(NodeRecord.State.REMOVED),
                        Liveness.DEAD,
                        false,
                        Greeting.Stats.EMPTY);
    }

    /// Whether a node that was lost can be counted on again.
    public boolean isBack(NodeId node) {
        Sight sight = sightOf(node);
        return sight.isUsable() && sight.isSteady();
    }

    /// Whether a node on other processors could take leaders.
    public boolean hasCapacityBeside(Usage busy) {
        return nodes.values().stream()
                .anyMatch(node -> {
                    Usage usage = node.stats().usage();
                    return node.isUsable()
                            && usage != null
                            && !usage.sharesProcessorsWith(busy)
                            && usage.recent() < Usage.RELIEVED;
                });
    }

    /// False if the live voters with room are no majority, and another live one has none.
    public boolean majorityHasRoom(List<NodeId> voters, Predicate<Greeting.Stats> hasRoom) {
        List<Sight> live = voters.stream().map(this::sightOf).filter(Sight::isLive).toList();
        long withRoom = live.stream().map(Sight::stats).filter(hasRoom).count();
        return withRoom == live.size() || 2 * withRoom > voters.size();
    }

    /// The voter that leads a group instead of `leader`; null if none can. The choice varies with `salt`.
    public @Nullable NodeId heir(Membership members, NodeId leader, long salt) {
        List<NodeId> able =
                members.voters().stream()
                        .filter(voter -> !voter.equals(leader) && sightOf(voter).canLead())
                        .toList();
        List<NodeId> staying = able.stream().filter(voter -> sightOf(voter).isUsable()).toList();
        List<NodeId> heirs = staying.isEmpty() ? able : staying;
        // Salts may all be even.
        int hash = Long.toString(salt).hashCode();
        return heirs.isEmpty() ? null : heirs.get(Math.floorMod(hash, heirs.size()));
    }
}
