package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Service;
import java.util.List;

/// A call between the coordinator of a job and a node that runs its tasks.
sealed interface TaskRequest {
    Service<TaskRequest, TaskReply> SERVICE =
            new Service<>(
                    "job-task",
                    Codecs.versioned(1, TaskRequest.class),
                    Codecs.versioned(1, TaskReply.class));

    /// Starts a task unless the node has it, and polls it.
    ///
    /// @param received earlier tasks whose replies the node may forget
    @Tag(1)
    record Start(long job, long task, String type, ByteSlice input, List<Long> received)
            implements TaskRequest {}

    /// Waits a moment for the end of a task. A task that nobody polls is cancelled.
    @Tag(2)
    record Poll(long job, long task) implements TaskRequest {}

    /// Cancels the job's tasks and releases its resources.
    @Tag(3)
    record End(long job) implements TaskRequest {}

    /// Asks the coordinator's node whether the job is running.
    @Tag(4)
    record Probe(long job) implements TaskRequest {}
}
