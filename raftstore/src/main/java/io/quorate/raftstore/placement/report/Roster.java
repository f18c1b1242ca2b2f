package io.quorate.raftstore.placement.report;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of the cluster as one of them sees them at one moment.
public record Roster(SortedMap<NodeId, Sight> nodes) {
    /// Orders the nodes that could take over leaders, the best first, so that leaders come together.
    public static final Comparator<Sight> BEST_FIRST =
            Comparator.comparingInt(Sight::severity)
                    .thenComparing(node -> !node.isSteady())
                    .thenComparingInt(node -> -node.stats().leaders())
                    .thenComparingInt(node -> -node.stats().replicas())
                    .thenComparing(node -> node.record().id());

    /// @param isSteady whether it has answered for a while, without a miss or a handicap
    /// @param handicap the fault by which it is worse off than others
    public record Sight(
            NodeRecord record,
            Liveness liveness,
            boolean isSteady,
            Greeting.Stats stats,
            @Nullable Fault handicap) {
        public Sight(NodeRecord record, Liveness liveness, boolean isSteady, Greeting.Stats stats) {
            this(record, liveness, isSteady, stats, null);
        }

        /// How badly it would lead. A slow leader serves all nodes, one with broken links some, and a stalled one none.
        int severity() {
            return switch (handicap) {
                case null -> 0;
                case SLOW_DISK, PAUSES, SLOW_LINKS -> 1;
                case BROKEN_LINKS -> 2;
                case STALLED_DISK -> 3;
            };
        }

        public boolean isLive() {
            return liveness == Liveness.LIVE;
        }

        boolean canLead() {
            return isLive() && stats.hasRoom() && !stats.isStopping();
        }

        /// Whether the node may be given replicas. For leaders, see [Roster#mayLead].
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

    /// Whether a node may be given leaders: it is usable, and no usable node is better off.
    public boolean mayLead(Sight node) {
        return node.isUsable()
                && (node.handicap() == null
                        || nodes.values().stream().noneMatch(other -> isBetterOff(other, node)));
    }

    /// One of the voters that are best off; null unless they are better off than `leader`. Each attempt takes the next.
    public @Nullable NodeId refuge(Membership members, NodeId leader, int attempt) {
        Sight own = sightOf(leader);
        List<Sight> better =
                bestOff(
                        members.voters().stream()
                                .map(this::sightOf)
                                .filter(voter -> isBetterOff(voter, own))
                                .sorted(BEST_FIRST)
                                .toList());
        return better.isEmpty() ? null : better.get(attempt % better.size()).record().id();
    }

    private static boolean isBetterOff(Sight node, Sight than) {
        return node.isUsable() && node.severity() < than.severity();
    }

    private static List<Sight> bestOff(List<Sight> nodes) {
        int least = nodes.stream().mapToInt(Sight::severity).min().orElse(0);
        return nodes.stream().filter(node -> node.severity() == least).toList();
    }

    /// Whether a node on other processors could take leaders.
    public boolean hasCapacityBeside(Usage busy) {
        return usagesBeside(busy).anyMatch(usage -> usage.recent() < Usage.RELIEVED);
    }

    /// Whether a node that may lead runs on other processors than the one with this usage.
    public boolean hasProcessorsBeside(Usage own) {
        return usagesBeside(own).findAny().isPresent();
    }

    private Stream<Usage> usagesBeside(Usage own) {
        return nodes.values().stream()
                .filter(this::mayLead)
                .flatMap(node -> Stream.ofNullable(node.stats().usage()))
                .filter(usage -> !usage.sharesProcessorsWith(own));
    }

    /// False if the live voters with room are no majority, and another live one has none.
    public boolean majorityHasRoom(List<NodeId> voters, Predicate<Greeting.Stats> hasRoom) {
        List<Sight> live = voters.stream().map(this::sightOf).filter(Sight::isLive).toList();
        long withRoom = live.stream().map(Sight::stats).filter(hasRoom).count();
        return withRoom == live.size() || 2 * withRoom > voters.size();
    }

    /// The voter that leads a group instead of `leader`; null if none can. The choice varies with `salt`.
    public @Nullable NodeId heir(Membership members, NodeId leader, long salt) {
        List<Sight> able =
                members.voters().stream()
                        .filter(voter -> !voter.equals(leader))
                        .map(this::sightOf)
                        .filter(Sight::canLead)
                        .toList();
        List<Sight> staying = able.stream().filter(Sight::isUsable).toList();
        List<Sight> heirs = bestOff(staying.isEmpty() ? able : staying);
        // Salts may all be even.
        int hash = Long.toString(salt).hashCode();
        return heirs.isEmpty() ? null : heirs.get(Math.floorMod(hash, heirs.size())).record().id();
    }
}
