package io.quorate.sql.bind.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.kind.SqlJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds a function of SQL/JSON in an expression.
public final class JsonBinder {
    private JsonBinder() {}

    /// What an ordinary call means unless a user's function takes its arguments; null if it is not SQL/JSON. `json(x)`
    /// stays a cast, and `json_object(array)` the older function.
    public static @Nullable Json meaningOf(Expression.FunctionCall call) {
        SqlJson function = SqlJson.named(call.name().parts());
        if (function == null
                || call.distinct()
                || call.star()
                || !call.withinGroup().isEmpty()
                || !call.arguments().stream().allMatch(Expression.Argument::isPositional)) {
            return null;
        }
        List<Json.Input> inputs =
                call.arguments().stream().map(each -> Json.Input.plain(each.value())).toList();
        Json.Aggregation aggregation =
                new Json.Aggregation(call.orderBy(), call.filter(), call.over());
        if (!function.isAggregate() && !aggregation.equals(Json.Aggregation.NONE)) {
            return null;
        }
        Json constructor =
                new Json.Constructor(
                        function,
                        inputs,
                        null,
                        function.makesArray(),
                        false,
                        null,
                        aggregation,
                        call.position());
        return switch (function) {
            case JSON, JSON_OBJECTAGG, JSON_TABLE -> null;
            case JSON_ARRAY -> constructor;
            case JSON_OBJECT -> inputs.isEmpty() ? constructor : null;
            case JSON_ARRAYAGG, JSON_SCALAR, JSON_SERIALIZE ->
                    inputs.size() == 1 ? constructor : null;
            case JSON_EXISTS, JSON_QUERY, JSON_VALUE ->
                    inputs.size() == 2
                            ? new Json.Search(
                                    function,
                                    inputs.getFirst(),
                                    inputs.getLast().value(),
                                    List.of(),
                                    null,
                                    Json.Handling.NONE,
                                    call.position())
                            : null;
        };
    }

    /// @param written the node of the syntax tree: the call itself, or the ordinary call that means it
    public static Expr bind(Json call, Expression written, JsonOperands operands) {
        return switch (call) {
            case Json.Constructor constructor ->
                    new ConstructorBinder(operands, constructor).bind(written);
            case Json.Search search -> SearchBinder.bind(search, written, operands);
            case Json.Table table ->
                    throw Errors.error(
                            ErrorCode.SYNTAX_ERROR,
                            "JSON_TABLE is allowed only as an item of FROM",
                            table.position());
        };
    }
}
