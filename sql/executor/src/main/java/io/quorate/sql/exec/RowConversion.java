package io.quorate.sql.exec;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Makes the rows of a table's next version out of those that are there.
public final class RowConversion {
    private final ConversionPlan plan;
    private final Evaluators evaluators;

    public RowConversion(ConversionPlan plan) {
        this.plan = plan;
        this.evaluators = PlanCompiler.compile(plan);
    }

    /// Answers the new row for an old one; 23502 and 23514 where it breaks a constraint.
    public UnaryOperator<@Nullable Object[]> in(ExecutionContext context) {
        Frame frame = Operators.frame(context, evaluators, new ConstraintChecks(null));
        return old -> {
            Cancellation.step();
            return convert(old, frame);
        };
    }

    private @Nullable Object[] convert(@Nullable Object[] old, Frame frame) {
        TableDescriptor after = plan.after();
        List<Scalar> columns = plan.columns();
        @Nullable Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = frame.evaluate(columns.get(i), old);
        }
        for (PlanNode.GeneratedColumn column : plan.generated()) {
            row[column.position()] = frame.evaluate(column.value(), row);
        }
        for (int i = 0; i < row.length; i++) {
            ColumnDescriptor column = after.columns().get(i);
            if (row[i] == null && column.notNull()) {
                throw hasNull(after, column);
            }
        }
        for (PlanNode.NamedCheck check : plan.checks()) {
            if (Boolean.FALSE.equals(frame.evaluate(check.condition(), row))) {
                if (check.kind() == BoundCheck.Kind.PARTITION) {
                    throw new QuorateException(
                            ErrorCode.CHECK_VIOLATION,
                            "partition constraint of relation \""
                                    + check.name()
                                    + "\" is violated by some row");
                }
                throw check.kind() == BoundCheck.Kind.ROUTE
                        ? new QuorateException(
                                ErrorCode.CHECK_VIOLATION,
                                "no partition of relation \"" + check.name() + "\" found for row")
                        : isViolated(after, check.name());
            }
        }
        return row;
    }

    /// For a column that a row leaves empty and must not.
    public static QuorateException hasNull(TableDescriptor table, ColumnDescriptor column) {
        return new QuorateException(
                        ErrorCode.NOT_NULL_VIOLATION,
                        "column \""
                                + column.name()
                                + "\" of relation \""
                                + table.name()
                                + "\" contains null values")
                .withObject(ErrorObject.ofColumn(table.schema(), table.name(), column.name()));
    }

    /// For a CHECK that a row there is does not keep.
    public static QuorateException isViolated(TableDescriptor table, String check) {
        return new QuorateException(
                        ErrorCode.CHECK_VIOLATION,
                        "check constraint \""
                                + check
                                + "\" of relation \""
                                + table.name()
                                + "\" is violated by some row")
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), check));
    }
}
