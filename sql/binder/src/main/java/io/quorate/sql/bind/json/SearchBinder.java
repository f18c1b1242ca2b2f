package io.quorate.sql.bind.json;

import static io.quorate.sql.bind.json.JsonOperands.flag;
import static io.quorate.sql.bind.json.JsonOperands.text;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.json.JsonOperands.ResultType;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Grouping;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.bind.scope.Windowing;
import io.quorate.sql.function.json.SqlJsonFunction;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.parse.ast.kind.SqlJson.Behavior;
import io.quorate.sql.parse.ast.kind.SqlJson.Quotes;
import io.quorate.sql.parse.ast.kind.SqlJson.Wrapper;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds one JSON_EXISTS, JSON_QUERY or JSON_VALUE.
///
/// @param column the name of the column of JSON_TABLE that it computes; null elsewhere
record SearchBinder(
        JsonOperands operands,
        SqlJson function,
        ResultType type,
        Json.Handling handling,
        @Nullable String column,
        int position) {
    static Expr bind(Json.Search call, Expression written, JsonOperands operands) {
        SqlJson function = call.function();
        Json.Output output =
                call.output() != null
                        ? call.output()
                        : JsonOperands.returning(
                                switch (function) {
                                    case JSON_EXISTS -> SqlType.BOOL;
                                    case JSON_QUERY -> SqlType.JSONB;
                                    default -> SqlType.TEXT;
                                });
        if (function == SqlJson.JSON_VALUE && output.format() != SqlJson.Format.NONE) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "cannot specify FORMAT JSON in RETURNING clause of JSON_VALUE()",
                    call.position());
        }
        ResultType type = operands.resultType(output);
        SearchBinder binder =
                new SearchBinder(operands, function, type, call.handling(), null, call.position());
        operands.note(
                written,
                type,
                new Json.Search(
                        function,
                        call.document(),
                        call.path(),
                        call.passing(),
                        function == SqlJson.JSON_EXISTS ? null : output,
                        binder.spelledOut(),
                        call.position()));
        long before = operands.binding().expressions();
        Expr search =
                binder.search(
                        operands.document(call.document()),
                        path(call.path(), operands),
                        operands.variables(call.passing()));
        if (search instanceof Expr.DomainValue domain) {
            operands.binding()
                    .repeat(
                            operands.binding().expressions() - before,
                            domain.checks().size() + 1,
                            call.position());
        }
        return search;
    }

    /// A literal stays in the plan, since it decides whether the call is immutable.
    private static Expr path(Expression written, JsonOperands operands) {
        Expr value = operands.binding().literals().closed(() -> operands.host().bind(written));
        Expr path =
                operands.coercer()
                        .toOrNull(
                                value, SqlType.JSONPATH, CastContext.EXPLICIT, written.position());
        if (path == null) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "JSON path expression must be of type jsonpath, not of type "
                            + value.type().format(),
                    written.position());
        }
        return path;
    }

    /// The clauses as PostgreSQL shows them in a definition.
    Json.Handling spelledOut() {
        boolean isQuery = function == SqlJson.JSON_QUERY;
        return new Json.Handling(
                isQuery && handling.wrapper() == Wrapper.UNSPECIFIED
                        ? Wrapper.WITHOUT
                        : handling.wrapper(),
                isQuery && handling.quotes() == Quotes.UNSPECIFIED
                        ? Quotes.KEEP
                        : handling.quotes(),
                behaviorOf(handling.onEmpty()) == behaviorOf(null) ? null : handling.onEmpty(),
                behaviorOf(handling.onError()) == behaviorOf(null) ? null : handling.onError());
    }

    /// @param variables names and values in turn
    Expr search(Expr document, Expr path, List<Expr> variables) {
        Long wrappedFrom =
                switch (handling.wrapper()) {
                    case UNSPECIFIED, WITHOUT -> null;
                    case UNCONDITIONAL -> 1L;
                    case CONDITIONAL -> 2L;
                };
        boolean omitsQuotes = handling.quotes() == Quotes.OMIT;
        if (wrappedFrom != null && omitsQuotes) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is used",
                    position);
        }
        Expr onEmpty = fallback(handling.onEmpty(), "ON EMPTY");
        Expr onError = fallback(handling.onError(), "ON ERROR");
        List<Expr> arguments =
                new ArrayList<>(
                        List.of(
                                document,
                                path,
                                text(operands.classes().name()),
                                text(column),
                                new Expr.Constant(wrappedFrom, SqlType.INT4),
                                flag(omitsQuotes),
                                text(behaviorOf(handling.onEmpty()).sql()),
                                onEmpty,
                                text(behaviorOf(handling.onError()).sql()),
                                onError));
        arguments.addAll(variables);
        boolean usesTimeZone =
                !(path instanceof Expr.Constant(JsonPath constant, _))
                        || constant.usesDateTimes()
                        || variables.stream()
                                .anyMatch(each -> each.type().category() == TypeCategory.DATE_TIME);
        return inDomain(
                operands.search(
                        SqlJsonFunction.valueOf(function.name()),
                        arguments,
                        type.base(),
                        usesTimeZone),
                onError);
    }

    private Behavior behaviorOf(Json.@Nullable Fallback fallback) {
        if (fallback != null) {
            return fallback.behavior();
        }
        return function == SqlJson.JSON_EXISTS ? Behavior.FALSE : Behavior.NULL;
    }

    /// Checks a behavior, and returns the value of its DEFAULT, or NULL.
    private Expr fallback(Json.@Nullable Fallback fallback, String event) {
        if (fallback != null) {
            requireAllowed(fallback, event);
        }
        Expression written = fallback == null ? null : fallback.value();
        if (written == null) {
            return Expr.Constant.nullOf(type.base());
        }
        Expr value = operands.host().bind(written);
        if (Exprs.containsSubquery(value)
                || Grouping.hasAggregate(value)
                || Windowing.hasWindow(value)
                || value instanceof Expr.ColumnRef) {
            throw mismatch(
                    "can only specify a constant, non-aggregate function, or operator expression for DEFAULT");
        }
        if (!Exprs.slots(value).isEmpty()) {
            throw mismatch("DEFAULT expression must not contain column references");
        }
        if (SetFunctions.occurIn(value)) {
            throw mismatch("DEFAULT expression must not return a set");
        }
        if (Exprs.isVolatile(value)) {
            // As an argument, it would be evaluated for every row.
            throw Errors.unsupported("a volatile DEFAULT in " + event, written.position());
        }
        boolean hasLength =
                type.base().category() == TypeCategory.STRING
                        || type.base().kind() == TypeKind.BIT
                        || type.base().kind() == TypeKind.VARBIT;
        return operands.coercer()
                .to(
                        value,
                        type.base(),
                        hasLength ? CastContext.ASSIGNMENT : CastContext.EXPLICIT,
                        written.position());
    }

    private void requireAllowed(Json.Fallback fallback, String event) {
        List<Behavior> allowed =
                switch (function) {
                    case JSON_EXISTS ->
                            List.of(
                                    Behavior.ERROR,
                                    Behavior.TRUE,
                                    Behavior.FALSE,
                                    Behavior.UNKNOWN);
                    case JSON_QUERY ->
                            List.of(
                                    Behavior.ERROR,
                                    Behavior.NULL,
                                    Behavior.EMPTY_ARRAY,
                                    Behavior.EMPTY_OBJECT,
                                    Behavior.DEFAULT);
                    default -> List.of(Behavior.ERROR, Behavior.NULL, Behavior.DEFAULT);
                };
        if (allowed.contains(fallback.behavior())) {
            return;
        }
        List<String> words =
                allowed.stream()
                        .map(each -> each == Behavior.DEFAULT ? "DEFAULT expression" : each.sql())
                        .toList();
        String columns =
                switch (function) {
                    case JSON_EXISTS -> "EXISTS columns";
                    case JSON_QUERY -> "formatted columns";
                    default -> "scalar columns";
                };
        throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "invalid "
                                + event
                                + " behavior"
                                + (column == null ? "" : " for column \"" + column + "\""),
                        fallback.position())
                .withDetail(
                        "Only %s, or %s is allowed in %s for %s."
                                .formatted(
                                        String.join(", ", words.subList(0, words.size() - 1)),
                                        words.getLast(),
                                        event,
                                        column == null ? function + "()" : columns));
    }

    /// Checks the result's domain. NULL or DEFAULT ON ERROR replaces a value that the domain refuses.
    private Expr inDomain(Expr value, Expr onError) {
        Expr checked = operands.host().checked(value, type.domain());
        Behavior behavior = behaviorOf(handling.onError());
        if (!(checked instanceof Expr.DomainValue domain)
                || (behavior != Behavior.NULL && behavior != Behavior.DEFAULT)) {
            return checked;
        }
        if (Exprs.isVolatile(value) || SetFunctions.occurIn(value)) {
            throw Errors.unsupported(
                    "returning a domain for volatile arguments without ERROR ON ERROR", position);
        }
        List<Expr> conditions = new ArrayList<>();
        if (domain.notNull()) {
            conditions.add(new Expr.Not(new Expr.IsNull(value, false)));
        }
        domain.checks()
                .forEach(check ->
                        conditions.add(Exprs.replaceColumns(check.condition(), List.of(value))));
        Expr isRefused = new Expr.IsTruth(Exprs.and(conditions), false, false);
        return domain.withChildren(
                List.of(new Expr.Case(List.of(isRefused, onError, value), value.type())));
    }

    private QuorateException mismatch(String message) {
        return Errors.error(ErrorCode.DATATYPE_MISMATCH, message, position);
    }
}
