package io.quorate.sql.stored;

import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.List;
import java.util.stream.Stream;

/// Names the schema of an operator in a deparsed expression. NULLIF, IS DISTINCT FROM and CASE have no syntax for it, and stay
/// as they are, as in PostgreSQL.
final class OperatorSyntax {
    private OperatorSyntax() {}

    /// Returns the expression with `name` as its own operator.
    static Expression named(Expression shown, OperatorName name) {
        return switch (shown) {
            case Condition.Like like ->
                    new Expression.BinaryOperator(name, like.operand(), pattern(like), 0);
            case Condition.InList list -> {
                Expression comparisons =
                        (Expression)
                                Trees.mapChildren(
                                        Normalizer.comparisons(list),
                                        each -> named((Expression) each, name));
                yield list.values().size() > 1
                        ? comparisons
                        : new Expression.BinaryOperator(
                                name, list.operand(), list.values().getFirst(), 0);
            }
            case Condition.InQuery in -> {
                Expression any =
                        new Condition.QuantifiedQuery(
                                in.operand(), name, Condition.Quantifier.ANY, in.query(), 0);
                yield in.negated() ? new Condition.Not(any, 0) : any;
            }
            default ->
                    (Expression)
                            Trees.mapChildren(
                                    shown, part -> part instanceof OperatorName ? name : part);
        };
    }

    private static Expression pattern(Condition.Like like) {
        boolean isSimilar = like.kind() == Condition.Like.Kind.SIMILAR_TO;
        if (like.escape() == null && !isSimilar) {
            return like.pattern();
        }
        return new Expression.FunctionCall(
                new QualifiedName(List.of(isSimilar ? "similar_to_escape" : "like_escape"), 0),
                Stream.concat(Stream.of(like.pattern()), Stream.ofNullable(like.escape()))
                        .map(Expression.Argument::positional)
                        .toList(),
                false,
                false,
                List.of(),
                List.of(),
                null,
                null,
                Expression.FunctionCall.Syntax.CALL,
                0);
    }
}
