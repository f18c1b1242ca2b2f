package io.quorate.sql.bind.dml;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.SubscriptBinder;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;

/// Binds `variable[i].field := value` in a routine.
public final class VariableAssignments {
    private static final int THROUGH_TEXT_OID = -997_100;

    private VariableAssignments() {}

    /// The query of the variable's new value.
    public static BoundQuery bind(
            Binding binding, Expression variable, DataStatement.Target part, Expression value) {
        ExpressionBinder expressions =
                new ExpressionBinder(binding, Scope.empty(new Closure(), List.of()), Place.UPDATE);
        Expr old = expressions.bind(variable);
        List<DeclaredDomains.Part> path =
                pathOf(
                        old.type(),
                        binding.declaredType(variable).domain(),
                        part.accessors(),
                        binding.context().schema());
        long declared = path.isEmpty() ? 0 : path.getLast().declared();
        Coercer coercer = new Coercer(binding);
        Domains domains = new Domains(binding);
        boolean isSlice = part.accessors().stream().anyMatch(Accessor.Slice.class::isInstance);
        Expr changed =
                new PartAssignmentBinder(
                                expressions,
                                coercer,
                                (given, type) -> {
                                    Expr converted =
                                            converted(given, type, coercer, part.position());
                                    return converted == given && declared == 0
                                            ? given
                                            : domains.checked(converted, isSlice ? 0 : declared);
                                })
                        .assigned(old, part, expressions.bind(value));
        // The interpreter checks the variable's own domain.
        Expr assigned =
                domains.checkedAlong(
                        changed,
                        0,
                        isSlice || path.isEmpty() ? path : path.subList(0, path.size() - 1));
        return new BoundQuery(
                new Rel.Project(Rel.Values.ONE_ROW, List.of(assigned)),
                List.of(OutputColumn.computed(part.column().text(), assigned.type())),
                binding.parameters().finished(),
                false);
    }

    /// The query that checks `$1`, a variable's new value, against the variable's own domain.
    public static BoundQuery domainCheck(Binding binding, long domain) {
        Expr value =
                new ExpressionBinder(binding, Scope.empty(new Closure(), List.of()), Place.UPDATE)
                        .bind(new Expression.Parameter(1, 0));
        return new BoundQuery(
                new Rel.Project(
                        Rel.Values.ONE_ROW,
                        List.of(new Domains(binding).checkedAlong(value, domain, List.of()))),
                List.of(OutputColumn.computed("value", value.type())),
                binding.parameters().finished(),
                false);
    }

    /// The fields and array elements that the accessors lead through, outermost first. It ends early at a `jsonb` or
    /// `hstore` value, whose part has no domain.
    private static List<DeclaredDomains.Part> pathOf(
            SqlType type, long declared, List<Accessor> accessors, Schema schema) {
        if (accessors.isEmpty()) {
            return List.of();
        }
        List<DeclaredDomains.Part> parts = DeclaredDomains.partsOf(type, declared, schema);
        int index =
                accessors.getFirst() instanceof Accessor.Field field
                        ? type.fields().stream()
                                .map(SqlType.Field::name)
                                .toList()
                                .indexOf(field.name())
                        : 0;
        if (parts.isEmpty() || index < 0) {
            return List.of(new DeclaredDomains.Part(DeclaredDomains.Part.ELEMENTS, type, 0));
        }
        int steps =
                accessors.getFirst() instanceof Accessor.Field
                        ? 1
                        : SubscriptBinder.leadingSubscripts(accessors);
        DeclaredDomains.Part part = parts.get(index);
        List<DeclaredDomains.Part> path = new ArrayList<>(List.of(part));
        path.addAll(
                pathOf(
                        part.type(),
                        part.declared(),
                        accessors.subList(steps, accessors.size()),
                        schema));
        return path;
    }

    /// Converts by an assignment cast, or else through the text form, as for a whole variable.
    private static Expr converted(Expr value, SqlType type, Coercer coercer, int position) {
        Expr cast = coercer.toOrNull(value, type, CastContext.ASSIGNMENT, position);
        if (cast != null) {
            return cast;
        }
        SqlType source = value.type();
        Coercion input =
                Check.present(
                        Casts.find(SqlType.UNKNOWN, type, CastContext.ASSIGNMENT),
                        "every type is read from text");
        return new Expr.Call(
                new Callee(
                        THROUGH_TEXT_OID,
                        "through_text",
                        null,
                        List.of(source),
                        type,
                        false,
                        false,
                        Volatility.STABLE,
                        (context, arguments) ->
                                arguments[0] == null
                                        ? null
                                        : input.apply(
                                                TypeText.encode(
                                                        source, arguments[0], context.format()),
                                                context.format())),
                List.of(value));
    }
}
