package io.quorate.raftstore.internal;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Network.Service;
import io.quorate.raftstore.founding.Archive;
import io.quorate.raftstore.founding.ClusterEnv;
import java.io.IOException;

/// What the bootstrap state says of a data directory.
///
/// @param charterId tells bootstraps apart; 0 if the directory knows of none
/// @param id the random number that the directory drew at its first use
/// @param hasLog false if the directory has never held a replica
public record DirectoryOrigin(long charterId, long id, boolean hasLog) {
    public static DirectoryOrigin read(Disk disk) throws IOException {
        return new DirectoryOrigin(
                Archive.charterOn(disk), Archive.numberOf(disk), Archive.hasLog(disk));
    }

    /// Returns a service under the name by which this directory's cluster serves it.
    public <Q, R> Service<Q, R> inCluster(Service<Q, R> service) {
        return new Service<>(
                service.name() + ClusterEnv.suffixOf(charterId),
                service.requests(),
                service.replies());
    }
}
