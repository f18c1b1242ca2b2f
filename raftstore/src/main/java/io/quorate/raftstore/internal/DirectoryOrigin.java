package io.quorate.raftstore.internal;

import io.quorate.common.env.Disk;
import io.quorate.raftstore.founding.Archive;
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
}
