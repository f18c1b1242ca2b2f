package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.api.Session.Notification;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What came of a [ForwardRequest].
public sealed interface ForwardReply {
    Remains remains();

    /// A reply that the gateway has resolved and acted on, and that is no error for the client.
    sealed interface Settled permits Ran, Returned {}

    /// The first statements have succeeded, and at least one.
    ///
    /// @param refusalOfNext why the statement after them came back, if one did
    /// @param isCommitted whether the delegate has committed writes
    /// @param commitError the error in which the commit of a routine run has ended. The client gets it
    ///     after the rows, as if the gateway had committed
    /// @param used the sequence values that the statements used
    /// @param hiddenRows the next number for a row without a primary key
    /// @param tableLocks those that a leaf held at its end
    /// @param notifications those that are left to the gateway's commit
    /// @param nested the tables that the routines of a routine run used
    record Ran(
            List<Result> results,
            @Nullable Refusal refusalOfNext,
            boolean isCommitted,
            @Nullable ClientError commitError,
            List<Values> used,
            int hiddenRows,
            List<NestedTables.Lock> tableLocks,
            List<UsageTally.Count> usage,
            List<Notification> notifications,
            NestedTables nested,
            Remains remains)
            implements ForwardReply, Settled {}

    /// A routine run has ended in an error for the client.
    @Tag(1)
    record Failed(ClientError error, Remains remains) implements ForwardReply {}

    /// No statement has had an effect, so the gateway runs them itself.
    @Tag(2)
    record Returned(Refusal why, Remains remains) implements ForwardReply, Settled {}

    /// The reply is lost, or the delegate does not know whether its commit has succeeded.
    @Tag(3)
    record Unknown(Remains remains) implements ForwardReply {}

    enum Refusal {
        /// The cause may pass: an error, a lock, another schema or a lost node.
        PASSING,
        /// The statement needs its session, or is too large. That is likely to happen again.
        UNSUITED,
        /// The optimistic change of one row lost it to another transaction.
        CONFLICT,
        /// The statement has not begun, and still waits for the delegate's memory. It is sent again.
        QUEUED
    }

    /// What a request leaves, however it has ended.
    ///
    /// @param sequences what the statements have changed, with the values that are drawn and unused
    /// @param notices those that no poll has delivered
    /// @param delta of the leaf, if one began. It also names the locks that the root must release
    /// @param spareTimestamp one that the delegate has drawn, and that can start a later receipt
    /// @param correction the route of the request's key, if the gateway's is stale
    /// @param isMisplaced whether the first statement's routines used keys of another node
    record Remains(
            SequenceState sequences,
            Notices notices,
            @Nullable ByteSlice delta,
            @Nullable Timestamp spareTimestamp,
            @Nullable RegionLocation correction,
            boolean isMisplaced) {
        /// Those of a request that has not run, or of which nothing is known.
        static Remains none(SequenceState sent) {
            return new Remains(sent, Notices.NONE, null, null, null, false);
        }
    }

    /// The reply to a request that has had no effect.
    static Returned declined(SequenceState sent) {
        return new Returned(Refusal.PASSING, Remains.none(sent));
    }

    /// Returns the reply if no statement counts after all. The next run gets their sequence values.
    default Returned takenBack(Refusal why) {
        Remains left = remains();
        List<Values> drawn = new ArrayList<>(this instanceof Ran ran ? ran.used() : List.of());
        drawn.addAll(left.sequences().drawn());
        return new Returned(
                why,
                new Remains(
                        new SequenceState(Map.of(), 0, drawn),
                        left.notices(),
                        left.delta(),
                        left.spareTimestamp(),
                        left.correction(),
                        left.isMisplaced()));
    }

    /// The result of one statement.
    ///
    /// @param isCountDurable whether it would have changed as many rows without pending versions
    /// @param rows as [RowBytes] writes them
    /// @param checks that a leaf has deferred
    /// @param changes that a leaf has made to published tables
    /// @param hadCustomPlan whether this run had a plan for its values
    /// @param hadDependencies whether its transaction had locked a pending version by its end
    record Result(
            long affectedRows,
            boolean isCountDurable,
            int rowCount,
            ByteSlice rows,
            ByteSlice checks,
            ByteSlice changes,
            boolean hadCustomPlan,
            boolean hadDependencies,
            @Nullable PlanReport report) {}

    /// An error with all that the client is told.
    ///
    /// @param code the name of its [ErrorCode]
    record ClientError(
            String code,
            String sqlState,
            String message,
            @Nullable String detail,
            @Nullable String hint,
            @Nullable String context,
            @Nullable String routine,
            int position,
            ErrorObject object) {
        public static ClientError of(QuorateException error) {
            return new ClientError(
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

        QuorateException toException() {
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

    /// @param earlier how many notices of the request precede these
    /// @param isFull whether the delegate waits for the next poll
    record Notices(long earlier, List<Notice> list, boolean isFull) {
        public static final Notices NONE = new Notices(0, List.of(), false);
    }
}
