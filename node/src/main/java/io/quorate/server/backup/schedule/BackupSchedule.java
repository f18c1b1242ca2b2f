package io.quorate.server.backup.schedule;

import io.quorate.server.backup.BackupLocation;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// When the nodes take backups, and where to. Periods count from 1970 in UTC, so an hourly backup is due on the hour.
///
/// @param name the path or URL of the location, without secrets. Nodes that have the same one share the work
/// @param fullEvery if it is not above `every`, all backups are full ones
/// @param mergeEvery the incremental backups of each such period are merged into one
/// @param retain null to delete no backup
public record BackupSchedule(
        String name,
        Opener location,
        Duration every,
        Duration fullEvery,
        Duration mergeEvery,
        @Nullable Duration retain) {
    /// A schedule that merges the backups of each hour.
    public BackupSchedule(
            String name,
            Opener location,
            Duration every,
            Duration fullEvery,
            @Nullable Duration retain) {
        this(name, location, every, fullEvery, Duration.ofHours(1), retain);
    }

    boolean hasIncrementals() {
        return every.compareTo(fullEvery) < 0;
    }

    /// How long the cluster keeps the versions for the next incremental backup. With a short interval, the
    /// chain still outlasts an outage of the storage of two hours.
    Duration keepHistory() {
        Duration longer = every.compareTo(mergeEvery) > 0 ? every : mergeEvery;
        return hasIncrementals() ? longer.multipliedBy(2) : Duration.ZERO;
    }

    /// Called for each backup, so that new credentials and keys need no restart.
    @FunctionalInterface
    public interface Opener {
        BackupLocation open() throws IOException;
    }
}
