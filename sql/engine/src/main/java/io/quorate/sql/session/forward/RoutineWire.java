package io.quorate.sql.session.forward;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Network;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.api.Session.Notification;
import io.quorate.sql.exec.NestedTables;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a *routine run* adds to a forwarded statement (docs/internals/transactions.md). It has no time limit. Its gateway polls it
/// instead, which tells each side that the other lives, and carries notices and cancels.
public final class RoutineWire {
    /// Of the writes and locks of a leaf, with those of its root.
    public static final int LEAF_BYTES_MAX = 16 << 20;

    public static final Network.Service<Poll, Progress> POLL =
            new Network.Service<>(
                    "forward-poll",
                    Codecs.versioned(1, Codecs.of(Poll.class)),
                    Codecs.versioned(1, Codecs.of(Progress.class)));

    private RoutineWire() {}

    /// @param processId of the client's session
    /// @param sentNanos by its gateway's clock
    public record RunId(@Fixed int processId, @Fixed long sentNanos) {}

    /// What a run executes. Numbered by position on the wire.
    public enum Kind {
        /// DO or CALL.
        UTILITY,
        /// A query or a change of rows.
        PLANNED,
        /// A [part][io.quorate.sql.nested.PartSender] of a procedure. The call has the procedure's source as its text and the state as its values. The
        /// result has the new state as its rows.
        PART
    }

    /// @param clockMicros the gateway's `clock_timestamp()`
    public record Start(RunId id, Kind kind, @Fixed long clockMicros) {}

    /// @param noticesReceived how many the delegate can forget
    public record Poll(RunId id, long noticesReceived, boolean cancels) {}

    /// @param notices null if the run has not begun, or has ended
    public record Progress(@Nullable Notices notices) {}

    /// @param earlier how many notices of the run precede these
    /// @param isFull whether the run waits for the next poll
    public record Notices(long earlier, List<Notice> list, boolean isFull) {
        public static final Notices NONE = new Notices(0, List.of(), false);
    }

    /// @param notifications that are left to the gateway's commit
    /// @param tables that the routines used
    /// @param failure null unless the statement has ended in an error for the client
    public record Effects(
            Notices notices,
            List<Notification> notifications,
            NestedTables tables,
            @Nullable Failure failure) {}

    /// An error with all that the client is told.
    ///
    /// @param code the name of its [ErrorCode]
    public record Failure(
            String code,
            String sqlState,
            String message,
            @Nullable String detail,
            @Nullable String hint,
            @Nullable String context,
            @Nullable String routine,
            int position,
            ErrorObject object) {
        public static Failure of(QuorateException error) {
            return new Failure(
                    error.code().name(),
                    error.sqlState(),
                    error.message(),
                    error.detail(),
                    error.hint(),
                    error.context(),
                    error.routine(),
                    error.position(),
                    error.object());
        }

        QuorateException toError() {
            QuorateException error =
                    new QuorateException(ErrorCode.valueOf(code), message)
                            .withSqlState(sqlState)
                            .withPosition(position)
                            .withObject(object);
            error = detail == null ? error : error.withDetail(detail);
            error = hint == null ? error : error.withHint(hint);
            error = context == null ? error : error.withContext(context);
            return routine == null ? error : error.withRoutine(routine);
        }
    }
}
