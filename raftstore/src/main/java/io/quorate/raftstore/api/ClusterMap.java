package io.quorate.raftstore.api;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.OwnCodec;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The nodes of a cluster and its version. The oracle's group replicates it; a [NodeDirectory] holds a node's copy.
///
/// @param id a random number that tells this cluster from others of the same name; 0 at revision 0
/// @param revision grows with each change; 0 for a list of nodes that was not replicated
/// @param version the active cluster version: every member understands its messages and formats
@OwnCodec
public record ClusterMap(long id, long revision, int version, SortedMap<NodeId, NodeRecord> nodes) {
    static final Codec<ClusterMap> CODEC = Codecs.of(ClusterMap::write, ClusterMap::read);

    public static final ClusterMap EMPTY = of(List.of());

    public ClusterMap {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    }

    /// A map at revision 0.
    public static ClusterMap of(List<NodeRecord> records) {
        TreeMap<NodeId, NodeRecord> nodes = new TreeMap<>();
        records.forEach(node -> nodes.put(node.id(), node));
        return new ClusterMap(0, 0, VersionRange.SUPPORTED.oldest(), nodes);
    }

    /// A map at revision 0, of nodes without addresses and zones.
    public static ClusterMap ofIds(List<NodeId> ids) {
        return of(ids.stream().map(id -> NodeRecord.of(id, "", "")).toList());
    }

    public boolean isReplicated() {
        return revision > 0;
    }

    /// Whether its version is older than all that this release runs at.
    public boolean isRetired() {
        return isReplicated() && version < VersionRange.SUPPORTED.oldest();
    }

    /// The same revision at the oldest supported version, if it is retired.
    public ClusterMap migrated() {
        return isRetired()
                ? new ClusterMap(id, revision, VersionRange.SUPPORTED.oldest(), nodes)
                : this;
    }

    /// The nodes that may hold replicas and run transactions, in order.
    public List<NodeId> members() {
        return nodes.values().stream().filter(NodeRecord::isMember).map(NodeRecord::id).toList();
    }

    public List<NodeId> nodesIn(NodeRecord.State state) {
        return nodes.values().stream()
                .filter(node -> node.state() == state)
                .map(NodeRecord::id)
                .toList();
    }

    public boolean isRemoved(NodeId node) {
        NodeRecord record = nodes.get(node);
        return record != null && record.state() == NodeRecord.State.REMOVED;
    }

    /// Why the node must not run in this cluster with a release of those versions; null if it may.
    public @Nullable QuorateException refusal(NodeId node, VersionRange versions) {
        if (isRemoved(node)) {
            return new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "node %d was removed from the cluster".formatted(node.value()))
                    .withHint(
                            "To add this machine as a new node, start it with an empty data"
                                    + " directory and --join, without --id.");
        }
        return refusal(versions);
    }

    /// Why a release of those versions must not run in this cluster; null if it may.
    public @Nullable QuorateException refusal(VersionRange versions) {
        if (!isReplicated() || versions.contains(version)) {
            return null;
        }
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "the cluster runs at version %d, but this release supports version %s"
                                .formatted(version, versions))
                .withHint(
                        version > versions.newest()
                                ? "Start the release that the other nodes run."
                                : "Stop all nodes, then start them all with this release.");
    }

    public void write(ByteWriter out) {
        out.putLong(id);
        out.putVarLong(revision);
        out.putVarInt(version);
        out.putVarInt(nodes.size());
        nodes.values().forEach(node -> node.write(out));
    }

    public static ClusterMap read(ByteReader in) {
        long id = in.getLong();
        long revision = in.getVarLong();
        int version = in.getVarInt();
        TreeMap<NodeId, NodeRecord> nodes = new TreeMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            NodeRecord node = NodeRecord.read(in);
            nodes.put(node.id(), node);
        }
        return new ClusterMap(id, revision, version, nodes);
    }
}
