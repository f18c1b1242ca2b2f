package io.quorate.server.backup.schedule;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.server.backup.Taken;
import io.quorate.txn.internal.RecordTable;

/// What the nodes share about one [Duty] of a schedule, stored under `bs` and the duty's row name. Times are the oracle's.
///
/// @param createdMillis when a node first ran the schedule
/// @param last the newest good backup that the duty has taken or seen to; has the id 0 before the first,
///     and after a turn has found it lost
/// @param runner identifies the run that has the turn; 0 if none has
/// @param busyUntilMillis the end of the pause after a failure; ignored while a run has the turn
record ScheduleState(long createdMillis, Taken last, @Fixed long runner, long busyUntilMillis) {
    static final RecordTable<ScheduleState> TABLE =
            new RecordTable<>(ByteSlice.utf8("bs"), Codecs.versioned(1, ScheduleState.class));

    static ScheduleState created(long nowMillis) {
        return new ScheduleState(nowMillis, Taken.NONE, 0, 0);
    }

    /// @param targetMillis the duty is due if this lies in a later period than `last`
    boolean isDue(long nowMillis, long targetMillis, long periodMillis) {
        // A run that is still named may have been interrupted.
        return runner != 0
                || (nowMillis >= busyUntilMillis
                        && targetMillis / periodMillis > last.at().millis() / periodMillis);
    }

    /// Without a good backup the age counts from the schedule's creation, so that an alert on it fires too.
    long ageMillis(long nowMillis) {
        return nowMillis - (last.exists() ? last.at().millis() : createdMillis);
    }

    ScheduleState with(Taken backup) {
        boolean isLastLost = !backup.exists() && backup.at().equals(last.at());
        return backup.at().isAfter(last.at()) || isLastLost
                ? new ScheduleState(createdMillis, backup, runner, busyUntilMillis)
                : this;
    }

    ScheduleState busy(long newRunner, long untilMillis) {
        return new ScheduleState(createdMillis, last, newRunner, untilMillis);
    }
}
