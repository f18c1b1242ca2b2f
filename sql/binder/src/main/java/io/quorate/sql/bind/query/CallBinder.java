package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.json.JsonBinder;
import io.quorate.sql.bind.json.JsonOperands;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollationBinder;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.resolve.OrderedSets;
import io.quorate.sql.bind.resolve.ShortIds;
import io.quorate.sql.bind.resolve.Sorting;
import io.quorate.sql.bind.routine.Inlining;
import io.quorate.sql.bind.routine.RoutineCalls;
import io.quorate.sql.bind.routine.Subexpressions;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.ExtensionCalls;
import io.quorate.sql.bind.scope.Grouping;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.bind.scope.Windowing;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.dialect.MissingFeatures;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.function.ResolvedWindow;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.Windowed;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Binds calls of functions and aggregates.
final class CallBinder implements Subexpressions, OperatorBinder.RoutineCaller, JsonOperands.Host {
    private final ExpressionBinder expressions;
    private final Coercer coercer;

    CallBinder(ExpressionBinder expressions, Coercer coercer) {
        this.expressions = expressions;
        this.coercer = coercer;
    }

    /// @param oid of the user's routine that a stored definition calls; 0 to go by the name
    Expr bind(Expression.FunctionCall call, long oid) {
        Binding binding = expressions.binding();
        Compound.Json json = expressions.place() == Place.CALL ? null : JsonBinder.meaningOf(call);
        List<RoutineDescriptor> candidates =
                RoutineCalls.candidates(call, oid, binding, expressions.place());
        if (json != null && oid == 0) {
            candidates =
                    candidates.stream()
                            .filter(own ->
                                    LaterBuiltIns.predatesSqlJson(own, binding.context().schema()))
                            .toList();
        }
        if (json != null && candidates.isEmpty()) {
            return JsonBinder.bind(json, call, expressions.json());
        }

        if (call.arguments().stream().anyMatch(this::isOutputMarker)) {
            return bind(withoutOutputMarkers(call), oid);
        }
        ExpressionBinder ofArguments =
                expressions.place() == Place.CALL
                        ? expressions.at(Place.CALL_ARGUMENT)
                        : expressions;
        // The arguments are bound as those of a function first: only resolution tells.
        List<Expr> arguments = new ArrayList<>();
        for (Expression.Argument argument : call.arguments()) {
            arguments.add(ofArguments.bind(argument.value()));
        }
        for (SortItem item : call.withinGroup()) {
            arguments.add(expressions.at(Place.AGGREGATE).bind(item.expression()));
        }
        WrittenArguments written = written(call, arguments);
        RoutineCalls.Found found =
                candidates.isEmpty()
                        ? null
                        : new RoutineCalls(binding, this, call, expressions.place())
                                .resolve(
                                        candidates,
                                        oid == 0 && mayBeBuiltIn(call) && !lacksExtension(call),
                                        oid == 0,
                                        written,
                                        arguments);
        if (found == null) {
            if (call.name().last().equals("merge_action")
                    && arguments.isEmpty()
                    && mayBeBuiltIn(call)) {
                return mergeAction(call);
            }
            return json != null
                    ? JsonBinder.bind(json, call, expressions.json())
                    : builtIn(call, written, arguments);
        }
        Expr bound = resolved(call, found.routine(), found.arguments());
        return bound instanceof Expr.Call plain && expressions.place() != Place.FROM
                ? Inlining.inlined(found.descriptor(), plain, binding, expressions.place(), this)
                : bound;
    }

    @Override
    public Expr bind(Binding binding, Scope scope, Place place, Expression expression) {
        return new ExpressionBinder(binding, scope, place).bind(expression);
    }

    @Override
    public Expr call(
            RoutineDescriptor function,
            List<Expr> operands,
            @Nullable Expression site,
            int position) {
        Binding binding = expressions.binding();
        List<Expression> written = new ArrayList<>();
        for (Expr operand : operands) {
            written.add(
                    Objects.requireNonNullElse(
                            binding.syntaxOf(operand), new Expression.NullLiteral(position)));
        }
        Expression.FunctionCall call =
                Expression.FunctionCall.special(function.name(), written, position);
        WrittenArguments types =
                new WrittenArguments(
                        operands.stream().map(Expr::type).toList(),
                        List.of(),
                        function.isVariadic());
        RoutineCalls.Found found =
                Check.present(
                        new RoutineCalls(binding, this, call, expressions.place())
                                .resolve(List.of(function), false, false, types, operands),
                        "no built-in function competes");
        if (site instanceof Expression.Atom) {
            binding.declare(site, binding.declaredType(call));
        }
        Expr.Call plain = (Expr.Call) resolved(call, found.routine(), found.arguments());
        Expr inlined = Inlining.inlined(function, plain, binding, expressions.place(), this);
        // Until the optimizer removes it, COALESCE keeps an operator of the body from being taken
        // for the written one.
        return inlined == plain ? plain : new Expr.Coalesce(List.of(inlined), plain.type());
    }

    @Override
    public Expr checked(Expr value, long declared) {
        return new Domains(expressions.binding()).checked(value, declared);
    }

    @Override
    public Expr bind(Expression expression) {
        return expressions.bind(expression);
    }

    @Override
    public JsonOperands.ResultType resultType(TypeName name) {
        return new JsonOperands.ResultType(expressions.type(name), expressions.domain(name));
    }

    /// JDBC passes a parameter of type `void` for each output of a function.
    private boolean isOutputMarker(Expression.Argument argument) {
        return argument.value() instanceof Expression.Parameter parameter
                && expressions.bind(parameter).type().equals(SqlType.VOID);
    }

    private Expression.FunctionCall withoutOutputMarkers(Expression.FunctionCall call) {
        return new Expression.FunctionCall(
                call.name(),
                call.arguments().stream().filter(each -> !isOutputMarker(each)).toList(),
                call.distinct(),
                call.star(),
                call.orderBy(),
                call.withinGroup(),
                call.filter(),
                call.over(),
                call.syntax(),
                call.position());
    }

    private Expr mergeAction(Expression.FunctionCall call) {
        requirePlain(call);
        Scope.Column action = expressions.scope().find(Scope.MERGE_ACTION, call.position());
        if (action == null || call.over() != null) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "MERGE_ACTION() can only be used in the RETURNING list of a MERGE command",
                    call.position());
        }
        return action.expr();
    }

    private Expr builtIn(
            Expression.FunctionCall call, WrittenArguments written, List<Expr> arguments) {
        int position = call.position();
        requireBuiltInSchema(call, written);
        requireExtension(call, written);
        ResolvedRoutine routine = resolveBuiltIn(call, written);
        if (routine instanceof ResolvedAggregate aggregate
                && aggregate.function().isHypothetical()
                && !call.withinGroup().isEmpty()) {
            return resolved(call, routine, OrderedSets.paired(call, arguments, coercer));
        }
        List<Expr> coerced =
                routine instanceof ResolvedRoutine.TypeConversion
                        ? arguments
                        : coercer.toArguments(
                                arranged(routine, written, arguments),
                                routine.argumentTypes(),
                                position);
        if (expressions.place() == Place.CALL) {
            throw RoutineCalls.notProcedure(call, written);
        }
        Routine called =
                switch (routine) {
                    case ResolvedFunction function -> function.function();
                    case Windowed windowed -> windowed.function();
                    case ResolvedRoutine.TypeConversion _ -> null;
                };
        if (called != null && called.resultType().isPolymorphic() && written.names().isEmpty()) {
            List<Expression> values =
                    call.arguments().stream().map(Expression.Argument::value).toList();
            coerced =
                    new Domains(expressions.binding())
                            .declareResult(call, called, values, arguments, coerced);
        }
        return resolved(call, routine, coerced);
    }

    private ResolvedRoutine resolveBuiltIn(Expression.FunctionCall call, WrittenArguments written) {
        Binding binding = expressions.binding();
        String name = call.name().last();
        try {
            return coercer.resolved(
                    written.types(),
                    types ->
                            binding.functions()
                                    .resolve(
                                            name,
                                            new WrittenArguments(
                                                    types, written.names(), written.variadic()),
                                            coercer.rules()),
                    call.position());
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.UNDEFINED_FUNCTION) {
                List<SqlType> types =
                        written.types().stream()
                                .map(type -> type.hasKnownFields() ? SqlType.RECORD : type)
                                .toList();
                MissingFeatures.FUNCTION.refuse(
                        name
                                + "("
                                + new WrittenArguments(types, written.names(), false).describe()
                                + ")",
                        binding.context().schema().postgresVersion(),
                        call.position());
                throw Workaround.suggest(error, "function", name);
            }
            throw error;
        }
    }

    @Override
    public Expr resolved(
            Expression.FunctionCall call, ResolvedRoutine routine, List<Expr> coerced) {
        int position = call.position();
        OrderedSets.check(call, routine);
        if (routine instanceof ResolvedAggregate aggregate) {
            ExtensionCalls.noteCall(
                    aggregate.function().oid(), expressions.binding(), expressions.place());
        }
        if (call.over() != null) {
            return new WindowCallBinder(expressions).bind(call, call.over(), routine, coerced);
        }
        return switch (routine) {
            case ResolvedAggregate aggregate -> aggregate(call, aggregate, coerced);
            case ResolvedWindow window ->
                    throw Errors.error(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "window function "
                                    + window.function().name()
                                    + " requires an OVER clause",
                            position);
            case ResolvedFunction function -> {
                requirePlain(call);
                if (function.function().returnsSet() && !expressions.place().sets()) {
                    throw Errors.error(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "set-returning functions are not allowed in "
                                    + expressions.place().name(),
                            position);
                }
                if (function.function().resultType().equals(SqlType.RECORD)
                        && !Callee.of(function).isUserDefined()
                        && expressions.place() != Place.FROM) {
                    throw Errors.error(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "could not determine row type for result of "
                                            + function.function().name(),
                                    position)
                            .withHint(
                                    "Provide a non-null record argument, or call the function in"
                                            + " the FROM clause using a column definition list.");
                }
                Callee callee =
                        ExtensionCalls.bind(
                                Callee.of(expressions.binding().revised().of(function)),
                                expressions.binding(),
                                expressions.place());
                yield function.function().name().equals("pg_typeof")
                        ? typeOf(call, callee, coerced.getFirst())
                        : ShortIds.call(callee, coerced);
            }
            case ResolvedRoutine.TypeConversion conversion -> {
                requirePlain(call);
                yield coercer.to(
                        coerced.getFirst(),
                        conversion.resultType(),
                        CastContext.EXPLICIT,
                        position);
            }
        };
    }

    /// Functions see a domain as its base type, so its oid is passed as a second argument.
    private Expr typeOf(Expression.FunctionCall call, Callee typeOf, Expr value) {
        long domain =
                expressions.binding().declaredType(call.arguments().getFirst().value()).domain();
        if (domain == 0) {
            return new Expr.Call(typeOf, List.of(value));
        }
        Callee ofDomain =
                new Callee(
                        typeOf.oid(),
                        typeOf.name(),
                        null,
                        List.of(value.type(), SqlType.REGTYPE),
                        SqlType.REGTYPE,
                        false,
                        false,
                        typeOf.volatility(),
                        (_, arguments) -> arguments[1]);
        return new Expr.Call(ofDomain, List.of(value, new Expr.Constant(domain, SqlType.REGTYPE)));
    }

    private boolean isInExtensionSchema(Expression.FunctionCall call) {
        Schema schema = expressions.binding().context().schema();
        DatabaseDescriptor.Extension extension =
                AvailableExtension.providing(call.name().parts(), schema);
        AvailableExtension overloading = AvailableExtension.overloading(call.name().parts());
        if (overloading != null) {
            return overloading.isIn(call.name().parts().getFirst(), schema);
        }
        return extension != null
                && call.name()
                        .qualifier()
                        .equals(List.of(AvailableExtension.schemaOf(extension, schema)));
    }

    /// Unlike in PostgreSQL, the extension's schema need not be on the search path.
    private void requireExtension(Expression.FunctionCall call, WrittenArguments written) {
        AvailableExtension needed = AvailableExtension.neededBy(call.name().parts());
        if (needed != null && lacksExtension(call)) {
            String types =
                    written.types().stream().map(SqlType::format).collect(Collectors.joining(", "));
            throw Errors.error(
                            ErrorCode.UNDEFINED_FUNCTION,
                            "function "
                                    + String.join(".", call.name().parts())
                                    + "("
                                    + types
                                    + ") does not exist",
                            call.position())
                    .withHint("Run CREATE EXTENSION \"" + needed.sqlName() + "\" first.");
        }
    }

    private boolean lacksExtension(Expression.FunctionCall call) {
        AvailableExtension needed = AvailableExtension.neededBy(call.name().parts());
        return needed != null
                && expressions.binding().context().schema().database().extension(needed.sqlName())
                        == null;
    }

    private static WrittenArguments written(Expression.FunctionCall call, List<Expr> arguments) {
        List<@Nullable String> names = new ArrayList<>();
        boolean named = false;
        boolean variadic = false;
        for (Expression.Argument argument : call.arguments()) {
            if (named && argument.name() == null) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "positional argument cannot follow named argument",
                        argument.position());
            }
            if (argument.name() != null && names.contains(argument.name())) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "argument name \"" + argument.name() + "\" used more than once",
                        argument.position());
            }
            named |= argument.name() != null;
            variadic |= argument.variadic();
            names.add(argument.name());
        }
        return new WrittenArguments(
                arguments.stream().map(Expr::type).toList(), named ? names : List.of(), variadic);
    }

    /// In the order of the parameters, with the defaults of those left out.
    private static List<Expr> arranged(
            ResolvedRoutine routine, WrittenArguments written, List<Expr> arguments) {
        boolean complete = routine.argumentTypes().size() == arguments.size();
        if (complete && written.names().isEmpty()
                || !(routine instanceof ResolvedFunction function)) {
            return arguments;
        }
        int count = function.argumentTypes().size();
        Parameters parameters = function.function().parameters();
        List<@Nullable Expr> given = parameters.arranged(written, arguments, count);
        List<Expr> arranged = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Expr argument = given.get(i);
            int last = count - parameters.defaults().size();
            arranged.add(
                    argument != null
                            ? argument
                            : new Expr.Constant(
                                    parameters.defaults().get(i - last), SqlType.UNKNOWN));
        }
        return arranged;
    }

    private boolean mayBeBuiltIn(Expression.FunctionCall call) {
        List<String> schema = call.name().qualifier();
        boolean known =
                schema.isEmpty()
                        || schema.equals(List.of("pg_catalog"))
                        || schema.equals(List.of("information_schema"))
                                && call.name().last().startsWith("_pg_");
        return known || isInExtensionSchema(call);
    }

    private void requireBuiltInSchema(Expression.FunctionCall call, WrittenArguments written) {
        if (mayBeBuiltIn(call)) {
            return;
        }
        String schema = call.name().qualifier().getLast();
        if (!Schema.isTemporary(schema)
                && !expressions.binding().context().schema().hasNamespace(schema)) {
            throw Errors.error(
                    ErrorCode.INVALID_SCHEMA_NAME,
                    "schema \"" + schema + "\" does not exist",
                    call.position());
        }
        throw Functions.noChoice(String.join(".", call.name().parts()), written, false)
                .withPosition(call.position());
    }

    /// 42809 for what only aggregates take.
    static void requirePlain(Expression.FunctionCall call) {
        String addition =
                call.distinct()
                        ? "DISTINCT"
                        : call.star()
                                ? call.name().last() + "(*)"
                                : call.filter() != null
                                        ? "FILTER"
                                        : call.orderBy().isEmpty() ? null : "ORDER BY";
        if (addition != null) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    addition
                            + " specified, but "
                            + call.name().last()
                            + " is not an aggregate function",
                    call.position());
        }
    }

    private Expr aggregate(
            Expression.FunctionCall call, ResolvedAggregate aggregate, List<Expr> arguments) {
        int position = call.position();
        requireStar(call, arguments);
        for (Expr argument : arguments) {
            refuseNested(argument, position);
        }
        if (call.distinct()) {
            arguments.forEach(each -> Sorting.requireEquality(each.type(), position));
        }
        ExpressionBinder inside = expressions.at(Place.AGGREGATE);
        List<AggregateCall.Order> order = OrderedSets.order(call, arguments);
        for (SortItem item : call.orderBy()) {
            Expr written = inside.bind(item.expression());
            Expr key = coercer.settled(written, item.expression().position());
            if (call.distinct()
                    && arguments.stream().noneMatch(each -> asWritten(each).equals(written))) {
                throw Errors.error(
                        ErrorCode.INVALID_COLUMN_REFERENCE,
                        "in an aggregate with DISTINCT, ORDER BY expressions must appear in"
                                + " argument list",
                        item.position());
            }
            Sorting.requireOrder(key.type(), coercer, item.expression().position());
            order.add(
                    new AggregateCall.Order(
                            key, Sorting.isDescending(item), Sorting.isNullsFirst(item)));
        }
        Expression filterExpression = call.filter();
        Expr filter =
                filterExpression == null
                        ? null
                        : expressions.at(Place.FILTER).bindCondition(filterExpression, "FILTER");
        Closure closure = expressions.scope().closure();
        return new CollationBinder(expressions.binding())
                .aggregate(
                        call,
                        new AggregateCall(aggregate, arguments, call.distinct(), order, filter),
                        bound ->
                                closure.placed(
                                        new Expr.PendingAggregate(bound),
                                        expressions.scope(),
                                        expressions.place(),
                                        position));
    }

    private static Expr asWritten(Expr argument) {
        return argument instanceof Expr.Cast cast && !cast.explicit() ? cast.operand() : argument;
    }

    static void requireStar(Expression.FunctionCall call, List<Expr> arguments) {
        if (!call.star() && arguments.isEmpty()) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    call.name().last()
                            + "(*) must be used to call a parameterless aggregate function",
                    call.position());
        }
    }

    private void refuseNested(Expr argument, int position) {
        if (Grouping.hasAggregate(argument)) {
            throw Errors.error(
                    ErrorCode.GROUPING_ERROR,
                    "aggregate function calls cannot be nested",
                    position);
        }
        if (SetFunctions.occurIn(argument)) {
            throw Errors.error(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "aggregate function calls cannot contain set-returning function calls",
                            position)
                    .withHint(
                            "You might be able to move the set-returning function into a LATERAL FROM item.");
        }
        if (Windowing.hasWindow(argument)) {
            throw Errors.error(
                    ErrorCode.GROUPING_ERROR,
                    "aggregate function calls cannot contain window function calls",
                    Windowing.position(argument, expressions.binding(), position));
        }
    }
}
