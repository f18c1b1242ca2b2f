package io.quorate.sql.internal.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.TaskType;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// What a node does for the *driver* of a backup or restore: the command, or the node that takes a scheduled backup. The
/// node lists the job and hands its tasks to other nodes. Every call may be repeated on any node. [JobControlWire] carries
/// the calls.
public interface JobControl {
    /// Its input and output are encoded by the module `node`.
    TaskType<ByteSlice, ByteSlice> TASK =
            new TaskType<>("backup", Codecs.of(ByteSlice.class), Codecs.of(ByteSlice.class));

    /// Starts the driver's job on this node unless it runs here, and keeps it alive for a minute.
    Status exchange(Update update);

    /// Ends the driver's job.
    ///
    /// @param error null if it has succeeded
    void end(long driver, @Nullable String error);

    /// The keys at which regions begin, ascending.
    List<ByteSlice> boundaries();

    /// Records how far the cluster's restore has come, unless it has come further, and returns what is recorded.
    Restored advanceRestore(BackupService.Point point, Restored restored);

    /// Returns the cluster's identity, and which of these backups it remembers having taken.
    Origin origin(List<Long> backups);

    /// Lists the chains that the cluster's schedules are extending.
    List<Scheduled> scheduledChains();

    /// @param backup the id of the schedule's last backup
    /// @param leftMillis for how much longer the schedule needs the history after it; positive
    record Scheduled(@Fixed long backup, long leftMillis) {}

    /// @param cluster never changes, except by a recovery; 0 while backups cannot name their cluster
    record Origin(@Fixed long cluster, List<Long> remembered) {}

    /// @param driver chosen at random
    /// @param received the tasks whose outputs the node may forget
    record Update(
            @Fixed long driver,
            JobSpec.Kind kind,
            String description,
            Job.Progress progress,
            List<Assignment> tasks,
            List<Long> received) {}

    /// @param key the leader of its region runs the task; null for any node
    record Assignment(long id, @Nullable ByteSlice key, ByteSlice input) {}

    /// @param job changes if the job was started again, which loses the tasks of earlier updates
    /// @param isUpgraded always true; the `quorate backup` of release 0.7.0 reads it
    /// @param slots about how many tasks the cluster runs at once
    /// @param cancellation the error message, after CANCEL JOB
    /// @param outputs by the ids of their tasks
    record Status(
            long job,
            boolean isUpgraded,
            int slots,
            @Nullable String cancellation,
            NavigableMap<Long, ByteSlice> outputs) {}

    /// All rows before `end` are written, which are so many records.
    record Restored(ByteSlice end, long records) {
        public static final Restored NOTHING = new Restored(ByteSlice.EMPTY, 0);
    }
}
