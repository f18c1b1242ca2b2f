package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;

/// Answers to a [StageRequest].
sealed interface StageReply {
    /// Ask again.
    record Running() implements StageReply {}

    /// The output is there.
    record Done(long rows, long bytes) implements StageReply {}

    /// An output that the task needs cannot be had any more.
    record Missing(TaskId input) implements StageReply {}

    /// No attempt will do better.
    record Failed(String why) implements StageReply {}

    /// The task met a bug: the statement fails.
    record Crashed(String trace) implements StageReply {}

    /// Blocks of rows.
    record Rows(List<ByteSlice> blocks, boolean isLast) implements StageReply {}

    /// The node knows nothing of that output.
    record Unknown() implements StageReply {}

    /// It is kept, or forgotten.
    record Noted() implements StageReply {}
}
