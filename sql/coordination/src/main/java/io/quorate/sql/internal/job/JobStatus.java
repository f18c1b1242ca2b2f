package io.quorate.sql.internal.job;

import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A job as SHOW JOBS lists it. Times are those of the coordinator's clock.
///
/// @param leftMillis an estimate; null if there is none
/// @param nodes those that run its tasks now
public record JobStatus(
        long id,
        JobSpec spec,
        NodeId coordinator,
        State state,
        Job.Progress progress,
        @Nullable Long leftMillis,
        long startMillis,
        @Nullable Long endMillis,
        @Nullable String error,
        List<NodeId> nodes) {
    public enum State {
        RUNNING,
        CANCELING,
        SUCCEEDED,
        FAILED,
        CANCELED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The eight digits by which users know the job.
    public long number() {
        return numberOf(id);
    }

    public static long numberOf(long id) {
        return 10_000_000 + id % 90_000_000;
    }

    /// Null if unknown, and 100 only after success.
    public @Nullable Long percent() {
        if (state == State.SUCCEEDED) {
            return 100L;
        }
        return progress.total() <= 0
                ? null
                : Math.clamp((long) (100.0 * progress.done() / progress.total()), 0L, 99L);
    }
}
