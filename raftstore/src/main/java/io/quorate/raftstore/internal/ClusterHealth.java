package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The disks, pauses and links of all members, as one node knows them. Immutable.
///
/// Each node measures itself and its own links. Heartbeats spread the figures, through a third node where a link is down.
///
/// @param foreign the members that run with the data of another cluster
/// @param fullDisks the running members that take no new data
public record ClusterHealth(
        SortedMap<NodeId, Member> members, List<Foreign> foreign, List<NodeId> fullDisks) {
    public static final ClusterHealth EMPTY = new ClusterHealth(Collections.emptySortedMap());

    public ClusterHealth(SortedMap<NodeId, Member> members) {
        this(members, List.of(), List.of());
    }

    /// A node of another cluster. Clusters are named by the ids of their bootstraps.
    public record Foreign(NodeId node, long cluster, long ownCluster) {}

    /// @param isUp whether this node reaches it, or hears of a node that does
    /// @param vitals null without a recent report
    /// @param faults the most severe first. All members may have the same fault
    /// @param handicap the fault by which it is worse off than a majority, so that leaders leave it; null if it may lead
    /// @param links from this member to the others; those that are unknown are missing
    public record Member(
            NodeId id,
            boolean isUp,
            @Nullable Vitals vitals,
            List<Fault> faults,
            @Nullable Fault handicap,
            SortedMap<NodeId, Link> links) {
        public boolean has(Fault fault) {
            return faults.contains(fault);
        }
    }

    /// What a node measures of itself, over the last five to ten seconds.
    ///
    /// @param syncMicros the typical time of a sync of the Raft log
    /// @param pendingSyncMillis the age of the write or sync that is under way; 0 if there is none
    /// @param pauseMillis for how much of each second the process did not run
    public record Vitals(long syncMicros, long pendingSyncMillis, long pauseMillis) {}

    /// One direction between two nodes.
    ///
    /// @param isUp whether the heartbeats of `from` arrive at `to`
    /// @param roundTripMicros null if their answers do not come back
    public record Link(NodeId from, NodeId to, boolean isUp, @Nullable Long roundTripMicros) {}

    /// In descending severity.
    public enum Fault {
        /// A sync has been under way for seconds. The node ends if that lasts.
        STALLED_DISK("stalled disk"),
        /// Is not connected with some node that is up.
        BROKEN_LINKS("broken links"),
        SLOW_DISK("slow disk"),
        /// The process keeps pausing, or gets too little processor time.
        PAUSES("pauses"),
        /// Takes far longer to reach some node than that node takes to reach a majority.
        SLOW_LINKS("slow links");

        private final String label;

        Fault(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    /// Adds what [ForeignNodes] has last found, except for nodes that have come up since.
    public ClusterHealth withForeign(List<Foreign> found) {
        return new ClusterHealth(
                members, found.stream().filter(each -> !isUp(each.node())).toList(), fullDisks);
    }

    public ClusterHealth withFullDisks(List<NodeId> nodes) {
        return new ClusterHealth(members, foreign, nodes);
    }

    public @Nullable Member member(NodeId node) {
        return members.get(node);
    }

    public boolean isUp(NodeId node) {
        Member member = members.get(node);
        return member != null && member.isUp();
    }

    /// Null if it is unknown.
    public @Nullable Link link(NodeId from, NodeId to) {
        Member member = members.get(from);
        return member == null ? null : member.links().get(to);
    }

    /// All known links, ordered by `from` and `to`.
    public List<Link> links() {
        return members.values().stream().flatMap(each -> each.links().values().stream()).toList();
    }

    /// Whether both are up, and neither direction is known to be down.
    public boolean areConnected(NodeId one, NodeId other) {
        Link there = link(one, other);
        Link back = link(other, one);
        return isUp(one)
                && isUp(other)
                && (there == null || there.isUp())
                && (back == null || back.isUp());
    }

    public List<NodeId> nodesWith(Fault fault) {
        return members.values().stream().filter(each -> each.has(fault)).map(Member::id).toList();
    }
}
