package io.quorate.sql.parse.ast.build;

import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the statements that run inside others. Names and values never pass through SQL text.
public final class Statements {
    /// Of what the client has not written.
    static final int NO_POSITION = 0;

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

    /// `SELECT values`.
    public static Query selectValues(List<Expression> values) {
        return select(items(values), List.of(), null);
    }

    /// `SELECT columns FROM table`.
    public static Query selectColumns(List<String> columns, TableExpression table) {
        return select(
                items(columns.stream().map(Expressions::column).toList()), List.of(table), null);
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
                DataStatement.Returning.NONE,
                NO_POSITION);
    }

    /// `table [AS alias]`.
    public static TableExpression.TableReference table(
            QualifiedName table, @Nullable String alias) {
        return table(table, false, alias);
    }

    /// `[ONLY] table [AS alias]`.
    public static TableExpression.TableReference table(
            QualifiedName table, boolean only, @Nullable String alias) {
        return new TableExpression.TableReference(
                table,
                only,
                alias == null
                        ? null
                        : new TableExpression.TableAlias(new Name(alias, NO_POSITION), List.of()),
                null,
                NO_POSITION);
    }

    /// `left LEFT JOIN right ON condition`.
    public static TableExpression leftJoin(
            TableExpression left, TableExpression right, Expression condition) {
        return new TableExpression.Join(
                TableExpression.JoinKind.LEFT,
                false,
                left,
                right,
                condition,
                List.of(),
                null,
                null,
                NO_POSITION);
    }

    /// `left JOIN right ON condition`.
    public static TableExpression innerJoin(
            TableExpression left, TableExpression right, Expression condition) {
        return new TableExpression.Join(
                TableExpression.JoinKind.INNER,
                false,
                left,
                right,
                condition,
                List.of(),
                null,
                null,
                NO_POSITION);
    }

    /// `SELECT 1 FROM table WHERE condition LIMIT 1`.
    public static Query anyRow(TableExpression table, Expression condition) {
        return anyRow(List.of(Expressions.number(1)), table, condition);
    }

    /// `SELECT values FROM source WHERE condition LIMIT 1`.
    public static Query anyRow(
            List<Expression> values, TableExpression source, @Nullable Expression condition) {
        return limitOne(select(items(values), List.of(source), condition).body());
    }

    /// `SELECT values FROM source WHERE condition`.
    public static Query allRows(
            List<Expression> values, TableExpression source, @Nullable Expression condition) {
        return select(items(values), List.of(source), condition);
    }

    /// `SELECT count(*) FROM table`.
    public static Query countRows(TableExpression table) {
        return select(items(List.of(Expressions.countAll())), List.of(table), null);
    }

    /// One key without nulls that several rows of the table have.
    public static Query anyDuplicate(
            TableExpression table, List<String> columns, boolean nullsNotDistinct) {
        List<Expression> key = columns.stream().map(Expressions::column).toList();
        List<Query.GroupingElement> groups = new ArrayList<>();
        key.forEach(column -> groups.add(new Query.GroupingElement.Simple(column, NO_POSITION)));
        return limitOne(
                new Query.Select(
                        null,
                        items(key),
                        null,
                        List.of(table),
                        nullsNotDistinct
                                ? null
                                : Expressions.and(
                                        key.stream().map(Expressions::isNotNull).toList()),
                        new Query.GroupBy(false, groups, NO_POSITION),
                        Expressions.binary(Expressions.countAll(), ">", Expressions.number(1)),
                        List.of(),
                        NO_POSITION));
    }

    /// `DELETE FROM table [WHERE condition]`.
    public static DataStatement delete(
            TableExpression.TableReference table, @Nullable Expression condition) {
        return new DataStatement.Delete(
                null, table, List.of(), condition, DataStatement.Returning.NONE, NO_POSITION);
    }

    private static Query limitOne(Query.Body body) {
        return new Query(
                null, body, List.of(), Expressions.number(1), false, null, List.of(), NO_POSITION);
    }

    private static List<Query.SelectItem> items(List<Expression> values) {
        return values.stream().map(value -> item(value, null)).toList();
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
