package io.quorate.raftstore.internal.recovery;

import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.founding.Archive;
import io.quorate.raftstore.log.LogOwner;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Which node of which cluster a data directory belongs to.
///
/// @param clusterId stands for the cluster's name
/// @param charterId tells bootstraps apart: nodes hear only those with the same one
public record StoreIdentity(long clusterId, long charterId, NodeId node) {
    /// Null if the disk has no log.
    public static @Nullable StoreIdentity read(Disk disk) throws IOException {
        LogOwner owner = LogOwner.read(disk);
        return owner == null
                ? null
                : new StoreIdentity(owner.clusterId(), Archive.charterOn(disk), owner.node());
    }

    /// Makes a disk that of the only member of a cluster with this identity. Its first start creates the log.
    public void bootstrap(Disk disk, ClusterMap map) throws IOException {
        Archive.foundAlone(disk, node, charterId);
        NodeDirectory.store(disk, node, map);
    }
}
