package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.function.AlteredImplementation;
import io.quorate.sql.function.RoutineImplementation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Asks what costs little first, so that what costs more is asked of fewer rows. PostgreSQL does the same
/// (`order_qual_clauses`), so that a mistake is noticed by both or by none.
public final class ConditionOrder {
    /// Of a query inside a condition, in calls.
    private static final int QUERY_COST = 1_000;

    /// Of a query that runs only once: after operators, but before a routine of the default cost.
    private static final int UNCORRELATED_QUERY_COST = 50;

    /// Longer lists are hashed.
    private static final int LIST_COST_MAX = 16;

    private ConditionOrder() {}

    /// Orders conjuncts that come from several clauses. Only a routine makes them change places, and it still
    /// [guards][GuardedConditions] those that overtake it. A conjunct whose error cannot be deferred overtakes none.
    public static List<Expr> merged(List<Expr> conjuncts) {
        if (conjuncts.stream().noneMatch(Exprs::callsRoutine)) {
            return conjuncts;
        }
        record Ranked(Expr conjunct, double cost) {}
        List<Ranked> ranked = new ArrayList<>();
        double highest = 0;
        for (Expr conjunct : conjuncts) {
            double cost = cost(conjunct);
            highest = Math.max(highest, cost);
            boolean mayOvertake =
                    GuardedConditions.canDeferError(conjunct)
                            || !GuardedConditions.mayFail(conjunct);
            ranked.add(new Ranked(conjunct, mayOvertake ? cost : highest));
        }
        ranked.sort(Comparator.comparingDouble(Ranked::cost));
        return ranked.stream().map(Ranked::conjunct).toList();
    }

    static Expr cheapFirst(Expr condition) {
        List<Expr> ordered = Exprs.conjuncts(condition);
        ordered.sort(Comparator.comparingDouble(ConditionOrder::cost));
        return Exprs.and(ordered);
    }

    /// The cost of one evaluation, in calls of an operator.
    public static double cost(Expr conjunct) {
        // An error beside a subquery cannot be deferred, so a cast from text must follow its
        // guards.
        return cost(
                conjunct,
                GuardedConditions.parsesText(conjunct) ? QUERY_COST : UNCORRELATED_QUERY_COST);
    }

    private static double cost(Expr expr, int uncorrelatedCost) {
        double own =
                switch (expr) {
                    case Expr.Subquery query ->
                            query.arguments().isEmpty() ? uncorrelatedCost : QUERY_COST;
                    case Expr.Call call
                            when call.callee().implementation()
                                    instanceof RoutineImplementation routine ->
                            routine.cost();
                    case Expr.Call call
                            when call.callee().implementation()
                                    instanceof AlteredImplementation altered ->
                            altered.cost();
                    case Expr.Call _, Expr.Cast _, Expr.IsDistinct _, Expr.NullIf _ -> 1;
                    case Expr.InList list -> listCost(list.values().size());
                    case Expr.QuantifiedArray _ -> 5;
                    case Expr.RowCompare compare -> compare.operators().size();
                    default -> 0;
                };
        double operands = 0;
        for (Expr child : expr.children()) {
            operands += cost(child, uncorrelatedCost);
        }
        // With literals in place of its parameters it would be a constant.
        return own > 0 && operands == 0 && Parameters.decide(expr) ? 0 : own + operands;
    }

    /// The same for a list and for its padded form in a cached plan, which has 1, 4, 8, 16 … values.
    private static int listCost(int size) {
        return size <= 1 ? 1 : size <= 4 ? 2 : size <= 8 ? 5 : size <= 16 ? 9 : LIST_COST_MAX;
    }
}
