package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Retry;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.session.portal.QueryPortal;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.setting.Settings;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that reads or changes rows. A query is pulled from as the client asks; a change is
/// carried out whole, and its rows are handed out afterwards, so that until then it can be run again.
final class RowPortal implements QueryPortal {
    /// In how many transactions a statement runs before its conflict is the user's. Runs within one
    /// transaction have no limit: each keeps its locks and so gets further.
    private static final int TRIES = 64;

    /// From this try on a statement that runs alone locks its row before it changes it. One that changes
    /// several has a single try.
    private static final int OPTIMISTIC_TRIES = 2;

    private final SqlSession session;
    private final Services services;
    private final TransactionState transactions;
    private final CallEnvironment calls;
    private final StatementHandle handle;
    private final @Nullable Object[] parameters;
    private final @Nullable Meter meter;
    private @Nullable CompiledPlan plan;
    private @Nullable Schema plannedFor;
    private boolean isBegun;
    private boolean isCommitted;
    private @Nullable Execution query;

    /// What the query reads if it is fetched in parts.
    private Transaction.@Nullable View view;

    private @Nullable RowSource changed;

    /// For the run, and for what a change returned.
    private @Nullable Workspace workspace;

    private long affected;
    private long given;
    private boolean done;

    RowPortal(
            SqlSession session,
            Services services,
            TransactionState transactions,
            CallEnvironment calls,
            StatementHandle handle,
            @Nullable Object[] parameters,
            @Nullable Meter meter) {
        this.session = session;
        this.services = services;
        this.transactions = transactions;
        this.calls = calls;
        this.handle = handle;
        this.parameters = parameters;
        this.meter = meter;
    }

    @Override
    public List<ResultColumn> columns() {
        return handle.columns();
    }

    @Override
    public boolean returnsRows() {
        return handle.returnsRows();
    }

    @Override
    public Outcome execute(int rowsMax, RowSink sink) {
        session.beginRunning(handle.text());
        boolean isFine = false;
        try {
            if (!isBegun) {
                begin(rowsMax > 0);
                isBegun = true;
            }
            if (isCommitted) {
                // It must not be reported as cancelled any more.
                Cancellation.ignore(() -> give(rowsMax, sink));
            } else if (view != null) {
                view.read(() -> give(rowsMax, sink));
            } else {
                give(rowsMax, sink);
            }
            isFine = true;
            return done ? new Outcome.Complete(tag()) : new Outcome.Suspended();
        } catch (QuorateException error) {
            throw session.visible(error);
        } finally {
            if (!isFine) {
                close();
            }
        }
    }

    @Override
    public void declare() {
        session.beginRunning(handle.text());
        begin(true);
        isBegun = true;
    }

    @Override
    public boolean isStable() {
        return view != null || query == null;
    }

    @Override
    public void close() {
        Execution open = query;
        query = null;
        changed = null;
        try {
            if (open != null) {
                open.close();
            }
        } finally {
            session.workspaces().close(workspace);
            workspace = null;
        }
    }

    /// @param inParts whether other statements may run before the last row is fetched
    private void begin(boolean inParts) {
        transactions.requireUsable();
        transactions.locks().beginStatement();
        boolean mayRunAlone = session.takeSyncExpected() && transactions.isFresh();
        transactions.refreshSchema();
        Schema schema = transactions.schema();
        CompiledPlan ready = planFor(schema);
        transactions.requireWritable(ready.physical(), ready.physical().kind().name());
        if (!ready.physical().writes() && (mayRunAlone || transactions.isReadOnly())) {
            transactions.beginStaleIfAllowed(schema);
        }
        if (!ready.physical().writes() || (inParts && session.isInBlock() && ready.canStream())) {
            beginQuery(inParts);
        } else if (mayRunAlone
                && ready.physical().changedTables().stream()
                        .noneMatch(transactions.temporary()::has)) {
            changeAlone();
            isCommitted = true;
        } else {
            changeInTransaction();
        }
    }

    private void beginQuery(boolean inParts) {
        if (!inParts && meter == null && plan().isPointQuery() && beginPointQuery()) {
            return;
        }
        Admitted admitted = admitInTransaction();
        Transaction.View pinned =
                inParts && plan().canStream() ? admitted.transaction().view() : null;
        if (pinned == null && plan().physical().writes()) {
            changeInTransaction();
            return;
        }
        calls.beginStatement(admitted.schema());
        query = plan().start(context(admitted.transaction(), admitted.schema(), newWorkspace()));
        if (pinned != null) {
            query.lockThrough(pinned);
            view = pinned;
        }
    }

    /// Begins a query of one row on that row's newest version, which spares the call of the oracle. False if it needs a
    /// snapshot after all; nothing is evaluated by then but its key.
    private boolean beginPointQuery() {
        if (!transactions.mayReadNewest()) {
            return false;
        }
        Schema schema = unblockedSchema();
        Catalog admitted = transactions.guard().admitWithoutSnapshot(schema);
        if (admitted == null || !plan().isPointQuery()) {
            return false;
        }
        Transaction transaction = transactions.forStatement(schema);
        Execution execution = plan().start(context(transaction, schema, newWorkspace()));
        ByteSlice key = execution.onlyKey();
        if (key != null
                && transaction.prefetchNewest(key)
                && transactions.guard().isStillCurrent(admitted)) {
            calls.beginStatement(schema);
            query = execution;
            return true;
        }
        execution.close();
        return false;
    }

    /// The plan by which it runs. Chosen once, and again where the schema has changed since.
    private CompiledPlan planFor(Schema schema) {
        CompiledPlan chosen = plan;
        if (chosen == null || plannedFor != schema) {
            chosen = session.planOf(handle, parameters, schema);
            plan = chosen;
            plannedFor = schema;
        }
        return chosen;
    }

    /// The schema to bind against; where the statement writes to a table that is being changed, the
    /// one after the change.
    private Schema unblockedSchema() {
        while (true) {
            Schema schema = transactions.schema();
            PhysicalPlan physical = planFor(schema).physical();
            if (transactions.lockTables(physical) && transactions.guard().awaitWritable(physical)) {
                return schema;
            }
            Cancellation.check();
        }
    }

    private record Admitted(Schema schema, Transaction transaction) {}

    /// Begins a statement in the session's transaction, with a plan that is valid at its snapshot.
    private Admitted admitInTransaction() {
        for (boolean isFirstTry = true; ; isFirstTry = false) {
            Schema schema = unblockedSchema();
            Transaction transaction = transactions.forStatement(schema);
            if (transactions
                    .guard()
                    .admit(schema, planFor(schema).physical(), transaction, isFirstTry)) {
                return new Admitted(schema, transaction);
            }
            Cancellation.check();
        }
    }

    /// Runs the statement in a transaction of its own, again if it meets a conflict.
    private void changeAlone() {
        Settings.Mark settings = session.settings().mark();
        int notifications = transactions.channels().mark();
        SchemaGuard guard = transactions.guard();
        for (int attempt = 0; ; attempt++) {
            Schema schema = unblockedSchema();
            CompiledPlan ready = planFor(schema);
            LockMode mode =
                    attempt < (affected > 1 ? 1 : OPTIMISTIC_TRIES)
                                    && !ready.physical().access().locksRows()
                                    && !ready.contention().claimLockingRun()
                            ? LockMode.OPTIMISTIC
                            : transactions.lockMode();
            Transaction transaction = transactions.alone(mode);
            try {
                // Every commit needs this timestamp; drawn now, it also validates the lease.
                transaction.readTimestamp();
                if (!guard.admit(schema, ready.physical(), transaction, attempt == 0)) {
                    throw SchemaPin.schemaChanged();
                }
                calls.beginStatement(schema, transaction);
                carryOutAlone(schema, transaction, settings, notifications);
                transactions.commitWithNotifications(transaction);
                return;
            } catch (QuorateException error) {
                transaction.rollback();
                if (!isConflict(error) || attempt + 1 >= TRIES) {
                    throw error;
                }
                if (mode == LockMode.OPTIMISTIC && affected == 1) {
                    ready.contention().noteConflict();
                }
                session.settings().rollbackTo(settings);
                transactions.channels().rollbackTo(notifications);
                transactions.locks().restartStatement();
                transactions.locks().endTransaction();
            } catch (RuntimeException | Error broken) {
                transaction.rollback();
                throw broken;
            } finally {
                guard.end();
            }
        }
    }

    /// A transaction that takes locks keeps them while the statement runs again.
    private void carryOutAlone(
            Schema first, Transaction transaction, Settings.Mark settings, int notifications) {
        Schema schema = first;
        for (int attempt = 0; ; attempt++) {
            try {
                carryOut(planFor(schema), context(transaction, schema, newWorkspace()), attempt);
                return;
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.NEWER_ROW || transaction.isOptimistic()) {
                    throw error;
                }
            }
            transactions.locks().restartStatement();
            session.settings().rollbackTo(settings);
            transactions.channels().rollbackTo(notifications);
            do {
                schema = unblockedSchema();
                transaction.restartStatement();
            } while (!transactions
                    .guard()
                    .admit(schema, planFor(schema).physical(), transaction, false));
            calls.see(schema);
        }
    }

    /// Runs the statement in the session's transaction; at READ COMMITTED again on a newer snapshot if
    /// it meets a newer row.
    private void changeInTransaction() {
        Settings.Mark settings = session.settings().mark();
        int notifications = transactions.channels().mark();
        DeferredChecks.Mark checks = transactions.deferred().mark();
        Admitted admitted = admitInTransaction();
        calls.beginStatement(admitted.schema());
        for (int attempt = 0; ; attempt++) {
            try {
                carryOut(
                        plan(),
                        context(admitted.transaction(), admitted.schema(), newWorkspace()),
                        attempt);
                return;
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.NEWER_ROW) {
                    throw error;
                }
                admitted.transaction().restartStatement();
                transactions.locks().restartStatement();
                session.settings().rollbackTo(settings);
                transactions.channels().rollbackTo(notifications);
                transactions.deferred().rollbackTo(checks);
                admitted = admitInTransaction();
                calls.see(admitted.schema());
            }
        }
    }

    private static boolean isConflict(QuorateException error) {
        return error.code() == ErrorCode.NEWER_ROW
                || (error.code().retry() == Retry.TRANSACTION
                        && error.code() == ErrorCode.SERIALIZATION_FAILURE);
    }

    private void carryOut(CompiledPlan ready, ExecutionContext context, int attempt) {
        HeldRows rows = context.workspace().holdRows();
        context.transaction()
                .runRestartable(
                        attempt,
                        () -> {
                            try (Execution execution = ready.start(context)) {
                                for (@Nullable Object[] row = execution.next();
                                        row != null;
                                        row = execution.next()) {
                                    rows.add(row);
                                }
                                affected = execution.affectedRows();
                            }
                            context.transaction().endStatement();
                        });
        if (!ready.physical().changedTables().isEmpty()) {
            services.statistics().changed(ready.physical().changedTables().getFirst(), affected);
        }
        changed = rows.read();
    }

    private void give(int rowsMax, RowSink sink) {
        if (query != null && rowsMax > 0) {
            query.expect(rowsMax);
        }
        int left = rowsMax > 0 ? rowsMax : Integer.MAX_VALUE;
        while (left > 0 && !done) {
            @Nullable Object[] row = nextRow();
            if (row == null) {
                done = true;
            } else {
                Cancellation.step();
                sink.row(row);
                given++;
                left--;
            }
        }
    }

    private @Nullable Object @Nullable [] nextRow() {
        if (changed != null) {
            return changed.next();
        }
        Execution open = query;
        return open == null ? null : open.next();
    }

    private String tag() {
        return switch (plan().physical().kind()) {
            case SELECT -> "SELECT " + given;
            case INSERT -> "INSERT 0 " + affected;
            case UPDATE -> "UPDATE " + affected;
            case DELETE -> "DELETE " + affected;
            case MERGE -> "MERGE " + affected;
        };
    }

    /// The plan that it ran by, or will.
    CompiledPlan plan() {
        CompiledPlan chosen = plan;
        return chosen == null ? planFor(transactions.schema()) : chosen;
    }

    /// In place of the last one: whatever a run before this one held is gone.
    private Workspace newWorkspace() {
        session.workspaces().close(workspace);
        Workspace opened = session.workspaces().open();
        workspace = opened;
        return opened;
    }

    private ExecutionContext context(Transaction transaction, Schema schema, Workspace held) {
        boolean isAlone = transaction != transactions.current();
        return new ExecutionContext(
                transaction,
                parameters,
                calls,
                session.systemContext(schema),
                transactions::nextHiddenRow,
                held,
                isAlone ? null : transactions.deferred(),
                meter,
                services.stages());
    }
}
