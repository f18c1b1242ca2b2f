package io.quorate.raftstore.internal.health;

import io.quorate.common.metrics.Metrics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How much the loss of the whole cluster would cost now, as a node with a backup schedule knows it.
///
/// @param ageSeconds of the newest scheduled backup; null if the node knows of none
public record RecoveryPoint(@Nullable Long ageSeconds) {
    public static final String AGE = "quorate_server_backup_age_seconds";
    public static final String TIMESTAMP = "quorate_server_backup_timestamp_seconds";
    public static final String INTERVAL = "quorate_server_backup_interval_seconds";

    private static final String TOPIC = "recovery point";

    /// Null if the node has no schedule.
    public static @Nullable RecoveryPoint of(Metrics metrics) {
        if (metrics.value(INTERVAL) == 0) {
            return null;
        }
        return new RecoveryPoint(
                metrics.value(TIMESTAMP) == 0 ? null : Math.max(0, metrics.value(AGE)));
    }

    /// Reads the rows of SHOW HEALTH. Returns null if they have no recovery point.
    public static @Nullable RecoveryPoint ofRows(List<HealthReport.Row> rows) {
        for (HealthReport.Row row : rows) {
            if (row.topic().equals(TOPIC)) {
                return new RecoveryPoint(
                        row.verdict() == null ? null : Long.valueOf(row.verdict()));
            }
        }
        return null;
    }

    public HealthReport.Row row() {
        return new HealthReport.Row(
                TOPIC, null, ageSeconds == null ? null : ageSeconds.toString(), description());
    }

    public String description() {
        if (ageSeconds == null) {
            return "no scheduled backup is known to be complete";
        }
        long seconds = ageSeconds;
        String age =
                seconds < 300
                        ? seconds + " s"
                        : seconds < 5 * 3_600
                                ? Math.ceilDiv(seconds, 60) + " min"
                                : Math.ceilDiv(seconds, 3_600) + " h";
        return "a restore from the scheduled backups would lose the last " + age;
    }
}
