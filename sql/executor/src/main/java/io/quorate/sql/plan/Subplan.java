package io.quorate.sql.plan;

import io.quorate.sql.algebra.Expr;
import org.jspecify.annotations.Nullable;

/// The plan of a subquery in an expression.
///
/// @param plan computes it for one set of arguments
/// @param grouped computes it for all arguments at once; null where that is impossible
public record Subplan(Expr.Subquery subquery, PlanNode plan, @Nullable LateGroupedPlan grouped) {
    /// Whether it runs once for the statement.
    public boolean isIndependent() {
        return subquery.arguments().isEmpty();
    }
}
