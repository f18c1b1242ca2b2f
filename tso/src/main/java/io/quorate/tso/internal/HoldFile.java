package io.quorate.tso.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.WholeFile;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.io.IOException;

/// Stores the cluster version at which a node holds an upgrade. The file has no effect once the cluster is past that
/// version, and releases up to 0.3.0 ignore it.
public final class HoldFile {
    /// Stands for a missing file, and is above every version.
    public static final int NONE = Integer.MAX_VALUE;

    private static final int FORMAT = 1;

    private HoldFile() {}

    /// Takes effect at the node's next start.
    public static void write(Disk disk, int version) {
        ByteWriter out = new ByteWriter();
        out.putByte(FORMAT);
        out.putVarInt(version);
        try {
            file(disk).replace(out);
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    public static int read(Disk disk) {
        try {
            ByteSlice content = file(disk).read();
            if (content == null) {
                return NONE;
            }
            ByteReader in = new ByteReader(content);
            int format = in.getByte();
            if (format != FORMAT) {
                throw new CorruptBytes("raft/hold has the unknown format " + format);
            }
            int version = in.getVarInt();
            in.expectEnd();
            return version;
        } catch (IOException failure) {
            throw unusable(failure);
        }
    }

    private static WholeFile file(Disk disk) {
        return new WholeFile(disk, "raft", "hold");
    }

    private static QuorateException unusable(IOException cause) {
        return new QuorateException(
                ErrorCode.IO_ERROR, "cannot use the file raft/hold: " + cause.getMessage(), cause);
    }
}
