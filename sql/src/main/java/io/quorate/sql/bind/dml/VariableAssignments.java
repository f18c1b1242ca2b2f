package io.quorate.sql.bind.dml;

import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import java.util.List;

/// Binds `variable[i].field := value` in a routine.
public final class VariableAssignments {
    private VariableAssignments() {}

    /// The query of the variable's new value.
    public static BoundQuery bind(
            Binding binding, Expression variable, DataStatement.Target part, Expression value) {
        ExpressionBinder expressions =
                new ExpressionBinder(binding, Scope.empty(new Closure(), List.of()), Place.UPDATE);
        Expr assigned =
                new PartAssignmentBinder(expressions, new Coercer(binding))
                        .assigned(expressions.bind(variable), part, expressions.bind(value));
        return new BoundQuery(
                new Rel.Project(Rel.Values.ONE_ROW, List.of(assigned)),
                List.of(OutputColumn.computed(part.column().text(), assigned.type())),
                binding.parameters().finished(),
                false);
    }
}
