package io.quorate.raftstore.log;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.log.LogFormat.SegmentHeader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The node and the cluster that a log belongs to.
public record LogOwner(long clusterId, NodeId node) {
    /// By the first segment with a readable header; null if there is none.
    public static @Nullable LogOwner read(Disk disk) throws IOException {
        for (String name : disk.list(LogFormat.DIRECTORY)) {
            if (name.endsWith(LogFormat.SUFFIX)) {
                try (DiskFile file = disk.open(LogFormat.DIRECTORY + "/" + name)) {
                    SegmentHeader header = new SegmentScanner(file).header();
                    if (header != null) {
                        return new LogOwner(header.clusterId(), new NodeId(header.node()));
                    }
                }
            }
        }
        return null;
    }
}
