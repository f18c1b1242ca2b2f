package io.quorate.sql.exec;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.dml.AfterEvents;
import io.quorate.sql.exec.dml.ChangeOperator;
import io.quorate.sql.exec.dml.LoadingInsert;
import io.quorate.sql.exec.dml.Triggers;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;

/// An INSERT run once per row of COPY, which is one statement all the same: what its rows refer to is
/// looked for in batches, and where they refer to each other, at the end. For one thread.
public final class RepeatedInsert {
    private CompiledPlan plan;
    private final ConstraintChecks checks;

    public RepeatedInsert(CompiledPlan plan, DeferredChecks deferred) {
        checks = new ConstraintChecks(deferred);
        this.plan = plan;
    }

    /// Later rows go by another plan for the same table.
    public void continueWith(CompiledPlan newPlan) {
        plan = newPlan;
    }

    /// Inserts the row that the context's parameters make. False if a trigger skipped it.
    public boolean row(ExecutionContext context) {
        Operator insert = frame(context).operator(plan.physical().root());
        insert.open();
        insert.close();
        return ((ChangeOperator) insert).affectedRows() > 0;
    }

    /// As [#row], into a bulk load.
    ///
    /// @param line see [TableLoad#add]
    public void load(ExecutionContext context, TableLoad load, long line) {
        LoadingInsert.run((PlanNode.Insert) plan.physical().root(), frame(context), load, line);
    }

    /// Looks for what the rows so far refer to in other tables.
    public void endBatch(ExecutionContext context) {
        AfterEvents.endBatch(frame(context));
        if (checks.size() > ConstraintChecks.PENDING_MAX) {
            throw new QuorateException(
                            ErrorCode.OUT_OF_MEMORY,
                            "more than "
                                    + ConstraintChecks.PENDING_MAX
                                    + " rows refer to each other")
                    .withHint("Copy fewer rows at once.");
        }
    }

    /// Runs the remaining checks.
    public void finish(ExecutionContext context) {
        Triggers.beginInsert((PlanNode.Insert) plan.physical().root(), frame(context));
        AfterEvents.endStatement(frame(context));
    }

    private Frame frame(ExecutionContext context) {
        return frame(plan, context, checks);
    }

    /// A frame for one row. It may keep values that it computes from the parameters.
    public static Frame frame(
            CompiledPlan plan, ExecutionContext context, ConstraintChecks checks) {
        return Operators.frame(context, plan.evaluators(), checks);
    }
}
