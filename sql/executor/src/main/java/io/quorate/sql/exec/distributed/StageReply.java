package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import java.util.List;

/// Answers to a [StageRequest].
sealed interface StageReply {
    /// Ask again.
    @Tag(1)
    record Running() implements StageReply {}

    /// The output is there.
    @Tag(2)
    record Done(long rows, long bytes) implements StageReply {}

    /// An output that the task needs cannot be had any more.
    @Tag(3)
    record Missing(TaskId input) implements StageReply {}

    /// No attempt will do better.
    @Tag(4)
    record Failed(String why) implements StageReply {}

    /// The task met a bug: the statement fails.
    @Tag(8)
    record Crashed(String trace) implements StageReply {}

    /// Blocks of rows.
    @Tag(5)
    record Rows(List<ByteSlice> blocks, boolean isLast) implements StageReply {
        @Override
        public String toString() {
            return "Rows[blocks=" + blocks.size() + ", isLast=" + isLast + "]";
        }
    }

    /// The node knows nothing of that output.
    @Tag(6)
    record Unknown() implements StageReply {}

    /// It is kept, or forgotten.
    @Tag(7)
    record Noted() implements StageReply {}
}
