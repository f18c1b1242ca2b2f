package io.quorate.sql.parse.ast.build;

import static io.quorate.sql.parse.ast.build.Statements.NO_POSITION;

import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.List;

/// Builds the expressions of [Statements].
public final class Expressions {
    private Expressions() {}

    /// `a` or `t.a`.
    public static Expression column(String... parts) {
        return new Expression.ColumnReference(List.of(parts), NO_POSITION);
    }

    public static Expression number(long value) {
        return new Expression.NumberLiteral(Long.toString(value), NO_POSITION);
    }

    /// `count(*)`.
    public static Expression countAll() {
        return new Expression.FunctionCall(
                QualifiedName.system("count", NO_POSITION),
                List.of(),
                false,
                true,
                List.of(),
                List.of(),
                null,
                null,
                Expression.FunctionCall.Syntax.CALL,
                NO_POSITION);
    }

    public static Expression binary(Expression left, String operator, Expression right) {
        return new Expression.BinaryOperator(
                new OperatorName(operator, NO_POSITION), left, right, NO_POSITION);
    }

    public static Expression isNull(Expression operand) {
        return new Condition.IsNull(operand, false, NO_POSITION);
    }

    public static Expression isNotNull(Expression operand) {
        return new Condition.IsNull(operand, true, NO_POSITION);
    }

    public static Expression not(Expression operand) {
        return new Condition.Not(operand, NO_POSITION);
    }

    /// @param operands one at least
    public static Expression and(List<Expression> operands) {
        return operands.size() == 1
                ? operands.getFirst()
                : new Condition.And(operands, NO_POSITION);
    }

    /// @param operands one at least
    public static Expression or(List<Expression> operands) {
        return operands.size() == 1 ? operands.getFirst() : new Condition.Or(operands, NO_POSITION);
    }
}
