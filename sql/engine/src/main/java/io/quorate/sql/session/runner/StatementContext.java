package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.constraint.CheckReplanner;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.OnDemandLocks;
import io.quorate.sql.exec.runtime.Stages;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.WriterId;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.Nesting;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One run of a statement: the schema that it is bound against, the transaction that it reads and writes through, and
/// where it holds rows. A statement inside another has a context of its own, and shares its parent's workspace.
public final class StatementContext implements AutoCloseable {
    private final SessionFunctions functions;
    private final @Nullable StatementContext parent;
    private final Schema schema;

    /// Null for a utility statement, which reads and writes only through its children.
    private final @Nullable Transaction transaction;

    private final Workspaces workspaces;
    private @Nullable Workspace ownWorkspace;

    /// Null unless it was admitted with one.
    private @Nullable CompiledPlan plan;

    /// Only deferred checks and a plan that writes take any.
    private OnDemandLocks runLocks = OnDemandLocks.NONE;

    /// Null unless EXPLAIN ANALYZE measures this statement or one around it.
    private @Nullable Meter keyMeter;

    /// Whether this statement has listed its transaction as a writer.
    private boolean hasListedWriter;

    private boolean hidesNestedWrites;
    private boolean firesTriggers = true;
    private @Nullable Notice lastNotice;

    StatementContext(
            SessionFunctions functions,
            Workspaces workspaces,
            @Nullable StatementContext parent,
            Schema schema,
            @Nullable Transaction transaction) {
        this.functions = functions;
        this.workspaces = workspaces;
        this.parent = parent;
        this.keyMeter = parent == null ? functions.callerMeter().get() : parent.keyMeter;
        this.schema = schema;
        this.transaction = transaction;
    }

    public Schema schema() {
        return schema;
    }

    /// False if a function of the statement has just sent the same, as it may for each row.
    boolean noteNotice(Notice notice) {
        boolean isNew = !notice.equals(lastNotice);
        lastNotice = notice;
        return isNew;
    }

    public Transaction transaction() {
        return Check.present(transaction, "the statement reads or writes");
    }

    /// That of a statement on rows lasts until [#close], and that of a utility statement until the next Sync.
    public Workspace workspace() {
        if (parent != null) {
            return parent.workspace();
        }
        if (transaction == null) {
            return workspaces.shared();
        }
        Workspace own = ownWorkspace == null ? workspaces.open() : ownWorkspace;
        ownWorkspace = own;
        return own;
    }

    /// Starts a plan without parameters inside a utility statement. A query does not see what its routines write.
    public Execution start(CompiledPlan inner) {
        return start(inner, new Object[0]);
    }

    Execution start(CompiledPlan inner, @Nullable Object[] parameters) {
        Transaction.View view =
                inner.mayRunVolatileRoutine() && !inner.physical().writes()
                        ? transaction().statement().view()
                        : null;
        Execution started = inner.start(execution(parameters));
        return view == null ? started : new QueryInView(started, view);
    }

    /// For a plan that runs on this node alone, in the session's transaction.
    public ExecutionContext execution(@Nullable Object[] parameters) {
        return execution(parameters, functions.session().transactions().deferred(), null, null);
    }

    /// @param deferred null if the statement checks all constraints itself
    ExecutionContext execution(
            @Nullable Object[] parameters,
            @Nullable DeferredChecks deferred,
            @Nullable Meter meter,
            @Nullable Stages stages) {
        if (meter != null) {
            keyMeter = meter;
        }
        return new ExecutionContext(
                transaction().statement(),
                parameters,
                calls(),
                functions.systemViews().apply(schema),
                functions.session().transactions().active()::nextHiddenRow,
                workspace(),
                deferred,
                meter,
                keyMeter,
                stages,
                runLocks,
                functions.backpressure(),
                functions.session().transactions().captured(),
                // Rows that a schema change moves are not new.
                firesTriggers ? functions.session().usage().tally() : new UsageTally(),
                functions.env().clusterVersion(),
                LongValueWriter.bytesMin(functions.env()));
    }

    /// What its functions see of the session.
    public CallContext calls() {
        return new StatementCalls(functions, schema, transaction(), this);
    }

    /// A context for a routine's expressions, which read no table. It begins no statement.
    public StatementContext forExpressions(Schema current, Transaction running) {
        return new StatementContext(functions, workspaces, this, current, running);
    }

    StatementContext running(
            CompiledPlan admitted, boolean canRestart, CheckReplanner.Planning planning) {
        plan = admitted;
        writerId().beforeReading(transaction(), admitted);
        if (admitted.physical().writes()) {
            hasListedWriter = writerId().beginWrite();
            runLocks =
                    new RunLocks(
                            functions.session().transactions(),
                            planning,
                            schema,
                            admitted,
                            canRestart);
        }
        return this;
    }

    /// Locks the tables of deferred checks, which then run in this context.
    void admitChecks(List<ConstraintChecks.Pending> checks, CheckReplanner.Planning planning) {
        runLocks = new RunLocks(functions.session().transactions(), planning, schema, null, true);
        checks.forEach(runLocks::lock);
    }

    private WriterId writerId() {
        return functions.session().transactions().writerId();
    }

    /// For a statement by which a schema change moves rows.
    void suppressTriggers() {
        firesTriggers = false;
    }

    boolean firesTriggers() {
        return firesTriggers;
    }

    /// The tables that its plan writes, whose definitions the functions that it calls must leave alone.
    public List<TableDescriptor> changedTables() {
        List<TableDescriptor> tables =
                new ArrayList<>(plan == null ? List.of() : plan.physical().changedTables());
        if (runLocks instanceof RunLocks running) {
            tables.addAll(running.replannedTables());
        }
        return tables;
    }

    /// Puts the statement aside while a function runs others. The result resumes it.
    public Runnable suspend(boolean sharesView) {
        hidesNestedWrites = plan != null && parent == null;
        Runnable resume =
                transaction()
                        .nest(
                                sharesView
                                        ? Nesting.SAME_VIEW
                                        : hidesNestedWrites
                                                ? Nesting.OWN_VIEWS_HIDDEN
                                                : Nesting.OWN_VIEWS);
        Runnable leave =
                functions
                        .session()
                        .transactions()
                        .guard()
                        .enterRoutine(sharesView ? schema.catalog() : null);
        Runnable restoreMeter = functions.callerMeter().enter(keyMeter);
        return () -> {
            restoreMeter.run();
            leave.run();
            resume.run();
        };
    }

    @Override
    public void close() {
        if (hidesNestedWrites
                && functions.session().transactions().block().level()
                        != TransactionBlock.Level.READING_ROUTINE) {
            transaction().statement().showNestedWrites();
        }
        if (plan != null) {
            writerId().endStatement(transaction(), hasListedWriter);
            hasListedWriter = false;
        }
        workspaces.close(ownWorkspace);
        ownWorkspace = null;
    }
}
