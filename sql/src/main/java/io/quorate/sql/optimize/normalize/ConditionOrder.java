package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import java.util.Comparator;
import java.util.List;

/// Asks what costs little first, so that what costs more is asked of fewer rows. PostgreSQL does the same
/// (`order_qual_clauses`), so that a mistake is noticed by both or by none.
final class ConditionOrder {
    /// Of a query inside a condition, in calls.
    private static final int QUERY_COST = 1_000;

    private ConditionOrder() {}

    static Expr cheapFirst(Expr condition) {
        List<Expr> ordered = Exprs.conjuncts(condition);
        ordered.sort(Comparator.comparingInt(ConditionOrder::cost));
        return Exprs.and(ordered);
    }

    /// How many functions and operators are called.
    private static int cost(Expr expr) {
        int own =
                switch (expr) {
                    case Expr.Subquery _ -> QUERY_COST;
                    case Expr.Call _, Expr.Cast _, Expr.IsDistinct _, Expr.NullIf _ -> 1;
                    case Expr.InList list -> list.values().size();
                    case Expr.QuantifiedArray _ -> 5;
                    case Expr.RowCompare compare -> compare.operators().size();
                    default -> 0;
                };
        for (Expr child : expr.children()) {
            own += cost(child);
        }
        return own;
    }
}
