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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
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
            return complete(values(old, frame), plan.generated(), frame);
        };
    }

    /// As [#in], for an ALTER TABLE. The new values of columns are those that the statement has
    /// written. All other expressions are stored ones.
    ///
    /// @param asOwner evaluates the stored expressions of a row
    public UnaryOperator<@Nullable Object[]> ofAlteration(
            TableDescriptor before,
            ExecutionContext context,
            Function<Supplier<@Nullable Object[]>, @Nullable Object[]> asOwner) {
        Frame frame = Operators.frame(context, evaluators, new ConstraintChecks(null));
        List<PlanNode.GeneratedColumn> added = new ArrayList<>();
        List<PlanNode.GeneratedColumn> stored = new ArrayList<>();
        for (PlanNode.GeneratedColumn column : plan.generated()) {
            int id = plan.after().columns().get(column.position()).id();
            (column.hidden() || before.positionOf(id) >= 0 ? stored : added).add(column);
        }
        boolean hasStoredCode = !stored.isEmpty() || !plan.checks().isEmpty();
        return old -> {
            Cancellation.step();
            @Nullable Object[] row = values(old, frame);
            generate(row, added, frame);
            return hasStoredCode
                    ? asOwner.apply(() -> complete(row, stored, frame))
                    : complete(row, stored, frame);
        };
    }

    private @Nullable Object[] values(@Nullable Object[] old, Frame frame) {
        List<Scalar> columns = plan.columns();
        @Nullable Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            row[i] = frame.evaluate(columns.get(i), old);
        }
        return row;
    }

    private static void generate(
            @Nullable Object[] row, List<PlanNode.GeneratedColumn> columns, Frame frame) {
        for (PlanNode.GeneratedColumn column : columns) {
            row[column.position()] = frame.evaluate(column.value(), row);
        }
    }

    /// Sets generated columns in a new row, and checks its constraints.
    private @Nullable Object[] complete(
            @Nullable Object[] row, List<PlanNode.GeneratedColumn> generated, Frame frame) {
        TableDescriptor after = plan.after();
        generate(row, generated, frame);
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
                throw isViolated(after, check.name());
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
