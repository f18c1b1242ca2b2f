package io.quorate.server.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.WholeFile;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.internal.recovery.StoreIdentity;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What a confirmed recovery has decided, and how far it has come. Kept in the new node's directory.
///
/// @param fingerprint of the data that is being copied
/// @param node of the new cluster
/// @param map with all former nodes removed
/// @param firstId of the new regions
public record Journal(
        Step step, long fingerprint, StoreIdentity node, ClusterMap map, long firstId) {
    public static final String DIRECTORY = "recovery";

    private static final int VERSION = 1;

    /// The order is that of the stored bytes.
    public enum Step {
        COPYING,
        CHECKING,
        DONE
    }

    /// Null where no recovery was confirmed.
    public static @Nullable Journal read(Disk disk) throws IOException {
        ByteSlice content = fileOn(disk).read();
        if (content == null) {
            return null;
        }
        ByteReader in = new ByteReader(content);
        int version = in.getByte();
        int step = in.getByte();
        if (version != VERSION || step >= Step.values().length) {
            throw new CorruptBytes("the journal of the recovery is of another release");
        }
        Journal journal =
                new Journal(
                        Step.values()[step],
                        in.getLong(),
                        new StoreIdentity(in.getLong(), in.getLong(), new NodeId(in.getVarInt())),
                        ClusterMap.read(in),
                        in.getVarLong());
        in.expectEnd();
        return journal;
    }

    /// Saves it at that step.
    public Journal save(Disk disk, Step next) throws IOException {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putByte(next.ordinal());
        out.putLong(fingerprint);
        out.putLong(node.clusterId());
        out.putLong(node.charterId());
        out.putVarInt(node.node().value());
        map.write(out);
        out.putVarLong(firstId);
        fileOn(disk).replace(out);
        return new Journal(next, fingerprint, node, map, firstId);
    }

    private static WholeFile fileOn(Disk disk) {
        return new WholeFile(disk, DIRECTORY, "journal");
    }
}
