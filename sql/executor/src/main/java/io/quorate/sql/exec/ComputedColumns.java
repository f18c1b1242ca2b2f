package io.quorate.sql.exec;

import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Computes the hidden columns of rows that are read outside of a plan.
public final class ComputedColumns {
    private final List<PlanNode.GeneratedColumn> columns;
    private final Evaluators evaluators;

    public ComputedColumns(List<PlanNode.GeneratedColumn> columns) {
        this.columns = List.copyOf(columns);
        this.evaluators = PlanCompiler.compileGenerated(columns);
    }

    /// Sets them in a row of the table.
    public void fill(@Nullable Object[] row, ExecutionContext context) {
        fill(row, Operators.frame(context, evaluators, new ConstraintChecks(null)));
    }

    /// As [#fill], for many rows.
    public Consumer<@Nullable Object[]> in(ExecutionContext context) {
        Frame frame = Operators.frame(context, evaluators, new ConstraintChecks(null));
        return row -> fill(row, frame);
    }

    private void fill(@Nullable Object[] row, Frame frame) {
        for (PlanNode.GeneratedColumn column : columns) {
            if (column.hidden()) {
                row[column.position()] = frame.evaluate(column.value(), row);
            }
        }
    }
}
