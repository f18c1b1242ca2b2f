package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Footprint;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.row.LongValueReader;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// The bookkeeping of one run: what is held for it.
public final class Run {

    private final ExecutionContext context;
    private Evaluators evaluators;
    private final OperatorFactory operators;
    private final ConstraintChecks checks;
    private final @Nullable SeveralChanges several;
    private Transaction.@Nullable View view;

    private boolean mayStopEarly;
    private final LongValueReader longValues;
    private final WideTargets wideTargets;

    /// @param checks shared by the runs that make up one statement
    public Run(
            ExecutionContext context,
            Evaluators evaluators,
            OperatorFactory operators,
            ConstraintChecks checks) {
        this(context, evaluators, operators, checks, null);
    }

    private Run(
            ExecutionContext context,
            Evaluators evaluators,
            OperatorFactory operators,
            ConstraintChecks checks,
            @Nullable SeveralChanges several) {
        this.context = context;
        this.evaluators = evaluators;
        this.operators = operators;
        this.checks = checks;
        this.several = several;
        longValues = LongValueReader.of(context.statement());
        wideTargets = new WideTargets();
    }

    /// For a statement with several changes, none of which sees what another wrote.
    public static Run ofSeveralChanges(
            ExecutionContext context, Evaluators evaluators, OperatorFactory operators) {
        SeveralChanges several = new SeveralChanges(context.statement());
        return new Run(
                context.withStatement(several),
                evaluators,
                operators,
                new ConstraintChecks(context.deferred()),
                several);
    }

    /// Adds the expressions of checks that were planned again during the run.
    public void addEvaluators(Evaluators more) {
        evaluators = evaluators.with(more);
    }

    /// Adds the expressions and the batching of a subquery's plan for all rows.
    void addBatched(Evaluators more) {
        evaluators = evaluators.withBatched(more);
    }

    Evaluators evaluators() {
        return evaluators;
    }

    public Batching batching() {
        return evaluators.batching();
    }

    public ValueLoads valueLoads() {
        return evaluators.valueLoads();
    }

    OperatorFactory operators() {
        return operators;
    }

    /// Whether another change of the same statement has written under the key.
    public boolean isWritten(ByteSlice key) {
        return several != null && several.isWritten(key);
    }

    /// For reads that must see all the transaction's writes, also those of this statement's other changes.
    public StatementAccess latest() {
        return several == null ? context.statement() : several.underlying();
    }

    /// Whether the statement changes rows inside WITH.
    public boolean hasSeveralChanges() {
        return several != null;
    }

    public boolean callsVolatileFunction() {
        return evaluators.callsVolatileFunction();
    }

    public boolean callsVolatileRoutine() {
        return evaluators.callsVolatileRoutine();
    }

    /// Whether the node must not compute a row before the earlier ones are written, because a volatile function in it or
    /// below it would miss them, or because it shares a sequence or setting with a trigger or RETURNING.
    public boolean goesRowByRow(PlanNode node) {
        return evaluators.goesRowByRow(node);
    }

    /// All changes are made, and later reads see them.
    public void finishChanges() {
        if (several != null) {
            several.finish();
        }
    }

    public void noteMayStopEarly() {
        mayStopEarly = true;
    }

    /// Whether the caller may leave rows of the result unread.
    public boolean mayStopEarly() {
        return mayStopEarly || view != null;
    }

    public void lockThrough(Transaction.View cursorView) {
        view = cursorView;
    }

    /// Null unless the run is a cursor's.
    public Transaction.@Nullable View view() {
        return view;
    }

    public ExecutionContext context() {
        return context;
    }

    public LongValueReader longValues() {
        return longValues;
    }

    public WideTargets wideTargets() {
        return wideTargets;
    }

    /// The constraint checks that wait for the end of the statement.
    public ConstraintChecks checks() {
        return checks;
    }

    public Workspace workspace() {
        return context.workspace();
    }

    /// Reads all of an operator: opens, drains and closes it.
    public HeldRows hold(Operator operator) {
        HeldRows held = workspace().holdRows();
        operator.open();
        try {
            for (@Nullable Object[] row = operator.next(); row != null; row = operator.next()) {
                Cancellation.step();
                held.add(row);
            }
        } finally {
            operator.close();
        }
        return held;
    }

    /// What a step needed, if anyone asks.
    public void note(PlanNode node, Footprint footprint) {
        Meter meter = context.meter();
        if (meter != null) {
            meter.of(node).note(footprint);
        }
    }

    /// As [#note(PlanNode, Footprint)], for a step that held its rows in one account and one batch.
    public void note(PlanNode node, Footprint.Kind kind, Account account) {
        note(node, new Footprint(kind, account.peakBytes(), account.writtenBytes(), 1));
    }
}
