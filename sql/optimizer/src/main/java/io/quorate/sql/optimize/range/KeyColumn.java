package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;

/// A column of an index, as an expression over the row of the query's predicates.
record KeyColumn(Expr value, boolean notNull, ColumnOrder order) {
    /// The keys of one level of partitions.
    static List<KeyColumn> of(List<Expr> keys, PartitionMap map) {
        List<KeyColumn> columns = new ArrayList<>();
        keys.forEach(key -> columns.add(new KeyColumn(key, false, map.order(columns.size()))));
        return columns;
    }

    /// What the keys are compared with: the value, or under a nondeterministic collation its sort key.
    Expr expr() {
        IcuLocale locale = order.localeFor(value.type());
        return locale == null || locale.isDeterministic()
                ? value
                : CollatedExprs.key(value, locale);
    }

    /// Whether the operand sorts as this column does: under an ICU locale only the column's key of that locale does.
    boolean sortsAs(Expr operand) {
        IcuLocale locale = order.localeFor(value.type());
        if (locale == null) {
            // The bounds of partitions by arrays follow their collation.
            return Collation.localeOf(order.collation()) == null && matches(operand);
        }
        if (!locale.isDeterministic()) {
            return matches(operand);
        }
        CollatedExprs.Key key = CollatedExprs.asKey(operand);
        return key != null && key.locale().equals(locale.encoded()) && matches(key.value());
    }

    /// Whether the operand has this column's values, and is equal where they are.
    boolean matches(Expr operand) {
        IcuLocale locale = order.localeFor(value.type());
        if (locale == null || locale.isDeterministic()) {
            return holds(operand);
        }
        CollatedExprs.Key key = CollatedExprs.asSortKey(operand);
        return key != null && key.locale().equals(locale.encoded()) && holds(key.value());
    }

    /// Whether the operand is NULL exactly where this column is.
    boolean sharesNulls(Expr operand) {
        return matches(operand) || holds(CollatedExprs.withoutKey(operand));
    }

    private boolean holds(Expr operand) {
        if (value instanceof Expr.ColumnRef own && operand instanceof Expr.ColumnRef other) {
            return own.slot() == other.slot();
        }
        return operand.equals(value)
                || (operand instanceof Expr.Cast cast
                        && cast.coercion().isIdentity()
                        && KeyConversion.supports(value.type(), cast.type())
                        && holds(cast.operand()));
    }
}
