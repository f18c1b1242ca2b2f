package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns that stored expressions name, and expressions on their way to being stored.
public final class StoredExpressions {
    private StoredExpressions() {}

    /// The text of an expression that is bound later in the statement. Refuses bound SQL from a client.
    public static String draft(Expression expression) {
        Trees.walk(expression, BoundSql::read);
        return AstPrinter.expression(expression);
    }

    /// Turns the stored default or generation expression of another table's column into a [#draft].
    public static ColumnDescriptor copied(ColumnDescriptor column, CatalogSession session) {
        String sql = column.expressionSql();
        return sql == null || UnboundText.isMarked(sql)
                ? column
                : column.withDefault(AstPrinter.expression(session.definitions().parseStored(sql)));
    }

    /// A new column with its [draft][#draft] default or generation expression checked and bound.
    public static ColumnDescriptor bound(
            ColumnDescriptor column, TableDescriptor table, CatalogSession session) {
        String sql = column.expressionSql();
        if (sql == null) {
            return column;
        }
        if (column.isGenerated()) {
            session.definitions().checkGenerated(column, table);
        }
        return withExpression(column, Parser.parseExpression(sql), table, session);
    }

    /// DEFAULT NULL is no default, unless it overrides that of a domain.
    public static ColumnDescriptor withExpression(
            ColumnDescriptor column,
            @Nullable Expression expression,
            TableDescriptor table,
            CatalogSession session) {
        if (expression == null
                || (expression instanceof Expression.NullLiteral
                        && column.domain() == 0
                        && !column.isGenerated())) {
            return column.withDefault(null);
        }
        return column.withDefault(session.definitions().column(expression, column, table));
    }

    /// Whether an expression is nothing but a column.
    public static boolean isColumn(String sql) {
        return Parser.parseExpression(sql) instanceof Expression.ColumnReference;
    }

    public static boolean namesColumn(String sql, String column) {
        return Trees.columnNames(Parser.parseExpression(sql)).contains(column);
    }

    /// Whether a bound expression reads the whole row of its table.
    public static boolean readsOwnRow(String sql) {
        return Trees.anyMatch(
                Parser.parseExpression(sql),
                node -> BoundSql.read(node) instanceof BoundSql.OwnRow);
    }

    public static String withColumnRenamed(String sql, String from, String to) {
        Expression renamed =
                Trees.rewrite(
                        Parser.parseExpression(sql),
                        node ->
                                node instanceof Expression.ColumnReference column
                                                && column.last().equals(from)
                                        ? new Expression.ColumnReference(
                                                List.of(to), column.position())
                                        : node);
        String text = AstPrinter.expression(renamed);
        return UnboundText.isMarked(sql) ? UnboundText.mark(text) : text;
    }
}
