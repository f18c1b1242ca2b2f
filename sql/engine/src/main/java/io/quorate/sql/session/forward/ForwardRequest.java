package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.plancache.PlanChoice.CustomRuns;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements for a delegate to run one after the other.
///
/// @param session an encoded [SessionKey]
/// @param limitMillis how long one statement may run
/// @param hiddenRows the next number for a row without a primary key
/// @param explain null unless a report is wanted in place of rows
/// @param route null for a sibling leaf, and before cluster version 4
/// @param transactionId of a leaf's root; null if it has none yet
/// @param routine null unless it is a routine run
public record ForwardRequest(
        ByteSlice session,
        long schemaVersion,
        @Fixed long transactionMicros,
        @Fixed long statementMicros,
        long limitMillis,
        boolean holdsAdvisoryLocks,
        int hiddenRows,
        SequenceState sequences,
        Scope scope,
        List<Call> calls,
        PlanReport.@Nullable Format explain,
        @Added(1) @Nullable Route route,
        @Added(2) @Nullable Timestamp transactionId,
        @Added(3) RoutineWire.@Nullable Start routine) {

    ForwardRequest asRoutineRun(RoutineWire.Start start) {
        return new ForwardRequest(
                session,
                schemaVersion,
                transactionMicros,
                statementMicros,
                limitMillis,
                holdsAdvisoryLocks,
                hiddenRows,
                sequences,
                scope,
                calls,
                explain,
                route,
                transactionId,
                start);
    }

    /// Why the request was sent to this node: the gateway takes it for the leader of the key.
    ///
    /// @param regionVersion of the borders that the gateway knows
    public record Route(ByteSlice key, long regionVersion) {}

    /// The transaction that they run in.
    public sealed interface Scope {}

    /// @param hasSiblings whether it may use only the sequence values that it was given
    /// @param hasChecks whether the transaction has deferred checks
    @Tag(0)
    public record InLeaf(ByteSlice seed, boolean hasSiblings, boolean hasChecks) implements Scope {}

    /// One statement that commits.
    @Tag(1)
    public record Whole(Receipt receipt, boolean isOptimistic) implements Scope {}

    /// @param values as [RowBytes] writes them
    /// @param columnTypes the oids that the gateway expects
    /// @param nested what the gateway expects its routines to use
    /// @param customRuns of the statement so far, which decide on its next plan
    public record Call(
            String sql,
            List<@Fixed Integer> parameterTypes,
            ByteSlice values,
            List<@Fixed Integer> columnTypes,
            int rowsMax,
            NestedTables nested,
            CustomRuns customRuns) {}
}
