package io.quorate.sql.session.runner;

import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaLocks;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.sql.session.transaction.VisibleSchema;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs DDL statements, and the plans inside them.
public final class SchemaStatements {
    private final SessionTransaction transactions;
    private final Admission admission;
    private final StatementContexts contexts;
    private final RetryLoop retries;
    private final Function<RowStatement, StatementResult> change;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;

    private boolean isChangingSchema;

    /// @param change runs a statement that writes
    SchemaStatements(
            SessionTransaction transactions,
            Admission admission,
            StatementContexts contexts,
            RetryLoop retries,
            Function<RowStatement, StatementResult> change) {
        this.transactions = transactions;
        this.admission = admission;
        this.contexts = contexts;
        this.retries = retries;
        this.change = change;
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        guard = transactions.guard();
    }

    /// Runs a DDL statement in the session's transaction, again if a concurrent change has outdated what it looked up.
    public <T> T changeSchema(Supplier<T> statement) {
        SchemaTransaction changes = starter.changes();
        transactions.clock().beginStatement();
        boolean hasListed = transactions.writerId().beginWrite();
        // A statement inside another keeps its catalog, so only the outer one can restart.
        boolean isNested = isChangingSchema;
        T result =
                retries.run(
                        UndoLog.Scope.SCHEMA_RETRY,
                        new Attempts<>() {
                            @Override
                            public T run() {
                                Runnable resumeAgeLimit = changes.transaction().suspendAgeLimit();
                                isChangingSchema = true;
                                try {
                                    return changes.runStatement(() -> guarded(statement, changes));
                                } finally {
                                    isChangingSchema = isNested;
                                    resumeAgeLimit.run();
                                }
                            }

                            @Override
                            public boolean retryAfter(QuorateException error) {
                                return Restart.of(error) == Restart.STALE_CATALOG
                                        ? !isNested
                                        : Restart.needsNewSnapshot(error)
                                                && !changes.keepsSnapshot();
                            }
                        });
        transactions.deferred().removeDropped(changes::known);
        transactions.writerId().endStatement(changes.transaction(), hasListed);
        return result;
    }

    /// Runs a DDL statement. On a standby it fails if it has changed more than temporary objects without being allowed to.
    private <T> T guarded(Supplier<T> statement, SchemaTransaction changes) {
        int editsBefore = changes.mark().edits();
        T result = statement.get();
        if (changes.mark().edits() != editsBefore
                && transactions.active().isOnStandby()
                && !transactions.active().changesStandbySchema()) {
            throw transactions.active().readOnlyError("change the schema");
        }
        return result;
    }

    /// Starts a plan inside a DDL statement, on a snapshot at which it is valid. If it is not, the parent restarts.
    public Execution startInSchemaChange(
            StatementContext parent,
            Schema schema,
            CompiledPlan plan,
            @Nullable Object[] parameters) {
        PhysicalPlan physical = plan.physical();
        RowStatement statement = new RowStatement(_ -> plan, parameters, null);
        if (physical.kind() == PhysicalPlan.Kind.SELECT && physical.writes()) {
            visibleSchema.requireWritable(physical, "a query that locks or changes rows");
            return new FinishedQuery(change.apply(statement));
        }
        SchemaTransaction changes = starter.changes();
        changes.lock(DdlLock.REBUILD, physical.changedTables());
        if (!physical.writes()) {
            // A table that changed during a wait fails the admission below.
            admission.lockTables(statement);
        }
        StatementContext context = contexts.child(parent, schema);
        if (physical.kind() != PhysicalPlan.Kind.SELECT) {
            context.suppressTriggers();
        }
        changes.locks().admitReads(physical.access().scanned());
        if (!plan.locks().views().isEmpty()
                && !guard.isCurrent(schema, plan, guard.ownDefinitions())) {
            throw SchemaLocks.restart();
        }
        guard.noteReads(schema, physical.access().scanned());
        transactions.writerId().beforeReading(context.transaction(), plan);
        return context.start(plan, parameters);
    }

    /// Whether a DDL statement runs that allows no other inside it.
    public boolean refusesSchemaChange() {
        return isChangingSchema && !starter.changes().allowsNesting();
    }
}
