package io.quorate.server.backup.schedule;

import java.time.Duration;

/// A recurring piece of a schedule. Each has a row and a lock of its own, so none waits for another.
enum Duty {
    /// Adds a backup to the sequence.
    TURN(""),

    /// Checks the chain, takes a concurrent full backup if one is due, and applies retention.
    RENEWAL("renewal"),

    /// Merges the incremental backups of past hours.
    MERGE("merge");

    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration TURN_RETRY_MAX = Duration.ofMinutes(5);

    /// Well within the ten minutes for which an interrupted full backup can be resumed.
    private static final Duration UPKEEP_RETRY_MAX = Duration.ofMinutes(2);

    private final String label;

    Duty(String label) {
        this.label = label;
    }

    String rowName(BackupSchedule schedule) {
        return this == TURN ? schedule.name() : schedule.name() + '\0' + label;
    }

    String lockName(BackupSchedule schedule) {
        return (this == TURN ? "backup " : "backup-" + label + " ") + schedule.name();
    }

    boolean isPartOf(BackupSchedule schedule) {
        return this != MERGE
                || (schedule.hasIncrementals()
                        && schedule.every().compareTo(schedule.mergeEvery()) < 0);
    }

    /// The duty is due once in each such period.
    long periodMillis(BackupSchedule schedule) {
        return switch (this) {
            case TURN -> schedule.every().toMillis();
            case RENEWAL -> Math.min(schedule.fullEvery().toMillis(), DAY.toMillis());
            case MERGE -> schedule.mergeEvery().toMillis();
        };
    }

    /// The pause after a failure.
    long retryMillis(BackupSchedule schedule) {
        return Math.min(
                (this == TURN ? TURN_RETRY_MAX : UPKEEP_RETRY_MAX).toMillis(),
                periodMillis(schedule) / 4);
    }

    /// A run that was cancelled or put off is repeated in the next period of this length.
    long deferralMillis(BackupSchedule schedule) {
        return (this == TURN ? schedule.every() : schedule.mergeEvery()).toMillis();
    }
}
