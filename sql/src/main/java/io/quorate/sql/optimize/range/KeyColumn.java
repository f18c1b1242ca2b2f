package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.ColumnOrder;
import io.quorate.sql.row.KeyBracket;

/// A column of an index, as an expression over the row of the query's predicates.
record KeyColumn(Expr expr, boolean notNull, ColumnOrder order) {
    /// Whether the operand has this column's values, and compares them as the index does.
    boolean matches(Expr operand) {
        if (expr instanceof Expr.ColumnRef own && operand instanceof Expr.ColumnRef other) {
            return own.slot() == other.slot();
        }
        return operand.equals(expr)
                || (operand instanceof Expr.Cast cast
                        && cast.coercion().isIdentity()
                        && KeyBracket.supports(expr.type(), cast.type())
                        && matches(cast.operand()));
    }
}
