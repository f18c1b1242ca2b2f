package io.quorate.sql.bind.routine;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.routine.SqlBodies;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The query of a set-returning SQL function in place of its call in FROM, so that the caller's conditions, order and
/// LIMIT reach its tables.
///
/// @param result the function's value, over a row of `rows`
public record InlinedTable(Rel rows, Expr result) {
    /// Null if the call has to stay. As in PostgreSQL, a VOLATILE function keeps its own snapshot, and a STRICT one its test
    /// for NULL. Without a role, the policies of the body's tables are not known.
    public static @Nullable InlinedTable of(
            Expr function, Binding caller, BiFunction<Binding, Query, BoundRel> queries) {
        if (!(function instanceof Expr.Call call)
                || !call.callee().isUserDefined()
                || !call.callee().returnsSet()
                || call.callee().strict()
                || call.callee().volatility() == Volatility.VOLATILE
                || Exprs.containsSubquery(call)
                || Exprs.hasSideEffects(call)
                || caller.context().role() == null) {
            return null;
        }
        RoutineDescriptor routine =
                Check.present(
                        caller.context().schema().routine(call.callee().oid()),
                        "it was just resolved");
        return InlinedBody.bind(
                routine,
                call,
                caller,
                body -> of(body, queries.apply(body.binding(), body.query()), call));
    }

    private static @Nullable InlinedTable of(InlinedBody body, BoundRel bound, Expr.Call call) {
        SqlType type = call.type();
        List<OutputColumn> columns = bound.columns();
        if (Rels.isVolatile(bound.rel()) || !SqlBodies.fitsResult(body.routine(), columns)) {
            return null;
        }
        List<Expr> arguments = call.children().stream().map(InlinedTable::computedOnce).toList();
        Rel rel =
                withArguments(
                        bound.rel(),
                        parameter -> FieldAccess.folded(body.argument(parameter, arguments)));
        List<Expr> values =
                rel instanceof Rel.Project project
                        ? project.expressions()
                        : BoundRel.references(rel);
        Rel input = rel instanceof Rel.Project project ? project.input() : rel;
        Coercer coercer = new Coercer(body.binding());
        if (type.kind() != TypeKind.RECORD) {
            return new InlinedTable(
                    new Rel.Project(
                            input,
                            List.of(
                                    coercer.to(
                                            values.getFirst(), type, CastContext.ASSIGNMENT, 0))),
                    new Expr.ColumnRef(0, type));
        }
        List<RowTypes.Field> fields = RowTypes.fieldsOf(type);
        if (fields == null || !type.hasKnownFields()) {
            return null;
        }
        if (columns.size() == 1 && columns.getFirst().type().kind() == TypeKind.RECORD) {
            if (!(values.getFirst() instanceof Expr.Row row)
                    || !row.type().sameTypeAs(type)
                    || type.sameTypeAs(SqlType.RECORD)) {
                return null;
            }
            values = row.fields();
        } else if (convertsToDomain(body.routine(), columns)) {
            return null;
        }
        List<Expr> coerced = new ArrayList<>();
        List<Expr> references = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            coerced.add(coercer.to(values.get(i), fields.get(i).type(), CastContext.ASSIGNMENT, 0));
            references.add(new Expr.ColumnRef(i, fields.get(i).type()));
        }
        return new InlinedTable(new Rel.Project(input, coerced), new Expr.Row(references, type));
    }

    /// Whether the call has to check a column against the domain of its field or output parameter.
    private static boolean convertsToDomain(TypedRoutine routine, List<OutputColumn> columns) {
        List<Long> domains =
                routine.descriptor().outputs().size() > 1
                        ? routine.parameters().stream()
                                .filter(each -> each.mode().isOutput())
                                .map(each -> each.type().domain())
                                .toList()
                        : routine.result().fields().stream()
                                .map(each -> each.declared().domain())
                                .toList();
        return IntStream.range(0, domains.size())
                .anyMatch(i ->
                        domains.get(i) != 0
                                && domains.get(i) != columns.get(i).declared().domain());
    }

    /// Makes the call of a routine a subquery, which does not run again for each row of the body.
    private static Expr computedOnce(Expr argument) {
        if (!Exprs.callsRoutine(argument)) {
            return argument;
        }
        List<Expr> outer = new ArrayList<>();
        Rel query = new Rel.Project(Rel.Values.ONE_ROW, List.of(captured(argument, outer)));
        return new Expr.Subquery(
                Expr.SubqueryKind.SCALAR, query, List.of(), List.of(), outer, argument.type(), 0);
    }

    /// Replaces the parameters. Subqueries and lateral joins get further arguments for the outer values that these read.
    private static Rel withArguments(Rel rel, Function<Expr.Parameter, Expr> values) {
        Rel replaced =
                rel.withInputs(
                                rel.inputs().stream()
                                        .map(input -> withArguments(input, values))
                                        .toList())
                        .mapExpressions(expr ->
                                FieldAccess.folded(
                                        Exprs.rewrite(expr, each -> withArguments(each, values))));
        if (!(replaced instanceof Rel.Lateral lateral)) {
            return replaced;
        }
        List<Expr> outer = new ArrayList<>(lateral.arguments());
        Rel right = withArguments(lateral.right(), values.andThen(value -> captured(value, outer)));
        return new Rel.Lateral(lateral.kind(), lateral.left(), right, outer, lateral.condition());
    }

    private static Expr withArguments(Expr expr, Function<Expr.Parameter, Expr> values) {
        if (!(expr instanceof Expr.Subquery subquery)) {
            return expr instanceof Expr.Parameter parameter ? values.apply(parameter) : expr;
        }
        List<Expr> outer = new ArrayList<>(subquery.arguments());
        Rel query =
                withArguments(subquery.query(), values.andThen(value -> captured(value, outer)));
        return new Expr.Subquery(
                subquery.kind(),
                query,
                subquery.comparisons(),
                subquery.left(),
                outer,
                subquery.type(),
                subquery.initPlan());
    }

    /// A value as a subquery sees it. Adds its correlated references to the subquery's `arguments`.
    private static Expr captured(Expr value, List<Expr> arguments) {
        return Exprs.rewrite(
                value,
                each -> {
                    if (!(each instanceof Expr.Correlated)) {
                        return each;
                    }
                    if (!arguments.contains(each)) {
                        arguments.add(each);
                    }
                    return new Expr.Correlated(arguments.indexOf(each), each.type());
                });
    }
}
