package io.quorate.tso.nodes;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;

/// A change of the cluster map. Each may be applied twice.
public sealed interface NodeChange {
    /// Gives a new node its id.
    record Join(String address, String zone, VersionRange versions) implements NodeChange {}

    /// A node has started, with this address, zone and release.
    ///
    /// @param seed the map that the cluster begins with, if it has none yet
    record Register(NodeRecord node, ClusterMap seed) implements NodeChange {}

    /// @param activeMin how many active nodes must remain
    record Decommission(NodeId node, int activeMin) implements NodeChange {}

    /// Cancels a decommission that has not finished.
    record Recommission(NodeId node) implements NodeChange {}

    /// A decommissioning node holds nothing any more.
    record Remove(NodeId node) implements NodeChange {}

    default void write(ByteWriter out) {
        switch (this) {
            case Join(String address, String zone, VersionRange versions) -> {
                out.putByte(1);
                out.putString(address);
                out.putString(zone);
                versions.write(out);
            }
            case Register(NodeRecord node, ClusterMap seed) -> {
                out.putByte(2);
                node.write(out);
                seed.write(out);
            }
            case Decommission(NodeId node, int activeMin) -> {
                out.putByte(3);
                out.putVarInt(node.value());
                out.putVarInt(activeMin);
            }
            case Recommission(NodeId node) -> {
                out.putByte(4);
                out.putVarInt(node.value());
            }
            case Remove(NodeId node) -> {
                out.putByte(5);
                out.putVarInt(node.value());
            }
        }
    }

    static NodeChange read(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 -> new Join(in.getString(), in.getString(), VersionRange.read(in));
            case 2 -> new Register(NodeRecord.read(in), ClusterMap.read(in));
            case 3 -> new Decommission(new NodeId(in.getVarInt()), in.getVarInt());
            case 4 -> new Recommission(new NodeId(in.getVarInt()));
            case 5 -> new Remove(new NodeId(in.getVarInt()));
            default -> throw new CorruptBytes("unknown kind of node change " + kind);
        };
    }
}
