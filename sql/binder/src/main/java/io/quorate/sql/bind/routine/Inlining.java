package io.quorate.sql.bind.routine;

import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Securable;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Certainty;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Replaces the call of a SQL function whose body is one expression by that expression. It is then folded, matched with
/// indexes and pushed down like any other. As in PostgreSQL, an argument then runs only where the body reaches it.
public final class Inlining {

    /// An argument that the body uses more than once may have this many nodes.
    private static final int REPEATED_NODES_MAX = 10;

    private Inlining() {}

    public static Expr inlined(
            RoutineDescriptor routine,
            Expr.Call call,
            Binding caller,
            Place place,
            Subexpressions expressions) {
        if (routine.returnsSet() || call.type().kind() == TypeKind.RECORD) {
            return call;
        }
        Expr body =
                InlinedBody.bind(
                        routine,
                        call,
                        caller,
                        each ->
                                needsOwnCheck(routine, call, caller, place)
                                        ? null
                                        : bind(each, call, expressions));
        if (body == null || !isEquivalent(body, call)) {
            return call;
        }
        Expr value = FieldAccess.folded(Exprs.replaceColumns(body, call.children()));
        // The optimizer removes this COALESCE. Until then it has the call's type, and keeps
        // GROUP BY and updatable views from taking the call for a column.
        boolean isBare =
                body instanceof Expr.ColumnRef
                        || value instanceof Expr.ColumnRef
                        || value instanceof Expr.Correlated;
        return withUnusedArguments(
                isBare || !value.type().equals(call.type())
                        ? new Expr.Coalesce(List.of(value), call.type())
                        : value,
                body,
                call,
                place);
    }

    /// Keeps the arguments that the body ignores in dead branches, which the optimizer removes. Until then their columns
    /// decide to which query an aggregate belongs, and which expression of GROUP BY the call matches.
    private static Expr withUnusedArguments(Expr value, Expr body, Expr.Call call, Place place) {
        BitSet used = Exprs.slots(body);
        Expr result = value;
        for (int i = 0; i < call.children().size(); i++) {
            Expr argument = call.children().get(i);
            if (used.get(i)
                    ? !place.isDefinition() && losesLevel(argument, value)
                    : !(argument instanceof Expr.Constant || argument instanceof Expr.Parameter)) {
                result = Exprs.withUnused(result, argument);
            }
        }
        return result;
    }

    /// Whether the fields that the body ignores have the only columns of this query, or of outer ones.
    private static boolean losesLevel(Expr argument, Expr value) {
        return !Exprs.any(value, Expr.ColumnRef.class::isInstance)
                && (Exprs.any(argument, Expr.ColumnRef.class::isInstance)
                        || (Exprs.any(argument, Expr.Correlated.class::isInstance)
                                && !Exprs.any(value, Expr.Correlated.class::isInstance)));
    }

    /// Whether the call stays to check EXECUTE. In a definition nothing else does, and a query must spell an index expression
    /// as the index does. Neither applies to a query's call on a whole row.
    private static boolean needsOwnCheck(
            RoutineDescriptor routine, Expr.Call call, Binding caller, Place place) {
        boolean isOnRow =
                !place.isDefinition()
                        && caller.inlined().isEmpty()
                        && call.children().stream().anyMatch(Expr.Row.class::isInstance);
        return !isOnRow
                && Acls.grants(caller.context().schema(), Securable.of(routine)).stream()
                        .noneMatch(grant -> grant.grantee() == RightsDescriptor.PUBLIC);
    }

    /// The body over a row of the arguments.
    private static @Nullable Expr bind(
            InlinedBody body, Expr.Call call, Subexpressions expressions) {
        Expression expression = onlyExpression(body.query());
        if (expression == null) {
            return null;
        }
        List<Expr> arguments = new ArrayList<>();
        call.callee()
                .argumentTypes()
                .forEach(type -> arguments.add(new Expr.ColumnRef(arguments.size(), type)));
        Expr bound =
                Exprs.rewrite(
                        expressions.bind(
                                body.binding(),
                                Scope.empty(new Closure(), List.of()),
                                Place.WHERE,
                                expression),
                        each ->
                                each instanceof Expr.Parameter parameter
                                        ? body.argument(parameter, arguments)
                                        : each);
        Coercer coercer = new Coercer(body.binding());
        return coercer.toOrNull(coercer.settled(bound, 0), call.type(), CastContext.ASSIGNMENT, 0);
    }

    /// Null unless the body is `SELECT expression`, without subqueries.
    private static @Nullable Expression onlyExpression(Query query) {
        if (!(query.body() instanceof Query.Select select) || select.items().size() != 1) {
            return null;
        }
        Query.SelectItem item = select.items().getFirst();
        Query bare =
                Query.of(
                        new Query.Select(
                                null,
                                List.of(item),
                                null,
                                List.of(),
                                null,
                                null,
                                null,
                                List.of(),
                                select.position()));
        boolean expands =
                Trees.anyMatch(
                        item,
                        node ->
                                node instanceof Query
                                        || node instanceof Expression.Star
                                        || node instanceof Expression.Accessor.AllFields);
        return bare.equals(query) && !expands ? item.expression() : null;
    }

    private static boolean isEquivalent(Expr body, Expr.Call call) {
        Callee callee = call.callee();
        if (!body.type().sameTypeAs(call.type())
                || (callee.volatility() == Volatility.IMMUTABLE && !Exprs.isImmutable(body))
                || (callee.volatility() == Volatility.STABLE && Exprs.isVolatile(body))
                || (callee.strict() && Exprs.any(body, each -> !isStrict(each)))) {
            return false;
        }
        for (int i = 0; i < call.children().size(); i++) {
            int slot = i;
            Expr argument = call.children().get(i);
            int uses =
                    count(
                            body,
                            each -> each instanceof Expr.ColumnRef column && column.slot() == slot);
            boolean isCheap =
                    !Exprs.containsSubquery(argument)
                            && !Exprs.callsRoutine(argument)
                            && !Exprs.isVolatile(argument)
                            && (count(argument, _ -> true) <= REPEATED_NODES_MAX
                                    || (argument instanceof Expr.Row
                                            && argument.children().stream()
                                                    .allMatch(Expr.Leaf.class::isInstance)));
            // An unused argument is dropped, unless PostgreSQL would report its error while
            // folding.
            if (Exprs.any(argument, Expr.DomainValue.class::isInstance)
                    || (uses > 1 && !isCheap)
                    || (uses == 0 && (callee.strict() || Certainty.isComputedConstant(argument)))) {
                return false;
            }
        }
        return true;
    }

    /// Whether it is NULL if one of its operands is.
    private static boolean isStrict(Expr expr) {
        return expr instanceof Expr.Leaf
                || expr instanceof Expr.Cast
                || expr instanceof Expr.Not
                || (expr instanceof Expr.Coalesce && expr.children().size() == 1)
                || (expr instanceof Expr.Call call
                        && call.callee().strict()
                        && call.callee().operator() != null)
                || (expr instanceof Expr.Call named
                        && named.callee().strict()
                        && named.children().size() <= 1);
    }

    private static int count(Expr expr, Predicate<Expr> counts) {
        int count = counts.test(expr) ? 1 : 0;
        for (Expr child : expr.children()) {
            count += count(child, counts);
        }
        return count;
    }
}
