package io.quorate.sql.session.runner;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.constraint.CheckReplanner;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Stages;
import io.quorate.sql.session.runner.Admission.Admitted;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.VisibleSchema;
import org.jspecify.annotations.Nullable;

/// Begins the statements of a session, and makes the [StatementContext] that each runs in.
public final class StatementContexts {
    private final SessionFunctions functions;
    private final Workspaces workspaces;
    private final Stages stages;
    private final CheckReplanner.Planning planning;
    private final Admission admission;
    private final ClientErrors errors;
    private final SessionTransaction transactions;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;

    StatementContexts(
            SessionFunctions functions,
            Workspaces workspaces,
            Stages stages,
            CheckReplanner.Planning planning,
            Admission admission,
            ClientErrors errors) {
        this.functions = functions;
        this.workspaces = workspaces;
        this.stages = stages;
        this.planning = planning;
        this.admission = admission;
        this.errors = errors;
        transactions = functions.session().transactions();
        block = transactions.block();
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        guard = transactions.guard();
    }

    /// Begins a statement that has no plan of its own.
    public StatementContext beginUtility() {
        beginLocks(false);
        return new StatementContext(functions, workspaces, null, visibleSchema.schema(), null);
    }

    /// A context for expressions that read no table. At READ COMMITTED the transaction moves on to a new snapshot.
    public StatementContext child(StatementContext parent, Schema schema) {
        return new StatementContext(
                functions, workspaces, parent, schema, starter.forStatement(schema));
    }

    /// A retry of the client's statement also releases the session locks that its routines took.
    ///
    /// @param isOnlyPlan whether the transaction consists of one planned statement
    void beginLocks(boolean isOnlyPlan) {
        if (!block.isInRoutine()) {
            transactions.locks().beginStatement();
            guard.beginClientStatement(isOnlyPlan);
        }
    }

    Admitted admit(RowStatement statement, Admission.TransactionSource source, boolean isFirstRun) {
        Admitted admitted = admission.admit(statement, source, isFirstRun);
        transactions.settlement().admit(admitted.plan(), admitted.transaction());
        errors.setChangedTables(admitted.plan().physical().changedTables());
        return admitted;
    }

    StatementContext contextOf(Admitted admitted, @Nullable StatementContext parent) {
        return new StatementContext(
                        functions, workspaces, parent, admitted.schema(), admitted.transaction())
                .running(admitted.plan(), admitted.canRestart(), planning);
    }

    /// @param commitsItself whether no later statement could make up for a deferred constraint
    ExecutionContext executionOf(
            RowStatement statement, StatementContext context, boolean commitsItself) {
        return context.execution(
                statement.parameters(),
                commitsItself ? null : transactions.deferred(),
                statement.meter(),
                stages);
    }
}
