package io.quorate.sql.exec.coprocessor;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.plan.ValueUses;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.NeededValues.Need;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.vector.Column;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes kernels over the columns of a run: loops over numbers for what is made of them alone, calls row
/// by row for everything else.
final class Kernels {
    /// A computed object may take hundreds of bytes that no account counts, so its column counts as this many.
    private static final int OBJECT_WEIGHT = 16;

    private final Column[] columns;
    private final int capacity;
    private final RowFunctions rowFunctions;

    /// The input of the function that is being called row by row.
    private final @Nullable Object[] row;

    /// @param columns that the expressions read, filled anew for each batch
    /// @param capacity the most rows of a batch
    Kernels(Column[] columns, int capacity, RowFunctions rowFunctions) {
        this.columns = columns;
        this.capacity = capacity;
        this.rowFunctions = rowFunctions;
        row = new Object[columns.length];
    }

    /// An upper bound on the number of columns that the kernels of these expressions allocate.
    static int columnsFor(List<Expr> expressions) {
        int count = 0;
        for (Expr expr : expressions) {
            boolean isSplit =
                    expr instanceof Expr.Cast
                            || (expr instanceof Expr.Call && expr.children().size() == 2);
            boolean makesObjects = !Column.isNumber(expr.type()) && !expr.children().isEmpty();
            count += makesObjects ? OBJECT_WEIGHT : 1;
            count += isSplit ? columnsFor(expr.children()) : 0;
        }
        return count;
    }

    Kernel of(Expr expr) {
        Kernel ofNumbers = ofNumbers(expr);
        return ofNumbers == null ? byRow(expr) : ofNumbers;
    }

    private @Nullable Kernel ofNumbers(Expr expr) {
        return switch (expr) {
            case Expr.ColumnRef column -> (rows, count) -> columns[column.slot()];
            case Expr.Constant constant -> constant(constant);
            case Expr.Cast cast when isWidening(cast) || cast.coercion().isIdentity() ->
                    ofNumbers(cast.operand());
            case Expr.Call call when call.children().size() == 2 -> call(call);
            default -> null;
        };
    }

    private Kernel constant(Expr.Constant constant) {
        Column values = new Column(constant.type(), capacity);
        for (int row = 0; row < capacity; row++) {
            values.set(row, constant.value());
        }
        return (rows, count) -> values;
    }

    private static boolean isWidening(Expr.Cast cast) {
        return cast.operand().type().kind().isInteger() && cast.type().kind() == TypeKind.INT8;
    }

    private @Nullable Kernel call(Expr.Call call) {
        Callee callee = call.callee();
        SqlType left = callee.argumentTypes().get(0);
        SqlType right = callee.argumentTypes().get(1);
        boolean integers = left.kind().isInteger() && right.kind().isInteger();
        boolean comparable = integers || left.kind() == right.kind() && Column.isNumber(left);
        if (!comparable || callee.operator() == null) {
            return null;
        }
        Comparison comparison = comparison(callee.operator().symbol());
        Arithmetic arithmetic = integers ? arithmetic(callee) : null;
        if (comparison == null && arithmetic == null) {
            return null;
        }
        Kernel first = of(call.children().get(0));
        Kernel second = of(call.children().get(1));
        Column result = new Column(call.type(), capacity);
        if (comparison != null) {
            return (rows, count) ->
                    compare(
                            comparison,
                            first.compute(rows, count),
                            second.compute(rows, count),
                            rows,
                            count,
                            result);
        }
        Arithmetic operation = Check.present(arithmetic, "it is one of both");
        return (rows, count) ->
                calculate(
                        operation,
                        first.compute(rows, count),
                        second.compute(rows, count),
                        rows,
                        count,
                        result);
    }

    /// As the signs of the orders for which it holds.
    private record Comparison(boolean less, boolean equal, boolean greater) {}

    private static @Nullable Comparison comparison(String symbol) {
        return switch (symbol) {
            case "=" -> new Comparison(false, true, false);
            case "<>" -> new Comparison(true, false, true);
            case "<" -> new Comparison(true, false, false);
            case "<=" -> new Comparison(true, true, false);
            case ">" -> new Comparison(false, false, true);
            case ">=" -> new Comparison(false, true, true);
            default -> null;
        };
    }

    private static Column compare(
            Comparison comparison,
            Column left,
            Column right,
            int[] rows,
            int count,
            Column result) {
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            if (left.isNull(row) || right.isNull(row)) {
                result.setNull(row);
            } else {
                long a = left.number(row);
                long b = right.number(row);
                boolean holds =
                        a < b
                                ? comparison.less()
                                : a == b ? comparison.equal() : comparison.greater();
                result.setNumber(row, holds ? 1 : 0);
            }
        }
        return result;
    }

    /// Throws an [ArithmeticException] for what does not fit.
    private interface Arithmetic {
        long apply(long left, long right);
    }

    private static @Nullable Arithmetic arithmetic(Callee callee) {
        Arithmetic exact =
                callee.isOperator("+")
                        ? Math::addExact
                        : callee.isOperator("-")
                                ? Math::subtractExact
                                : callee.isOperator("*") ? Math::multiplyExact : null;
        if (exact == null) {
            return null;
        }
        return switch (callee.resultType().kind()) {
            case INT8 -> exact;
            case INT4 -> (left, right) -> Math.toIntExact(exact.apply(left, right));
            default -> null;
        };
    }

    private static Column calculate(
            Arithmetic arithmetic,
            Column left,
            Column right,
            int[] rows,
            int count,
            Column result) {
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            if (left.isNull(row) || right.isNull(row)) {
                result.setNull(row);
            } else {
                result.setNumber(row, arithmetic.apply(left.number(row), right.number(row)));
            }
        }
        return result;
    }

    private Kernel byRow(Expr expr) {
        RowFunctions.RowFunction function = rowFunctions.compile(expr);
        int[] read = Exprs.slots(expr).stream().toArray();
        NeededValues needed = new ValueUses().add(expr, Need.WHOLE).needed();
        Column result = new Column(expr.type(), capacity);
        return (rows, count) -> {
            for (int i = 0; i < count; i++) {
                for (int slot : read) {
                    Object value = columns[slot].getUnread(rows[i]);
                    // The column keeps what it reads, for other expressions and for the result.
                    row[slot] =
                            value instanceof LongValue unread && needed.includes(slot, unread)
                                    ? columns[slot].get(rows[i])
                                    : value;
                }
                result.set(rows[i], function.apply(row));
                Cancellation.step();
            }
            return result;
        };
    }

    /// Those of the rows for which all conditions hold, asked one after the other; answers how many.
    static int select(List<Kernel> conditions, int[] rows, int count) {
        int left = count;
        for (Kernel condition : conditions) {
            Column holds = condition.compute(rows, left);
            int kept = 0;
            for (int i = 0; i < left; i++) {
                int row = rows[i];
                if (!holds.isNull(row) && holds.number(row) != 0) {
                    rows[kept++] = row;
                }
            }
            left = kept;
        }
        return left;
    }
}
