package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import org.jspecify.annotations.Nullable;

/// The answer to a [TaskRequest].
sealed interface TaskReply {
    /// @param width how many tasks of one job the node wants at once
    @Tag(1)
    record Running(int width) implements TaskReply {}

    @Tag(2)
    record Done(int width, ByteSlice output) implements TaskReply {}

    /// The node has no such job or task.
    @Tag(3)
    record Unknown() implements TaskReply {}

    /// @param code the name of an [ErrorCode]
    @Tag(4)
    record Failed(
            String code,
            String sqlState,
            String message,
            @Nullable String detail,
            @Nullable String hint,
            @Nullable String context,
            ErrorObject object)
            implements TaskReply {
        static Failed of(Throwable failure) {
            QuorateException error = InternalErrors.ofStatement(failure);
            return new Failed(
                    error.code().name(),
                    error.sqlState(),
                    error.message(),
                    error.detail(),
                    error.hint(),
                    error.context(),
                    error.object());
        }

        QuorateException error() {
            ErrorCode known = ErrorCode.INTERNAL_ERROR;
            for (ErrorCode each : ErrorCode.values()) {
                known = each.name().equals(code) ? each : known;
            }
            QuorateException error =
                    new QuorateException(known, message).withSqlState(sqlState).withObject(object);
            error = detail == null ? error : error.withDetail(detail);
            error = hint == null ? error : error.withHint(hint);
            return context == null ? error : error.withContext(context);
        }
    }
}
