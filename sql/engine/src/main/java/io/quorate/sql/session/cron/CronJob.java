package io.quorate.sql.session.cron;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A job together with its claim. Either row may be missing.
///
/// @param exists false if only the claim is left
/// @param schedule null unless the job is to get runs
/// @param isForOtherDatabase whether it got its `database` in this database, as the name of another
///     one. It is false in a copy, and for a job whose own database has been renamed
/// @param claimedSchedule the schedule when the claim was last written
/// @param claimedSecond no run starts for this second or an earlier one
/// @param openRun the id of a run whose end is not recorded, or null
record CronJob(
        long id,
        boolean exists,
        @Nullable String schedule,
        String user,
        String database,
        boolean isForOtherDatabase,
        @Nullable String claimedSchedule,
        long claimedSecond,
        @Nullable Long openRun) {

    /// Whether the claim has to change, because a run is due or the claim is outdated.
    boolean needsClaim(long nowSecond) {
        return !exists || openRun != null || isRescheduled() || isDue(nowSecond);
    }

    boolean isRescheduled() {
        return !Objects.equals(schedule, claimedSchedule);
    }

    boolean isDue(long nowSecond) {
        CronSchedule times = schedule == null ? null : CronSchedule.parse(schedule);
        return times != null && times.isDue(usedSecond(nowSecond), nowSecond);
    }

    /// Returns the last second that is used up. A new schedule has no times in the past.
    long usedSecond(long nowSecond) {
        return isRescheduled() ? Math.max(claimedSecond, nowSecond - 1) : claimedSecond;
    }
}
