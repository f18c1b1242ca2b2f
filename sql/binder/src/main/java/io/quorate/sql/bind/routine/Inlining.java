package io.quorate.sql.bind.routine;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Securable;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.function.RoutineImplementation;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.routine.SqlBodies;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Replaces the call of a SQL function whose body is one expression by that expression. It is then folded, matched with
/// indexes and pushed down like any other. Where that could change a result or an error, the call stays.
public final class Inlining {
    private static final int BODY_LENGTH_MAX = 10_000;
    private static final int DEPTH_MAX = 8;

    /// Nothing is inlined into a statement with more expressions, which bounds the growth by nested calls.
    private static final int STATEMENT_EXPRESSIONS_MAX = 20_000;

    /// An argument that the body uses more than once may have this many nodes.
    private static final int REPEATED_NODES_MAX = 10;

    private Inlining() {}

    public static Expr inlined(
            RoutineDescriptor routine, Expr.Call call, Binding caller, Subexpressions expressions) {
        if (!isCandidate(routine, call, caller)) {
            return call;
        }
        Binding binding = caller.ofInlined(routine);
        Expr body;
        try {
            Expression expression = onlyExpression(routine);
            if (expression == null) {
                return call;
            }
            Expr bound =
                    expressions.bind(
                            binding,
                            scopeOf(routine, call, binding.context().schema()),
                            Place.WHERE,
                            withNamedParameters(expression));
            Coercer coercer = new Coercer(binding);
            body =
                    coercer.toOrNull(
                            coercer.settled(bound, 0), call.type(), CastContext.ASSIGNMENT, 0);
        } catch (QuorateException error) {
            if (!error.code().sqlState().matches("42...|22...|0A000|3F000")) {
                throw error;
            }
            // The body has an aggregate or the like, or an error that the call reports with its
            // context.
            return call;
        }
        return body != null && binding.literals().typed().isEmpty() && isEquivalent(body, call)
                ? Exprs.replaceColumns(body, call.children())
                : call;
    }

    private static boolean isCandidate(RoutineDescriptor routine, Expr.Call call, Binding caller) {
        Schema schema = caller.context().schema();
        RoutineDescriptor.Attributes attributes = routine.attributes();
        return routine.language().equals(RoutineDescriptor.SQL)
                && routine.kind() == RoutineDescriptor.Kind.FUNCTION
                && !routine.returnsSet()
                && !attributes.isSecurityDefiner()
                && attributes.settings().isEmpty()
                && call.type().kind() != TypeKind.RECORD
                && call.type().kind() != TypeKind.VOID
                && call.callee().implementation() instanceof RoutineImplementation called
                && PolymorphicDomains.of(routine, called.signature(), schema)
                                .ofDeclared(routine.typeOid())
                        == 0
                && caller.resolution() == null
                && caller.inlined().size() < DEPTH_MAX
                && !caller.inlined().contains(routine.oid())
                && caller.expressions() < STATEMENT_EXPRESSIONS_MAX
                && call.children().stream().noneMatch(SetFunctions::occurIn)
                && Acls.grants(schema, Securable.of(routine)).stream()
                        .anyMatch(grant -> grant.grantee() == RightsDescriptor.PUBLIC);
    }

    /// Null unless the body is `SELECT expression`, without subqueries.
    private static @Nullable Expression onlyExpression(RoutineDescriptor routine) {
        List<ParsedStatement> statements =
                SqlBodies.length(routine) > BODY_LENGTH_MAX ? List.of() : SqlBodies.parse(routine);
        if (statements.size() != 1
                || !(statements.getFirst().statement() instanceof Query query)
                || !(query.body() instanceof Query.Select select)
                || select.items().size() != 1) {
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
        boolean[] isPlain = {bare.equals(query)};
        Trees.walk(
                item,
                node ->
                        isPlain[0] &=
                                !(node instanceof Query
                                        || node instanceof Expression.Star
                                        || node instanceof Expression.Accessor.AllFields));
        return isPlain[0] ? item.expression() : null;
    }

    /// Makes `$1` the column of that name.
    private static Expression withNamedParameters(Expression expression) {
        return Trees.rewrite(
                expression,
                node ->
                        node instanceof Expression.Parameter(int number, int position)
                                ? new Expression.ColumnReference(List.of("$" + number), position)
                                : node);
    }

    /// A row of the arguments.
    private static Scope scopeOf(RoutineDescriptor routine, Expr.Call call, Schema schema) {
        List<Scope.Column> columns = new ArrayList<>();
        List<RoutineDescriptor.Parameter> inputs = routine.inputs();
        for (int i = 0; i < inputs.size(); i++) {
            Expr value = new Expr.ColumnRef(i, call.callee().argumentTypes().get(i));
            DeclaredType declared =
                    DeclaredType.of(
                            call.callee().domains().get(i),
                            routine.takesCollationOfCall() && Collation.appliesTo(value.type())
                                    ? call.callee().collation()
                                    : DeclaredDomains.collationOf(inputs.get(i).typeOid(), schema));
            columns.add(new Scope.Column("$" + (i + 1), value, 0, 0, null, null, declared));
            if (!inputs.get(i).name().isEmpty()) {
                columns.add(
                        new Scope.Column(inputs.get(i).name(), value, 0, 0, null, null, declared));
            }
        }
        return new Scope(new Closure(), List.of(), columns, List.of());
    }

    private static boolean isEquivalent(Expr body, Expr.Call call) {
        Callee callee = call.callee();
        // A bare argument would be taken for its column, by an updatable view for example.
        if (body instanceof Expr.ColumnRef
                || !body.type().equals(call.type())
                || Exprs.any(body, each -> each instanceof Expr.Parameter)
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
                            && count(argument, _ -> true) <= REPEATED_NODES_MAX;
            // Arguments are computed once each, before the body.
            if (Exprs.hasSideEffects(argument)
                    || Exprs.any(argument, Expr.DomainValue.class::isInstance)
                    || (uses > 1 && !isCheap)
                    || (uses == 0 && (callee.strict() || !(argument instanceof Expr.Constant)))) {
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
