package io.quorate.server.backup.schedule;

import io.quorate.server.backup.BackupLocation;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// When the nodes take backups, and where to. Periods count from 1970 in UTC, so an hourly backup is due on the hour.
///
/// @param name the path or URL of the location, without secrets. Nodes that have the same one share the work
/// @param fullEvery if it is not above `every`, all backups are full ones
/// @param retain null to delete no backup
public record BackupSchedule(
        String name,
        Opener location,
        Duration every,
        Duration fullEvery,
        @Nullable Duration retain) {
    /// Called for each backup, so that new credentials and keys need no restart.
    @FunctionalInterface
    public interface Opener {
        BackupLocation open() throws IOException;
    }
}
