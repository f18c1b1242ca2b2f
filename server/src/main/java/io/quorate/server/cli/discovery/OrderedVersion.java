package io.quorate.server.cli.discovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Disk;
import io.quorate.common.env.WholeFile;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.node.QuorateNode;
import java.io.IOException;

/// The version of PostgreSQL that `quorate init` has ordered. A node keeps it in a file until the
/// cluster has that version, and serves no client before. So neither a crash nor an interrupted
/// command leaves a cluster with the default version.
public final class OrderedVersion {
    static final String FILE = "postgres-version";

    private final WholeFile file;

    public OrderedVersion(Disk disk) {
        file = new WholeFile(disk, "raft", FILE);
    }

    /// Replaces an earlier order. The default version needs no file.
    void store(int major) throws IOException {
        if (major != ClusterPostgresVersion.DEFAULT) {
            ByteWriter content = new ByteWriter();
            content.putVarInt(major);
            file.replace(content);
        } else if (file.read() != null) {
            file.delete();
        }
    }

    /// Carries out the order, if there is one. Call it before the node listens.
    ///
    /// @param awaitCluster returns once the cluster answers
    public void apply(QuorateNode node, Runnable awaitCluster) throws IOException {
        ByteSlice content = file.read();
        if (content != null) {
            awaitCluster.run();
            node.postgresVersion().initialize(new ByteReader(content).getVarInt());
            file.delete();
        }
    }
}
