package io.quorate.sql.algebra;

import java.util.List;

/// Lets a function guard the other conjuncts of a filter, as in `is_numeric(x) AND x::int > 5`. Cheap conjuncts run first,
/// so the executor raises their data errors only for rows that no other conjunct rejects. The planner must therefore
/// keep a conjunct that may fail in the same filter as the function.
public final class GuardedConditions {
    private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=", "~~");

    private GuardedConditions() {}

    /// Whether the statement can go on after an error in the conjunct: it leaves no call or subquery half done.
    public static boolean canDeferError(Expr conjunct) {
        return !Exprs.callsRoutine(conjunct) && !Exprs.containsSubquery(conjunct);
    }

    /// Whether the values of a row can make it fail. False for plain comparisons of columns.
    public static boolean mayFail(Expr expr) {
        boolean isSafe =
                switch (expr) {
                    case Expr.ColumnRef _,
                            Expr.And _,
                            Expr.Or _,
                            Expr.Not _,
                            Expr.IsNull _,
                            Expr.IsTruth _,
                            Expr.InList _,
                            Expr.Coalesce _ ->
                            true;
                    case Expr.Call call ->
                            COMPARISONS.stream().anyMatch(call.callee()::isOperator)
                                    || CollatedExprs.asKey(call) != null
                                    || CollatedExprs.asSortKey(call) != null;
                    case Expr.QuantifiedArray any ->
                            COMPARISONS.stream().anyMatch(any.operator()::isOperator);
                    case Expr.IsDistinct distinct -> distinct.equality().isOperator("=");
                    case Expr.Cast cast -> cast.coercion().isIdentity();
                    default -> false;
                };
        return isSafe
                ? expr.children().stream().anyMatch(GuardedConditions::mayFail)
                : !Exprs.isRowless(expr);
    }

    /// Whether it casts a string to another kind of type.
    public static boolean parsesText(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        each instanceof Expr.Cast cast
                                && cast.operand().type().kind().isString()
                                && !cast.type().kind().isString());
    }
}
