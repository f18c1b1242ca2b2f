package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.row.KeyBracket;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;

/// A column of an index, as an expression over the row of the query's predicates.
record KeyColumn(Expr expr, boolean notNull, ColumnOrder order) {
    /// The keys of one level of partitions.
    static List<KeyColumn> of(List<Expr> keys, PartitionMap map) {
        List<KeyColumn> columns = new ArrayList<>();
        keys.forEach(key -> columns.add(new KeyColumn(key, false, map.order(columns.size()))));
        return columns;
    }

    /// Whether the operand sorts as this column does: under an ICU locale only the column's key of that locale does.
    boolean sortsAs(Expr operand) {
        IcuLocale locale = order.localeFor(expr.type());
        if (locale == null) {
            return matches(operand);
        }
        CollatedExprs.Key key = CollatedExprs.asKey(operand);
        return key != null && key.locale().equals(locale.name()) && matches(key.value());
    }

    /// Whether the operand has this column's values, and is equal where they are.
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
