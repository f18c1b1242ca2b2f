package io.quorate.server.cli.backup;

import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.node.QuorateNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Scheduled backups, for the commands that run nodes.
public final class ScheduleOptions {
    @Option(
            names = "--backup-to",
            paramLabel = "LOCATION",
            description = "take backups on a schedule, to a directory or to s3://BUCKET/PREFIX")
    private @Nullable String target;

    @Option(
            names = "--backup-every",
            paramLabel = "DURATION",
            description = "the time between backups: 15m, 6h, 1d (default: 1h)")
    private @Nullable String every;

    @Option(
            names = "--backup-full-every",
            paramLabel = "DURATION",
            description = "the time between full backups; the others are incremental (default: 1d)")
    private @Nullable String fullEvery;

    @Option(
            names = "--backup-retain",
            paramLabel = "DURATION",
            description =
                    "delete the backups that no restore to a time within this period needs (default: delete none)")
    private @Nullable String retain;

    @Option(
            names = "--backup-storage",
            paramLabel = "LOCATION",
            description =
                    "an s3://BUCKET/PREFIX besides --backup-to that this node reads and writes for backups and restores")
    private @Nullable String storage;

    @Mixin private LocationOptions location = new LocationOptions();

    private @Nullable BackupSchedule schedule;
    private String storageName = "";

    /// Checks the options and reads the keys and credentials, before anything is changed.
    public void load() throws IOException {
        if (storage != null) {
            try (BackupLocation opened = location.open(storage)) {
                if (!opened.storage().isRemote()) {
                    throw new IllegalArgumentException(
                            "--backup-storage is a location like s3://BUCKET/PREFIX");
                }
                storageName = opened.storage().toString();
            }
        }
        String to = target;
        if (to == null) {
            if (every != null
                    || fullEvery != null
                    || retain != null
                    || (location.isGiven() && storage == null)) {
                throw new IllegalArgumentException(
                        "the --backup and --s3 options need --backup-to");
            }
            return;
        }
        Duration interval =
                Durations.positive("--backup-every", Objects.requireNonNullElse(every, "1h"));
        Duration fullInterval =
                Durations.positive(
                        "--backup-full-every", Objects.requireNonNullElse(fullEvery, "1d"));
        if (fullEvery != null && fullInterval.compareTo(interval) < 0) {
            throw new IllegalArgumentException("--backup-full-every is at least --backup-every");
        }
        Duration retained = retain == null ? null : Durations.positive("--backup-retain", retain);
        try (BackupLocation opened = location.open(to)) {
            schedule =
                    new BackupSchedule(
                            opened.storage().toString(),
                            () -> location.open(to),
                            interval,
                            fullInterval,
                            retained);
        }
    }

    public void start(QuorateNode node) {
        String url = storage;
        if (url != null) {
            node.allowBackupStorage(storageName, () -> location.open(url));
        }
        if (schedule != null) {
            node.scheduleBackups(schedule);
        }
    }
}
