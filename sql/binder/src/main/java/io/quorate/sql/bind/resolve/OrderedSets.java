package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.SortItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// What is special about `f(direct) WITHIN GROUP (ORDER BY x)`: resolution sees one list of arguments,
/// the direct ones and then `x`.
public final class OrderedSets {
    private static final Set<String> HYPOTHETICAL =
            Set.of("rank", "dense_rank", "percent_rank", "cume_dist");

    private OrderedSets() {}

    /// `rank(x) WITHIN GROUP (…)`: where a row of the arguments would stand.
    public static void refuseHypothetical(Expression.FunctionCall call) {
        String name = call.name().last();
        if (!call.withinGroup().isEmpty() && HYPOTHETICAL.contains(name)) {
            throw Errors.unsupported(name + " WITHIN GROUP", call.position());
        }
    }

    /// Refuses WITHIN GROUP where it does not belong and asks for it where it does.
    public static void check(Expression.FunctionCall call, ResolvedRoutine routine) {
        String name = call.name().last();
        boolean written = !call.withinGroup().isEmpty();
        boolean ordered =
                routine instanceof ResolvedAggregate aggregate
                        && aggregate.function().isOrderedSet();
        if (ordered && !written) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "WITHIN GROUP is required for ordered-set aggregate " + name,
                    call.position());
        }
        if (ordered && call.over() != null) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "OVER is not supported for ordered-set aggregate " + name,
                    call.position());
        }
        if (written && !ordered) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    routine instanceof ResolvedAggregate
                            ? name
                                    + " is not an ordered-set aggregate, so it cannot have WITHIN"
                                    + " GROUP"
                            : "WITHIN GROUP specified, but "
                                    + name
                                    + " is not an aggregate function",
                    call.position());
        }
    }

    /// The order of WITHIN GROUP, whose keys are the last arguments; empty without it.
    public static List<AggregateCall.Order> order(
            Expression.FunctionCall call, List<Expr> arguments) {
        List<AggregateCall.Order> order = new ArrayList<>();
        int direct = arguments.size() - call.withinGroup().size();
        for (SortItem item : call.withinGroup()) {
            order.add(
                    new AggregateCall.Order(
                            arguments.get(direct + order.size()),
                            Sorting.isDescending(item),
                            Sorting.isNullsFirst(item)));
        }
        return order;
    }
}
