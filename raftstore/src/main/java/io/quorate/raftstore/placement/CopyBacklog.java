package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.StoreReport;
import io.quorate.raftstore.placement.scheduler.ClusterState;
import io.quorate.raftstore.placement.scheduler.Operator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Estimates how many bytes of replicas each node has yet to receive or to give up.
///
/// A node that is being decommissioned gives up all that it holds. A node that receives replicas gets the larger of two amounts:
/// its part of the voters that are missing or on their way, and what it lacks of an even share of the data.
final class CopyBacklog {
    /// An empty replica takes as long to move as this many bytes.
    private static final long REPLICA_BYTES = 1 << 20;

    private final ClusterState state;
    private final List<NodeRecord> staying;
    private final WantedVoters wanted;

    /// The bytes in which each node votes.
    private final Map<NodeId, Long> held = new TreeMap<>();

    /// Has an entry for each node that receives replicas.
    private final Map<NodeId, Long> incoming = new TreeMap<>();

    private long oneReplicaBytes;
    private long allReplicasBytes;

    private CopyBacklog(ClusterState state) {
        this.state = state;
        staying =
                state.roster().nodes().values().stream()
                        .filter(node -> node.liveness() != Liveness.DEAD)
                        .map(Roster.Sight::record)
                        .filter(node -> node.state() == NodeRecord.State.ACTIVE)
                        .toList();
        wanted =
                new WantedVoters(
                        state.rules(),
                        Math.min(state.config().replicas(), staying.size()),
                        staying.size());
    }

    /// Returns the bytes of the nodes that have a backlog.
    static SortedMap<NodeId, Long> of(ClusterState state, List<Operator> planned) {
        CopyBacklog backlog = new CopyBacklog(state);
        for (StoreReport report : state.reports()) {
            for (int i = 0; i < report.led().size(); i++) {
                long bytes = report.sizes().led().get(i).bytes();
                backlog.count(report.led().get(i), REPLICA_BYTES + bytes);
            }
        }
        planned.forEach(backlog::count);
        return backlog.bytesLeft();
    }

    private void count(GroupReport group, long bytes) {
        Membership members = group.members();
        int voters = wanted.of(group.keys());
        oneReplicaBytes += bytes;
        allReplicasBytes += voters * bytes;
        members.voters().forEach(node -> held.merge(node, bytes, Long::sum));
        members.learners().forEach(node -> incoming.merge(node, bytes, Long::sum));
        int missing = voters - members.all().size();
        if (missing > 0) {
            List<NodeRecord> outsiders =
                    staying.stream().filter(node -> !members.contains(node.id())).toList();
            for (NodeRecord node : outsiders) {
                incoming.merge(node.id(), bytes * missing / outsiders.size(), Long::sum);
            }
        }
    }

    private void count(Operator operator) {
        if (operator.step() instanceof Operator.ChangeMembers(MemberChange change)) {
            for (MemberChange.Part part : change.parts()) {
                if (part.kind() == MemberChange.Kind.ADD_LEARNER) {
                    incoming.putIfAbsent(part.node(), REPLICA_BYTES);
                }
            }
        }
    }

    private SortedMap<NodeId, Long> bytesLeft() {
        SortedMap<NodeId, Long> left = new TreeMap<>();
        for (NodeRecord node : staying) {
            Long bytes = incoming.get(node.id());
            if (bytes != null && state.roster().sightOf(node.id()).isLive()) {
                left.put(
                        node.id(),
                        Math.max(bytes, shareOf(node) - held.getOrDefault(node.id(), 0L)));
            }
        }
        held.forEach((node, bytes) -> {
            if (state.roster().sightOf(node).record().state() == NodeRecord.State.DECOMMISSIONING) {
                left.put(node, bytes);
            }
        });
        return left;
    }

    /// Where there are enough zones, the nodes of a zone share one replica of each group.
    private long shareOf(NodeRecord node) {
        long zones = staying.stream().map(NodeRecord::zone).distinct().count();
        long sharers =
                zones < state.config().replicas()
                        ? 1
                        : staying.stream().filter(each -> each.zone().equals(node.zone())).count();
        return Math.min(allReplicasBytes / staying.size(), oneReplicaBytes / sharers);
    }
}
