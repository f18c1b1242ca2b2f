package io.quorate.sql.session.body;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.Variables.Variable;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression without tables, subqueries, aggregates and set-returning functions. It needs no plan.
///
/// @param evaluator its row is the routine's variables
/// @param mayChangeSession whether names may mean something else after it
record SimpleExpression(
        Evaluator evaluator, BodyType type, boolean callsRoutine, boolean mayChangeSession) {
    /// Null for any other query.
    ///
    /// @param parameters the variable of each
    static @Nullable SimpleExpression of(BoundStatement statement, Variable[] parameters) {
        if (!(statement instanceof BoundStatement.BoundQuery query
                && query.rel() instanceof Rel.Project(Rel input, List<Expr> outputs)
                && input.equals(Rel.Values.ONE_ROW)
                && outputs.size() == 1
                && !Exprs.containsSubquery(outputs.getFirst()))) {
            return null;
        }
        Expr expr =
                Exprs.rewrite(
                        outputs.getFirst(),
                        each ->
                                each instanceof Expr.Parameter(int index, SqlType type, _)
                                        ? reference(parameters[index], type)
                                        : each);
        return new SimpleExpression(
                ExpressionCompiler.evaluatorOf(expr),
                BodyType.of(query.columns().getFirst()),
                Exprs.callsRoutine(expr),
                Exprs.isVolatile(expr));
    }

    private static Expr reference(Variable variable, SqlType type) {
        if (variable.field() == Variable.WHOLE) {
            return new Expr.ColumnRef(variable.slot(), type);
        }
        return FieldAccess.field(
                new Expr.ColumnRef(variable.slot(), SqlType.RECORD),
                variable.field(),
                new RowTypes.Field("field", type));
    }
}
