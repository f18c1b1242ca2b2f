package io.quorate.sql.stored;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.List;

/// The query in which the condition of a policy is stored: `SELECT true FROM ONLY table WHERE condition`.
public final class PolicyConditions {
    private PolicyConditions() {}

    public static Query query(Expression condition, TableDescriptor table) {
        return Query.of(
                new Query.Select(
                        null,
                        List.of(
                                new Query.SelectItem(
                                        new Expression.BooleanLiteral(true, 0), null, 0)),
                        null,
                        List.of(
                                Statements.table(
                                        Statements.name(table.schema(), table.name()), true, null)),
                        condition,
                        null,
                        null,
                        List.of(),
                        0));
    }

    public static TableReference table(Query query) {
        return (TableReference) ((Query.Select) query.body()).from().getFirst();
    }

    public static Expression condition(Query query) {
        return Check.present(((Query.Select) query.body()).where(), "a policy has a condition");
    }

    /// The condition of a deparsed query as PostgreSQL shows it: the table's columns are qualified only in subqueries.
    public static Expression shown(Query deparsed, TableDescriptor table) {
        TableExpression.TableAlias alias = table(deparsed).alias();
        List<String> aliases =
                alias == null ? List.of() : alias.columns().stream().map(Name::text).toList();
        return (Expression) shown(condition(deparsed), table, aliases, false);
    }

    /// @param aliases the query's names for the table's columns; a policy cannot have any
    private static Node shown(
            Node node, TableDescriptor table, List<String> aliases, boolean isInSubquery) {
        if (node instanceof Expression.ColumnReference column
                && column.parts().size() == 2
                && column.parts().getFirst().equals(table.name())) {
            int position = aliases.indexOf(column.last());
            String name =
                    position < 0 ? column.last() : table.visibleColumns().get(position).name();
            return new Expression.ColumnReference(
                    isInSubquery ? List.of(table.name(), name) : List.of(name), 0);
        }
        return Trees.mapChildren(
                node, child -> shown(child, table, aliases, isInSubquery || node instanceof Query));
    }
}
