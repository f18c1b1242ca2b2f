package io.quorate.raftstore.api;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import java.util.Locale;

/// One node in the [ClusterMap].
///
/// @param address `host:port` at which other nodes reach it; empty for nodes that share a process
/// @param zone its failure domain; empty if it has none
/// @param versions the cluster versions at which its release can run
public record NodeRecord(
        NodeId id, String address, String zone, State state, VersionRange versions) {

    /// The order is that of the stored bytes.
    public enum State {
        /// Has an id, but has not started yet. It holds no data and runs no transactions.
        JOINING,
        ACTIVE,
        /// Serves clients while its replicas move away.
        DECOMMISSIONING,
        /// Left for good. Its id is never used again.
        REMOVED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// An active node of this release.
    public static NodeRecord of(NodeId id, String address, String zone) {
        return new NodeRecord(id, address, zone, State.ACTIVE, VersionRange.SUPPORTED);
    }

    /// Whether the node may hold replicas and run transactions.
    public boolean isMember() {
        return state == State.ACTIVE || state == State.DECOMMISSIONING;
    }

    public NodeRecord withState(State other) {
        return new NodeRecord(id, address, zone, other, versions);
    }

    public NodeRecord withNewestVersion(int newest) {
        return new NodeRecord(
                id, address, zone, state, new VersionRange(versions.oldest(), newest));
    }

    public void write(ByteWriter out) {
        Codecs.of(NodeRecord.class).write(this, out);
    }

    public static NodeRecord read(ByteReader in) {
        return Codecs.of(NodeRecord.class).read(in);
    }
}
