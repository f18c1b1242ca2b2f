package io.quorate.sql.exec.row;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.type.ValueSize;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The operators that handle each row by itself.
public final class RowOperators {
    private RowOperators() {}

    public static final class ValuesOperator implements Operator {
        private final PlanNode.Values node;
        private final Frame frame;
        private int position;

        public ValuesOperator(PlanNode.Values node, Frame frame) {
            this.node = node;
            this.frame = frame;
        }

        @Override
        public void open() {
            position = 0;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (position == node.tuples().size()) {
                return null;
            }
            List<Scalar> tuple = node.tuples().get(position++);
            @Nullable Object[] row = new Object[tuple.size()];
            long bytes = 0;
            for (int i = 0; i < row.length; i++) {
                row[i] = valueOf(tuple.get(i), frame);
                bytes += ValueSize.estimate(row[i]);
                StatementMemory.need(bytes);
            }
            Cancellation.step();
            return row;
        }

        /// Evaluates a cell of VALUES. A constant one has no compiled form.
        public static @Nullable Object valueOf(Scalar cell, Frame frame) {
            return cell.expr() instanceof Expr.Constant constant
                    ? constant.value()
                    : frame.evaluate(cell, Evaluator.NO_ROW);
        }

        @Override
        public void close() {}
    }

    public static final class ProjectOperator implements Operator {
        private final Operator input;
        private final PlanNode.Project node;
        private final Evaluator[] expressions;
        private final Frame frame;
        private @Nullable Object @Nullable [] reused;

        public ProjectOperator(Operator input, PlanNode.Project node, Frame frame) {
            this.input = input;
            this.node = node;
            this.expressions = frame.evaluators(node.expressions());
            this.frame = frame;
            NeededValues needed = frame.run().valueLoads().neededOf(node);
            for (int i = 0; !needed.isAll() && i < expressions.length; i++) {
                if (needed.of(i) != NeededValues.Need.WHOLE) {
                    expressions[i] = expressions[i].leavingUnread();
                }
            }
        }

        @Override
        public void restrict(int slot, JoinKeys keys) {
            // What does something is done for all rows.
            if (node.expressions().get(slot).expr() instanceof Expr.ColumnRef column
                    && node.expressions().stream()
                            .noneMatch(each -> Exprs.isVolatile(each.expr()))) {
                input.restrict(column.slot(), keys);
            }
        }

        @Override
        public void expect(int rows) {
            input.expect(rows);
        }

        @Override
        public void reuseRows() {
            reused = new Object[expressions.length];
        }

        @Override
        public void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
            if (slot < expressions.length
                    && node.expressions().get(slot).expr() instanceof Expr.ColumnRef column
                    && computesNothing()) {
                input.cutOff(column.slot(), isWanted);
            }
        }

        @Override
        public long skip(long rows) {
            return computesNothing() ? input.skip(rows) : Operator.super.skip(rows);
        }

        /// Whether leaving out a row hides no error and no side effect.
        private boolean computesNothing() {
            for (Scalar each : node.expressions()) {
                if (!(each.expr() instanceof Expr.ColumnRef
                        || each.expr() instanceof Expr.Constant)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void open() {
            input.reuseRows();
            input.open();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            @Nullable Object[] row = input.next();
            if (row == null) {
                return null;
            }
            return Evaluator.all(
                    expressions,
                    frame,
                    row,
                    reused == null ? new Object[expressions.length] : reused);
        }

        @Override
        public void close() {
            input.close();
        }
    }

    public static final class FilterOperator implements Operator {
        private final Operator input;
        private final PlanNode.Filter node;
        private final Evaluator condition;
        private final Frame frame;

        /// Whether the condition reads no column and is false, so that the input is not opened.
        private boolean isEmpty;

        public FilterOperator(Operator input, PlanNode.Filter node, Frame frame) {
            this.input = input;
            this.node = node;
            this.condition = frame.evaluator(node.condition());
            this.frame = frame;
        }

        @Override
        public void restrict(int slot, JoinKeys keys) {
            if (!Exprs.isVolatile(node.condition().expr())) {
                input.restrict(slot, keys);
            }
        }

        @Override
        public void expect(int rows) {
            input.expect(rows);
        }

        @Override
        public void reuseRows() {
            input.reuseRows();
        }

        @Override
        public void open() {
            isEmpty = Exprs.isRowless(node.condition().expr()) && !frame.mayHold(node.condition());
            if (!isEmpty) {
                input.open();
            }
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            while (true) {
                @Nullable Object[] row = isEmpty ? null : input.next();
                if (row == null || condition.holds(frame, row)) {
                    return row;
                }
                Cancellation.step();
            }
        }

        @Override
        public void close() {
            input.close();
        }
    }

    public static final class LimitOperator implements Operator {
        private final Operator input;
        private final PlanNode.Limit node;
        private final Frame frame;
        private long toSkip;
        private long toGive;

        public LimitOperator(Operator input, PlanNode.Limit node, Frame frame) {
            this.input = input;
            this.node = node;
            this.frame = frame;
        }

        @Override
        public void open() {
            toSkip = offset(node.offset(), frame);
            toGive = limit(node.limit(), frame);
            if (toGive < Integer.MAX_VALUE - toSkip) {
                input.expect((int) Math.max(1, toSkip + toGive));
            }
            input.open();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (toGive == 0) {
                return null;
            }
            if (toSkip > 0 && input.skip(toSkip) < toSkip) {
                toGive = 0;
                return null;
            }
            toSkip = 0;
            toGive--;
            return input.next();
        }

        @Override
        public void close() {
            input.close();
        }
    }

    /// The rows to give; NULL is no limit.
    public static long limit(@Nullable Scalar limit, Frame frame) {
        Object value = limit == null ? null : frame.evaluate(limit, Evaluator.NO_ROW);
        if (value == null) {
            return Long.MAX_VALUE;
        }
        if ((Long) value < 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE, "LIMIT must not be negative");
        }
        return (Long) value;
    }

    public static long offset(@Nullable Scalar offset, Frame frame) {
        Object value = offset == null ? null : frame.evaluate(offset, Evaluator.NO_ROW);
        if (value == null) {
            return 0;
        }
        if ((Long) value < 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_ROW_COUNT_IN_RESULT_OFFSET_CLAUSE,
                    "OFFSET must not be negative");
        }
        return (Long) value;
    }
}
