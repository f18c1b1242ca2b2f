package io.quorate.sql.bind.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.json.JsonOperands.ResultType;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.json.SqlJsonFunction;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Binds one constructor of SQL/JSON.
record ConstructorBinder(JsonOperands operands, Json.Constructor call) {
    Expr bind(Expression written) {
        Json.Input query = call.query();
        Expr.Subquery subquery =
                query == null ? null : (Expr.Subquery) operands.host().bind(query.value());
        List<Expr> inputs =
                query == null || subquery == null
                        ? call.inputs().stream().map(operands::input).toList()
                        : List.of(
                                operands.formatted(new Expr.ColumnRef(0, subquery.type()), query));
        if (call.function() == SqlJson.JSON || call.function() == SqlJson.JSON_SCALAR) {
            operands.note(written, new ResultType(SqlType.JSON, 0), call);
            return call.function() == SqlJson.JSON
                    ? parsed(inputs.getFirst())
                    : operands.builtIn("to_json", inputs.getFirst());
        }

        Json.Output output =
                call.output() != null ? call.output() : JsonOperands.returning(defaultType(inputs));
        ResultType type = operands.resultType(output);
        operands.note(
                written,
                type,
                new Json.Constructor(
                        call.function(),
                        call.inputs(),
                        query,
                        call.absentOnNull(),
                        call.uniqueKeys(),
                        output,
                        call.aggregation(),
                        call.position()));
        SqlType built = type.base().sameTypeAs(SqlType.JSONB) ? SqlType.JSONB : SqlType.JSON;
        Expr json;
        if (call.function() == SqlJson.JSON_SERIALIZE) {
            json = serialized(inputs.getFirst(), type.base());
        } else if (subquery != null) {
            AggregateCall all =
                    new AggregateCall(aggregateFor(inputs, built), inputs, false, List.of(), null);
            json =
                    subquery.withQuery(
                            new Rel.Aggregate(subquery.query(), List.of(), List.of(all)), built);
        } else {
            json =
                    call.function().isAggregate()
                            ? aggregated(inputs, built)
                            : container(inputs, built);
        }
        return operands.returned(json, type, call.position());
    }

    private SqlType defaultType(List<Expr> inputs) {
        if (call.function() == SqlJson.JSON_SERIALIZE) {
            return SqlType.TEXT;
        }
        return JsonOperands.typesOf(inputs).contains(SqlType.JSONB) ? SqlType.JSONB : SqlType.JSON;
    }

    private Expr parsed(Expr input) {
        Expr json = operands.cast(input, SqlType.JSON, call.position());
        return call.uniqueKeys()
                ? JsonOperands.call(SqlJsonFunction.JSON_UNIQUE, List.of(json), SqlType.JSON, false)
                : json;
    }

    private Expr serialized(Expr input, SqlType type) {
        if (!JsonOperands.isStringOrBytes(type)) {
            throw Errors.error(
                            ErrorCode.DATATYPE_MISMATCH,
                            "cannot use type "
                                    + type.format()
                                    + " in RETURNING clause of JSON_SERIALIZE()",
                            call.position())
                    .withHint("Try returning a string type or bytea.");
        }
        return JsonOperands.isJson(input.type())
                ? input
                : operands.parsed(input, call.inputs().getFirst());
    }

    private Expr container(List<Expr> inputs, SqlType built) {
        boolean isObject = call.function().makesObject();
        List<Expr> arguments = new ArrayList<>(List.of(JsonOperands.flag(call.absentOnNull())));
        if (isObject) {
            arguments.add(JsonOperands.flag(call.uniqueKeys()));
        }
        arguments.addAll(inputs);
        return JsonOperands.call(
                isObject ? SqlJsonFunction.JSON_OBJECT : SqlJsonFunction.JSON_ARRAY,
                arguments,
                built,
                false);
    }

    private Expr aggregated(List<Expr> inputs, SqlType built) {
        Json.Aggregation clauses = call.aggregation();
        Expression.FunctionCall ordinary =
                new Expression.FunctionCall(
                        QualifiedName.system(call.function().sqlName(), call.position()),
                        call.inputs().stream()
                                .map(each -> Expression.Argument.positional(each.value()))
                                .toList(),
                        false,
                        false,
                        clauses.orderBy(),
                        List.of(),
                        clauses.filter(),
                        clauses.over(),
                        Expression.FunctionCall.Syntax.CALL,
                        call.position());
        return operands.host().resolved(ordinary, aggregateFor(inputs, built), inputs);
    }

    private ResolvedAggregate aggregateFor(List<Expr> inputs, SqlType built) {
        String name =
                built.name()
                        + (call.function().makesObject() ? "_object_agg" : "_agg")
                        + (call.uniqueKeys() ? "_unique" : "")
                        + (call.absentOnNull() ? "_strict" : "");
        return (ResolvedAggregate)
                operands.binding().functions().resolve(name, JsonOperands.typesOf(inputs));
    }
}
