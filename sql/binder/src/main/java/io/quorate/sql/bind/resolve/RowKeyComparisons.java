package io.quorate.sql.bind.resolve;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Refuses to compare `ctid` with a position such as `'(12,3)'`. A `ctid` is a row's key, so the comparison would match all
/// rows or none, and a copy by ranges of pages would miss rows without an error.
public final class RowKeyComparisons {
    private static final int CHECK_OID = -998_002;

    /// The one position that compares as in PostgreSQL: it precedes every row.
    private static final ByteSlice START = ByteSlice.utf8("(0,0)");

    private RowKeyComparisons() {}

    /// Checks the constants that an expression compares with `ctid`, and makes it check such parameters when it runs.
    public static Expr checked(Expr expr, Binding binding) {
        // BETWEEN and IN may have become several comparisons.
        if (expr instanceof Expr.And || expr instanceof Expr.Or || expr instanceof Expr.Not) {
            return withChildren(expr, child -> checked(child, binding));
        }
        boolean comparesRowKey =
                expr.type().sameTypeAs(SqlType.BOOL)
                        && expr.children().stream().anyMatch(binding::isRowKey);
        return comparesRowKey ? withChildren(expr, RowKeyComparisons::checkedOperand) : expr;
    }

    private static Expr withChildren(Expr expr, UnaryOperator<Expr> mapping) {
        return expr.withChildren(expr.children().stream().map(mapping).toList());
    }

    private static Expr checkedOperand(Expr operand) {
        if (operand instanceof Expr.Constant constant) {
            refusePosition(constant.value());
        }
        if (!(operand instanceof Expr.Parameter)) {
            return operand;
        }
        // Stable, so that it stays on this node.
        Callee check =
                new Callee(
                        CHECK_OID,
                        "row_key",
                        null,
                        List.of(operand.type()),
                        operand.type(),
                        true,
                        false,
                        Volatility.STABLE,
                        (_, arguments) -> {
                            refusePosition(arguments[0]);
                            return arguments[0];
                        });
        return new Expr.Call(check, List.of(operand));
    }

    private static void refusePosition(@Nullable Object value) {
        if (value instanceof SqlArray array) {
            for (Object element : array.toArray()) {
                refusePosition(element);
            }
        } else if (value instanceof ByteSlice bytes
                && bytes.startsWith(START.slice(0, 1))
                && !bytes.equals(START)) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "comparing ctid with a page and an offset is not supported")
                    .withDetail("Rows are not stored in pages: ctid is the key of a row.")
                    .withHint("Read the table whole, or in ranges of its primary key.");
        }
    }
}
