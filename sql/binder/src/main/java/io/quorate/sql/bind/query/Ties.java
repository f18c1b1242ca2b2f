package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.algebra.WindowFrame;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.function.ResolvedWindow;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// FETCH FIRST … WITH TIES, as a filter on the rank of each row in the query's order.
record Ties(Binding binding, Query query, Expr count, @Nullable Expr offset) {
    Rel limit(Rel sorted) {
        if (Exprs.isVolatile(count) || (offset != null && Exprs.isVolatile(offset))) {
            throw Errors.unsupported("WITH TIES and a volatile row count", query.position());
        }
        if (query.limit() instanceof Expression.NullLiteral) {
            throw Errors.error(
                    ErrorCode.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE,
                    "row count cannot be null in FETCH FIRST ... WITH TIES clause",
                    0);
        }
        // The limit itself still refuses a negative count, and returns nothing for 0.
        Expr unlessPositive =
                new Expr.Case(
                        List.of(
                                infix("<=", count, constant(0)),
                                count,
                                Expr.Constant.nullOf(SqlType.INT8)),
                        SqlType.INT8);
        return new Rel.Limit(filtered(sorted), unlessPositive, offset);
    }

    private Rel filtered(Rel rel) {
        return switch (rel) {
            case Rel.Project project -> project.withInputs(List.of(filtered(project.input())));
            case Rel.Sort sort -> new Rel.Sort(ranked(sort.input(), sort.keys()), sort.keys());
            case Rel.Distinct distinct when distinct.input() instanceof Rel.Sort sort ->
                    new Rel.Sort(ranked(distinct, sort.keys()), sort.keys());
            default ->
                    throw Errors.unsupported("WITH TIES in this form of query", query.position());
        };
    }

    private Rel ranked(Rel input, List<SortKey> keys) {
        List<Expr> columns = BoundRel.references(input);
        List<AggregateCall.Order> order =
                keys.stream()
                        .limit(query.orderBy().size())
                        .map(key ->
                                new AggregateCall.Order(
                                        columns.get(key.slot()),
                                        key.descending(),
                                        key.nullsFirst()))
                        .toList();
        WindowCall call =
                new WindowCall(
                        (ResolvedWindow) binding.functions().resolve("rank", List.of()),
                        List.of(),
                        null,
                        WindowFrame.DEFAULT);
        Expr rank = new Expr.ColumnRef(columns.size(), SqlType.INT8);
        if (offset != null) {
            rank = infix("-", rank, orElse(offset, 0));
        }
        Rel window = new Rel.Window(input, List.of(), order, List.of(call));
        return new Rel.Project(
                new Rel.Filter(window, infix("<=", rank, orElse(count, Long.MAX_VALUE))), columns);
    }

    private Expr infix(String symbol, Expr left, Expr right) {
        return new OperatorBinder(binding, new Coercer(binding))
                .infix(symbol, left, right, query.position());
    }

    private static Expr orElse(Expr value, long otherwise) {
        return new Expr.Coalesce(List.of(value, constant(otherwise)), SqlType.INT8);
    }

    private static Expr constant(long value) {
        return new Expr.Constant(value, SqlType.INT8);
    }
}
