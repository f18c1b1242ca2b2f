package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.StoredCodeSession;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.type.TypeKind;
import java.util.List;

/// Finds, checks and replaces the columns of a table.
public final class ColumnChanges {
    private ColumnChanges() {}

    /// Throws 23502 if a row of the table itself has no value in the column.
    public static void refuseNulls(
            ColumnDescriptor column, TableDescriptor table, StoredCodeSession session) {
        Expression value = Expressions.column(column.name());
        // IS NULL would also find a composite value whose fields are all null.
        Query nulls =
                Statements.anyRow(
                        Relations.ownRows(table, null),
                        column.type().kind() == TypeKind.RECORD
                                ? new Condition.IsDistinct(
                                        value, new Expression.NullLiteral(0), true, 0)
                                : Expressions.isNull(value));
        if (!column.notNull()
                && !isProvedNotNull(column, table)
                && session.firstRow(table.oid(), nulls) != null) {
            throw RowConversion.hasNull(table, column);
        }
    }

    /// A validated `CHECK (column IS NOT NULL)` spares the scan, during which writers would wait.
    private static boolean isProvedNotNull(ColumnDescriptor column, TableDescriptor table) {
        return table.checks().stream()
                .filter(CheckDescriptor::validated)
                .anyMatch(check ->
                        excludesNull(Parser.parseExpression(check.expressionSql()), column));
    }

    private static boolean excludesNull(Expression condition, ColumnDescriptor column) {
        return switch (condition) {
            case Condition.And and ->
                    and.operands().stream().anyMatch(each -> excludesNull(each, column));
            case Condition.IsNull test ->
                    test.negated()
                            && test.operand() instanceof Expression.ColumnReference reference
                            && reference.parts().equals(List.of(column.name()));
            default -> false;
        };
    }

    /// The child must have all the parent's columns by now, which the expression may read.
    public static void requireSameGeneration(
            ColumnDescriptor column, TableDescriptor child, DefinitionBinder binder) {
        ColumnDescriptor own = child.column(column.name());
        if (column.isGenerated()
                && own != null
                && !binder.areSame(column.expressionSql(), own.expressionSql(), child)) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "column \"%s\" in child table has a conflicting generation expression"
                            .formatted(column.name()));
        }
    }

    public static ColumnDescriptor columnOf(TableDescriptor table, String name) {
        ColumnDescriptor column = table.column(name);
        if (column == null) {
            throw error(ErrorCode.UNDEFINED_COLUMN, name, table, "does not exist");
        }
        return column;
    }

    /// Returns an error whose message says a fact about a column.
    public static QuorateException error(
            ErrorCode code, String column, Relation relation, String fact) {
        return new QuorateException(
                code,
                "column \"%s\" of relation \"%s\" %s".formatted(column, relation.name(), fact));
    }
}
