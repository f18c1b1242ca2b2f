package io.quorate.sql.optimize.physical.nearest;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.range.VectorPath;
import io.quorate.sql.plan.DistanceBound;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.embedding.Distance;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the conjuncts of a scan that bound its distance from above: once such a conjunct fails,
/// it fails for all greater distances.
final class BoundFinder {
    /// Functions that never fall as their first argument grows.
    private static final Set<String> RISING_FUNCTIONS =
            Set.of("round", "trunc", "floor", "ceil", "ceiling", "sqrt", "exp", "ln");

    /// How a value changes as the distance grows. Truth values rise from false over NULL to true.
    private enum Trend {
        CONSTANT,
        RISING,
        FALLING,
        UNKNOWN;

        Trend reversed() {
            return this == RISING ? FALLING : this == FALLING ? RISING : this;
        }

        /// The trend of a value that rises with each of two operands.
        Trend with(Trend other) {
            return this == CONSTANT ? other : other == CONSTANT || other == this ? this : UNKNOWN;
        }
    }

    private final VectorPath path;
    private final Expr query;
    private final List<Expr> bounds = new ArrayList<>();

    /// The values that `bounds` are monotone for only if they are positive.
    private final List<Expr> factors = new ArrayList<>();

    /// @param query the vector from which the scan measures distances
    BoundFinder(VectorPath path, Expr query) {
        this.path = path;
        this.query = query;
        for (Expr conjunct : path.rest()) {
            int known = factors.size();
            if (trend(conjunct) == Trend.FALLING) {
                bounds.add(conjunct);
            } else {
                factors.subList(known, factors.size()).clear();
            }
        }
    }

    /// The conjuncts that are bounds, over the table's row.
    List<Expr> bounds() {
        return bounds;
    }

    /// Compiles the bounds. Returns null if there are none.
    @Nullable DistanceBound compile(PlanBuilder builder) {
        if (bounds.isEmpty()) {
            return null;
        }
        Expr overDistance =
                Exprs.rewrite(
                        Exprs.and(bounds),
                        each -> isDistance(each) ? new Expr.ColumnRef(0, SqlType.FLOAT8) : each);
        return new DistanceBound(builder.compile(overDistance), builder.compileAll(factors));
    }

    private boolean isDistance(Expr expr) {
        return query.equals(path.queryOf(expr));
    }

    private Trend trend(Expr expr) {
        if (Exprs.isRowless(expr)) {
            return Trend.CONSTANT;
        }
        if (isDistance(expr)) {
            return Trend.RISING;
        }
        return switch (expr) {
            case Expr.And _, Expr.Or _, Expr.Extreme _, Expr.Coalesce _ ->
                    expr.children().stream().map(this::trend).reduce(Trend.CONSTANT, Trend::with);
            case Expr.Not not -> trend(not.operand()).reversed();
            case Expr.IsTruth test ->
                    test.truth() == test.negated()
                            ? trend(test.operand()).reversed()
                            : trend(test.operand());
            case Expr.Cast cast when isNumber(cast) && isNumber(cast.operand()) ->
                    trend(cast.operand());
            case Expr.Call call
                    when !call.callee().isUserDefined()
                            && !call.children().isEmpty()
                            && call.children().stream().allMatch(BoundFinder::isNumber) ->
                    trendOfCall(call);
            default -> Trend.UNKNOWN;
        };
    }

    private Trend trendOfCall(Expr.Call call) {
        String name = call.callee().toString();
        Expr left = call.children().getFirst();
        Expr right = call.children().getLast();
        if (call.children().size() == 1) {
            return name.equals("-")
                    ? trend(left).reversed()
                    : RISING_FUNCTIONS.contains(name) ? trend(left) : Trend.UNKNOWN;
        }
        return switch (name) {
            case "+" -> trend(left).with(trend(right));
            case "-", ">", ">=" -> trend(left).with(trend(right).reversed());
            case "<", "<=" -> trend(left).reversed().with(trend(right));
            case "*" ->
                    Exprs.isRowless(left) ? scaled(trend(right), left) : scaled(trend(left), right);
            case "/" ->
                    Exprs.isRowless(left) && isPositive(right)
                            ? scaled(trend(right).reversed(), left)
                            : scaled(trend(left), right);
            case "^", "power", "pow" ->
                    isNeverNegative(left) ? scaled(trend(left), right) : Trend.UNKNOWN;
            default ->
                    RISING_FUNCTIONS.contains(name) && Exprs.isRowless(right)
                            ? trend(left)
                            : Trend.UNKNOWN;
        };
    }

    /// The trend of a product. A factor that is no constant is taken as positive, which the scan checks.
    private Trend scaled(Trend trend, Expr factor) {
        if (!Exprs.isRowless(factor)) {
            return Trend.UNKNOWN;
        }
        if (factor instanceof Expr.Constant constant) {
            int sign = DistanceBound.signOf(constant.value());
            return sign > 0 ? trend : sign < 0 ? trend.reversed() : Trend.UNKNOWN;
        }
        factors.add(factor);
        return trend;
    }

    private boolean isPositive(Expr expr) {
        if (expr instanceof Expr.Call sum
                && sum.callee().isOperator("+")
                && !sum.callee().isUserDefined()) {
            return sum.children().stream().anyMatch(this::isPositive)
                    && sum.children().stream().allMatch(this::isNeverNegative);
        }
        return expr instanceof Expr.Constant constant && DistanceBound.signOf(constant.value()) > 0;
    }

    private boolean isNeverNegative(Expr expr) {
        return isDistance(expr)
                ? VectorEntries.orderingOf(path.index()).distance()
                        != Distance.NEGATIVE_INNER_PRODUCT
                : isPositive(expr);
    }

    private static boolean isNumber(Expr expr) {
        return switch (expr.type().kind()) {
            case INT2, INT4, INT8, FLOAT4, FLOAT8, NUMERIC -> true;
            default -> false;
        };
    }
}
