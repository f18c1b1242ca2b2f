package io.quorate.sql.bind;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.List;

/// The WHEN of a trigger is bound over two columns of the table's row type, `old` and `new`. So `new.a` is stored as the
/// field `(new).a`, by its number.
final class TriggerConditions {
    private static final List<String> ROWS = List.of("old", "new");

    private TriggerConditions() {}

    static Expr bind(Binding binding, Expression condition, TableDescriptor table) {
        List<Scope.Column> columns = new ArrayList<>();
        for (String row : ROWS) {
            columns.add(
                    new Scope.Column(
                            row,
                            new Expr.ColumnRef(columns.size(), table.rowType().type()),
                            0,
                            0,
                            null));
        }
        return new ExpressionBinder(
                        binding,
                        new Scope(new Closure(), List.of(), columns, List.of()),
                        Place.TRIGGER)
                .bindCondition(condition, "WHEN");
    }

    /// Turns `new.a` into `(new).a`, and `new.*` into `new`.
    static Expression withFields(Expression written) {
        return Trees.rewrite(
                written,
                node ->
                        switch (node) {
                            case Expression.Star(List<String> name, int position)
                                    when name.size() == 1 && ROWS.contains(name.getFirst()) ->
                                    new Expression.ColumnReference(name, position);
                            case Expression.ColumnReference(List<String> name, int position)
                                    when name.size() == 2 && ROWS.contains(name.getFirst()) ->
                                    new Expression.Indirection(
                                            new Expression.ColumnReference(
                                                    name.subList(0, 1), position),
                                            List.of(
                                                    new Expression.Accessor.Field(
                                                            name.getLast(), position)),
                                            position);
                            default -> node;
                        });
    }

    /// The inverse of [#withFields].
    static Node withColumns(Node node) {
        if (node instanceof Expression.ColumnReference(List<String> name, int position)) {
            return new Expression.Star(name, position);
        }
        if (node
                        instanceof
                        Expression.Indirection(
                                Expression.ColumnReference row,
                                List<Expression.Accessor> path,
                                int position)
                && path.getFirst() instanceof Expression.Accessor.Field field) {
            Expression column =
                    new Expression.ColumnReference(List.of(row.last(), field.name()), position);
            List<Expression.Accessor> rest =
                    path.stream()
                            .skip(1)
                            .map(step -> (Expression.Accessor) withColumns(step))
                            .toList();
            return rest.isEmpty() ? column : new Expression.Indirection(column, rest, position);
        }
        return Trees.mapChildren(node, TriggerConditions::withColumns);
    }
}
