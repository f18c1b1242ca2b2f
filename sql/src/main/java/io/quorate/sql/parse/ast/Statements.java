package io.quorate.sql.parse.ast;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the statements that run inside others. Names and values never pass through SQL text.
public final class Statements {
    /// Of what the client has not written.
    private static final int NO_POSITION = 0;

    private Statements() {}

    public static QualifiedName name(String schema, String name) {
        return new QualifiedName(List.of(schema, name), NO_POSITION);
    }

    /// `SELECT CAST(value AS type)`.
    public static Query valueOf(Expression value, TypeName type) {
        return select(
                List.of(item(new Expression.Cast(value, type, value.position()), null)),
                List.of(),
                null);
    }

    /// `SELECT columns FROM table`.
    public static Query selectColumns(List<String> columns, QualifiedName table) {
        return select(
                columns.stream()
                        .map(column ->
                                item(
                                        new Expression.ColumnReference(
                                                List.of(column), NO_POSITION),
                                        null))
                        .toList(),
                List.of(new TableExpression.TableReference(table, false, null, null, NO_POSITION)),
                null);
    }

    /// `SELECT FROM (SELECT $1 AS column, …) AS alias WHERE condition`.
    public static Query filterParameters(String alias, List<String> columns, Expression condition) {
        List<Query.SelectItem> items = new ArrayList<>();
        for (String column : columns) {
            items.add(
                    item(
                            new Expression.Parameter(items.size() + 1, NO_POSITION),
                            new Name(column, NO_POSITION)));
        }
        TableExpression row =
                new TableExpression.Subquery(
                        select(items, List.of(), null),
                        false,
                        new TableExpression.TableAlias(new Name(alias, NO_POSITION), List.of()),
                        NO_POSITION);
        return select(List.of(), List.of(row), condition);
    }

    /// `INSERT INTO table (columns) OVERRIDING SYSTEM VALUE VALUES ($1, …)`.
    public static DataStatement.Insert insertParameters(QualifiedName table, List<String> columns) {
        List<DataStatement.Target> targets = new ArrayList<>();
        List<Expression> values = new ArrayList<>();
        for (String column : columns) {
            targets.add(new DataStatement.Target(new Name(column, NO_POSITION), List.of()));
            values.add(new Expression.Parameter(values.size() + 1, NO_POSITION));
        }
        Query source =
                Query.of(
                        new Query.Values(
                                List.of(new Compound.Row(values, false, NO_POSITION)),
                                NO_POSITION));
        return new DataStatement.Insert(
                null,
                table,
                null,
                targets,
                DataStatement.Overriding.SYSTEM_VALUE,
                source,
                null,
                List.of(),
                NO_POSITION);
    }

    private static Query select(
            List<Query.SelectItem> items, List<TableExpression> from, @Nullable Expression where) {
        return Query.of(
                new Query.Select(
                        null, items, null, from, where, null, null, List.of(), NO_POSITION));
    }

    private static Query.SelectItem item(Expression value, @Nullable Name alias) {
        return new Query.SelectItem(value, alias, value.position());
    }
}
