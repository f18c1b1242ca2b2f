package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.transaction.Settlement.Acceptance;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks a delegate to run these statements, one after the other, from this state of a session, and
/// to commit if the scope is [Whole].
///
/// @param session an encoded [SessionKey]
/// @param clockMicros the gateway's `clock_timestamp()`
/// @param limitMillis how long one statement may run; [#NO_LIMIT] in a routine run
/// @param mayQueue whether it has one statement, which the gateway sends again if that is [queued][ForwardReply.Refusal#QUEUED]
/// @param acceptance which of the statements may lock pending versions
/// @param explain the format of a report that is wanted in place of rows
/// @param routedBy absent for a sibling, which stays on its node
public record ForwardRequest(
        Id id,
        ByteSlice session,
        long schemaVersion,
        @Fixed long transactionMicros,
        @Fixed long statementMicros,
        @Fixed long clockMicros,
        boolean holdsAdvisoryLocks,
        SequenceState sequences,
        Scope scope,
        long limitMillis,
        boolean mayQueue,
        Acceptance acceptance,
        List<Call> calls,
        PlanReport.@Nullable Format explain,
        @Nullable RoutedBy routedBy) {
    static final long NO_LIMIT = 0;

    public boolean isRoutineRun() {
        return limitMillis == NO_LIMIT;
    }

    /// Names a request in its polls.
    ///
    /// @param processId of the client's session
    /// @param sentNanos by the gateway's clock
    public record Id(@Fixed int processId, @Fixed long sentNanos) {}

    /// The transaction that the statements run in.
    public sealed interface Scope {}

    /// A leaf of the gateway's transaction.
    ///
    /// @param hasSiblings whether it may use only the sequence values that it was given
    /// @param hasChecks whether the root has deferred checks
    /// @param hiddenRows the next number for a row without a primary key
    /// @param transactionId of the root, if it has one yet
    @Tag(0)
    public record InLeaf(
            ByteSlice seed,
            boolean hasSiblings,
            boolean hasChecks,
            int hiddenRows,
            @Nullable Timestamp transactionId)
            implements Scope {}

    /// A transaction of one statement, which the delegate commits together with the receipt.
    @Tag(1)
    public record Whole(Receipt receipt, boolean isOptimistic) implements Scope {}

    /// One statement.
    ///
    /// @param values as [RowBytes] writes them
    /// @param columnTypes the oids that the gateway expects
    /// @param nested what the gateway expects its routines to use
    public record Call(
            Kind kind,
            String sql,
            List<@Fixed Integer> parameterTypes,
            ByteSlice values,
            List<@Fixed Integer> columnTypes,
            int rowsMax,
            NestedTables nested) {}

    public enum Kind {
        /// A query or a change of rows.
        PLANNED,
        /// DO or CALL.
        UTILITY,
        /// A [part][io.quorate.sql.nested.PartSender] of a procedure. The call has the procedure's
        /// source as its text and the state as its values. The result has the new state as its rows.
        PART
    }

    /// Why the request was sent to this node: the gateway takes it for the leader of the key.
    ///
    /// @param regionVersion of the region boundaries that the gateway knows
    public record RoutedBy(ByteSlice key, long regionVersion) {}
}
