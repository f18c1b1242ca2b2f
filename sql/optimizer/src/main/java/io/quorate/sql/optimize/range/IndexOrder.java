package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.row.KeyComparison;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import java.util.function.Predicate;

/// The order in which an index yields the rows that satisfy a predicate.
///
/// @param columns those of the index, then those of the primary key, which break its ties
/// @param uniqueColumns how many leading columns are unique where none is NULL; 0 if none are
/// @param total whether all of `columns` together identify a row
/// @param isGiven whether an expression has one value throughout the scan
record IndexOrder(
        List<KeyColumn> columns,
        int uniqueColumns,
        boolean total,
        List<Expr> conjuncts,
        Predicate<Expr> isGiven) {

    boolean satisfies(List<Order> wanted, boolean reverse) {
        int next = 0;
        for (Order key : wanted) {
            while (next < columns.size() && isDecided(columns.get(next).expr(), next)) {
                next++;
            }
            if (identifiesRow(next)) {
                return true;
            }
            if (!isDecided(CollatedExprs.withoutKey(key.key()), next)) {
                if (next == columns.size() || !sorts(columns.get(next), key, reverse)) {
                    return false;
                }
                next++;
            }
        }
        return true;
    }

    private boolean sorts(KeyColumn column, Order key, boolean reverse) {
        return column.sortsAs(key.key())
                && (column.order().descending() != reverse) == key.descending()
                && ((column.order().nullsFirst() != reverse) == key.nullsFirst()
                        || isNeverNull(column));
    }

    private boolean identifiesRow(int prefix) {
        return (total && prefix == columns.size())
                || (uniqueColumns > 0
                        && prefix >= uniqueColumns
                        && columns.subList(0, uniqueColumns).stream().allMatch(this::isNeverNull));
    }

    /// Whether rows that agree in the leading columns agree in the expression.
    private boolean isDecided(Expr expr, int prefix) {
        return columns.subList(0, prefix).stream().anyMatch(column -> column.matches(expr))
                || isFixed(expr);
    }

    private boolean isFixed(Expr expr) {
        // IS NULL holds for several values of a record.
        return !Exprs.isVolatile(expr)
                && expr.type().kind() != TypeKind.RECORD
                && hasConjunct(
                        expr,
                        terms ->
                                terms.size() == 1
                                        && terms.getFirst().atoms().stream()
                                                .anyMatch(Atom::fixesColumn));
    }

    private boolean isNeverNull(KeyColumn column) {
        return column.notNull()
                || hasConjunct(
                        column.expr(), terms -> terms.stream().allMatch(IndexOrder::rejectsNull));
    }

    private static boolean rejectsNull(Term term) {
        return term.atoms().stream().anyMatch(atom -> atom.comparison() != KeyComparison.IS_NULL);
    }

    private boolean hasConjunct(Expr about, Predicate<List<Term>> test) {
        KeyPredicates predicates =
                new KeyPredicates(
                        List.of(new KeyColumn(about, false, ColumnOrder.ASCENDING)), isGiven);
        return conjuncts.stream().map(predicates::terms).anyMatch(test);
    }
}
