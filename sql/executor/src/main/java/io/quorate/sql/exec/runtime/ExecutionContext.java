package io.quorate.sql.exec.runtime;

import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.changelog.TableCapture;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// What one run of a plan takes from its session.
///
/// @param parameters the values of `$1` and so on, of the plan's parameter types
/// @param system what the system views look at; null where none is read
/// @param hiddenRowNumbers numbers for rows without a primary key, unique in the transaction
/// @param workspace where rows are held; whoever made it closes it after the run
/// @param deferred takes the checks of deferred constraints; null where all is checked by the statement
/// @param meter measures the run, if anyone asked for that
/// @param keyMeter counts the keys of pushed-down scans: `meter`, or that of a statement that this one runs inside
/// @param stages has parts of the plan carried out by several nodes; null where all is done here
/// @param captured takes the changes of published tables; null where there is no session
/// @param usage counts scans and changed rows. Only a session's is read, so the gateway counts for its stages
/// @param clusterVersion the active one, which limits what is sent to other nodes
/// @param longValueBytesMin the length from which a written value gets keys of its own
public record ExecutionContext(
        StatementAccess statement,
        @Nullable Object[] parameters,
        CallContext call,
        @Nullable SystemContext system,
        IntSupplier hiddenRowNumbers,
        Workspace workspace,
        @Nullable DeferredChecks deferred,
        @Nullable Meter meter,
        @Nullable Meter keyMeter,
        @Nullable Stages stages,
        OnDemandLocks onDemandLocks,
        IndexBackpressure backpressure,
        @Nullable CapturedChanges captured,
        UsageTally usage,
        int clusterVersion,
        int longValueBytesMin) {
    public Transaction transaction() {
        return statement.transaction();
    }

    public void count(TableDescriptor table, UsageCounter.Kind kind) {
        usage.add(kind.of(table.oid()), 1);
    }

    public void countIndexScans(TableDescriptor table, IndexDescriptor index, long scans) {
        usage.add(UsageCounter.ofIndex(table.oid(), index.oid()), scans);
    }

    /// Logs a statement's changes of a table; null if no publication has it.
    public @Nullable TableCapture captureOf(TableDescriptor table) {
        return captured == null || system == null
                ? null
                : captured.of(table, system.schema(), () -> call.format().names());
    }

    /// Of a part of a plan, where there is no session.
    ///
    /// @param statement sees what the session's sees
    public static ExecutionContext ofPart(StatementAccess statement, Workspace workspace) {
        return new ExecutionContext(
                statement,
                new Object[0],
                PureContext.INSTANCE,
                null,
                () -> {
                    throw Check.unreachable("parts of plans write no rows");
                },
                workspace,
                null,
                null,
                null,
                null,
                OnDemandLocks.NONE,
                IndexBackpressure.NONE,
                null,
                new UsageTally(),
                VersionRange.SUPPORTED.oldest(),
                LongValueWriter.NEVER);
    }

    public ExecutionContext withoutDeferral() {
        return new ExecutionContext(
                statement,
                parameters,
                call,
                system,
                hiddenRowNumbers,
                workspace,
                null,
                meter,
                keyMeter,
                stages,
                onDemandLocks,
                backpressure,
                captured,
                usage,
                clusterVersion,
                longValueBytesMin);
    }

    ExecutionContext withStatement(StatementAccess other) {
        return new ExecutionContext(
                other,
                parameters,
                call,
                system,
                hiddenRowNumbers,
                workspace,
                deferred,
                meter,
                keyMeter,
                stages,
                onDemandLocks,
                backpressure,
                captured,
                usage,
                clusterVersion,
                longValueBytesMin);
    }
}
