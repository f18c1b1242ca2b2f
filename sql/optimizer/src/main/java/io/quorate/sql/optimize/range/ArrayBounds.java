package io.quorate.sql.optimize.range;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.value.Datums;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Turns `k < ANY (array)` into `k < greatest element`, and likewise for `<=`, `>` and `>=`. Both
/// are true for the same rows.
final class ArrayBounds {
    /// Of the functions that pick an element, which are in no catalog. The next three lower ones are taken, too.
    private static final int ELEMENT_OID = -998_300;

    private ArrayBounds() {}

    /// Returns the comparison with one element; null for ALL and for other operators.
    static Expr.@Nullable Call comparison(Expr.QuantifiedArray any) {
        Callee operator = any.operator();
        boolean isLess = operator.isOperator("<") || operator.isOperator("<=");
        SqlType element = any.array().type().element();
        if (any.all()
                || !(isLess || operator.isOperator(">") || operator.isOperator(">="))
                || element == null
                || !Datums.isComparable(element)) {
            return null;
        }
        // Where a clock skips an hour, the latest local time is not always the latest instant.
        KeyConversion toInstant = new KeyConversion(SqlType.TIMESTAMPTZ, element);
        boolean needsZone =
                any.left().type().kind() == TypeKind.TIMESTAMPTZ && toInstant.needsZone();
        SqlType ranked = needsZone ? SqlType.TIMESTAMPTZ : element;
        Callee picker =
                new Callee(
                        ELEMENT_OID - (isLess ? 1 : 0) - (needsZone ? 2 : 0),
                        isLess ? "greatest_element" : "least_element",
                        null,
                        List.of(any.array().type()),
                        element,
                        true,
                        false,
                        needsZone ? Volatility.STABLE : Volatility.IMMUTABLE,
                        (context, arguments) -> {
                            UnaryOperator<Object> rank =
                                    needsZone
                                            ? value ->
                                                    toInstant.widened(value, context.format()::zone)
                                            : UnaryOperator.identity();
                            return arguments[0] instanceof SqlArray array
                                    ? extreme(array, rank, ranked, isLess)
                                    : null;
                        });
        return new Expr.Call(
                operator, List.of(any.left(), new Expr.Call(picker, List.of(any.array()))));
    }

    /// Returns the element with the greatest or least rank; null if the array has only NULLs.
    private static @Nullable Object extreme(
            SqlArray array, UnaryOperator<Object> rank, SqlType rankType, boolean isGreatest) {
        Object best = null;
        for (int i = 0; i < array.size(); i++) {
            Cancellation.step();
            Object element = array.get(i);
            if (element != null
                    && (best == null
                            || isGreatest
                                    == Datums.compare(
                                                    rankType, rank.apply(element), rank.apply(best))
                                            > 0)) {
                best = element;
            }
        }
        return best;
    }
}
