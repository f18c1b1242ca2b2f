package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.resolve.ComparedLocales.Side;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.aggregate.HypotheticalRank;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.List;

/// What is special about `f(direct) WITHIN GROUP (ORDER BY x)`: resolution sees one list of arguments,
/// the direct ones and then `x`.
public final class OrderedSets {
    private static final String CLAUSE = "WITHIN GROUP";

    private OrderedSets() {}

    /// Gives each direct argument of a hypothetical-set aggregate and its ordered one their common type.
    public static List<Expr> paired(
            Expression.FunctionCall call, List<Expr> arguments, Coercer coercer) {
        int columns = call.withinGroup().size();
        if (call.arguments().size() != columns) {
            WrittenArguments written =
                    WrittenArguments.of(arguments.stream().map(Expr::type).toList());
            throw Functions.noChoice(String.join(".", call.name().parts()), written, false)
                    .withHint(
                            "To use the hypothetical-set aggregate %s, the number of hypothetical direct arguments (here %d) must match the number of ordering columns (here %d)."
                                    .formatted(
                                            call.name().last(), call.arguments().size(), columns))
                    .withPosition(call.position());
        }
        List<Expr> paired = new ArrayList<>(arguments);
        for (int i = 0; i < columns; i++) {
            int position = call.arguments().get(i).position();
            Expr key = arguments.get(columns + i);
            SqlType type =
                    coercer.commonType(
                                    List.of(key.type(), arguments.get(i).type()), CLAUSE, position)
                            .withTypmod(-1);
            Sorting.requireOrder(type, coercer, call.withinGroup().get(i).position());
            paired.set(i, coercer.toCommon(arguments.get(i), type, CLAUSE, position));
            paired.set(columns + i, coercer.toCommon(key, type, CLAUSE, position));
        }
        return paired;
    }

    /// Returns a hypothetical-set aggregate with the arguments that [HypotheticalRank] takes. They are sort keys, under the collation that each pair derives.
    static AggregateCall ranking(
            Expression.FunctionCall written, AggregateCall call, Binding binding) {
        List<Expr> arguments = new ArrayList<>();
        List<AggregateCall.Order> order = new ArrayList<>();
        StringBuilder directions = new StringBuilder();
        for (AggregateCall.Order each : call.order()) {
            Expr given = call.arguments().get(order.size());
            Expression direct = written.arguments().get(order.size()).value();
            Expression ordered = written.withinGroup().get(order.size()).expression();
            ValueLocales locales =
                    new ComparedLocales(binding)
                            .ofOrder(
                                    List.of(
                                            Side.of(given, binding.declaredType(direct)),
                                            Side.of(each.key(), binding.declaredType(ordered))),
                                    ordered.position());
            arguments.add(CollatedExprs.key(given, locales));
            order.add(
                    new AggregateCall.Order(
                            CollatedExprs.key(each.key(), locales),
                            each.descending(),
                            each.nullsFirst()));
            directions.append(HypotheticalRank.direction(each.descending(), each.nullsFirst()));
        }
        order.forEach(each -> arguments.add(each.key()));
        arguments.add(new Expr.Constant(directions.toString(), SqlType.TEXT));
        List<SqlType> types = arguments.stream().map(Expr::type).toList();
        return new AggregateCall(
                new ResolvedAggregate(call.function(), types, call.type()),
                arguments,
                false,
                order,
                call.filter());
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
