package io.quorate.server.backup.schedule;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.server.backup.BackupRotation.Taken;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.RecordTable;
import java.time.Duration;

/// What the nodes share about one schedule, stored under `bs` and its name. Times are the oracle's.
///
/// @param createdMillis when a node first ran the schedule
/// @param last its newest good backup; has the id 0 before the first
/// @param runner identifies the run that has the turn; 0 if none has
/// @param busyUntilMillis the end of the pause after a failure; ignored while a run has the turn
record ScheduleState(long createdMillis, Taken last, @Fixed long runner, long busyUntilMillis) {
    static final RecordTable<ScheduleState> TABLE =
            new RecordTable<>(ByteSlice.utf8("bs"), Codecs.versioned(1, ScheduleState.class));

    static ScheduleState created(long nowMillis) {
        return new ScheduleState(nowMillis, new Taken(0, Timestamp.ZERO, ""), 0, 0);
    }

    boolean isDue(long nowMillis, Duration every) {
        long period = every.toMillis();
        if (runner != 0) {
            // A turn may have been interrupted in the full backup that follows its incremental one.
            return true;
        }
        return nowMillis >= busyUntilMillis && nowMillis / period > last.at().millis() / period;
    }

    /// Before the first backup the age counts from the schedule's creation, so that an alert on it fires too.
    long ageMillis(long nowMillis) {
        return nowMillis - (last.id() == 0 ? createdMillis : last.at().millis());
    }

    ScheduleState with(Taken backup) {
        return backup.at().isAfter(last.at())
                ? new ScheduleState(createdMillis, backup, runner, busyUntilMillis)
                : this;
    }

    ScheduleState busy(long newRunner, long untilMillis) {
        return new ScheduleState(createdMillis, last, newRunner, untilMillis);
    }
}
