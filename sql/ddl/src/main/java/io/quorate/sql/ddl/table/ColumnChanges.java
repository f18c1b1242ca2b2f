package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ALTER TABLE … ALTER COLUMN and RENAME COLUMN: what changes a column in its place.
public final class ColumnChanges {
    private ColumnChanges() {}

    /// @param value null to drop the default
    static void changeDefault(
            String columnName,
            @Nullable Expression value,
            TableDescriptor found,
            DdlSession session) {
        TableDescriptor table = takeOver(found, session);
        ColumnDescriptor column = columnOf(table, columnName);
        if (column.isGenerated()) {
            QuorateException refusal =
                    new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "column \""
                                    + columnName
                                    + "\" of relation \""
                                    + table.name()
                                    + "\" is a generated column");
            throw value != null
                    ? refusal
                    : refusal.withHint(
                            "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION instead.");
        }
        if (column.identity() != Identity.NONE) {
            throw new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "column \""
                                    + columnName
                                    + "\" of relation \""
                                    + table.name()
                                    + "\" is an identity column")
                    .withHint(
                            value == null
                                    ? "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead."
                                    : "Use ALTER TABLE ... ALTER COLUMN ... SET GENERATED instead.");
        }

        replace(table, StoredExpressions.withExpression(column, value, table, session), session);
    }

    static void setNotNull(String columnName, TableDescriptor found, DdlSession session) {
        TableDescriptor table = takeOver(found, session);
        ColumnDescriptor column = columnOf(table, columnName);
        if (column.notNull()) {
            return;
        }
        refuseNulls(column, table, session);
        replace(table, column.withNotNull(true), session);
    }

    /// Validates a column's NOT NULL constraint. Writers obey it already, so they go on.
    public static void validateNotNull(
            ColumnDescriptor column, TableDescriptor table, DdlSession session) {
        if (!column.notNull()) {
            refuseNulls(column, table, session);
            session.changes()
                    .put(withColumn(table, column.withNotNull(true)).compatibleWith(table));
        }
    }

    /// Throws 23502 if a row of the table itself has no value in the column.
    static void refuseNulls(ColumnDescriptor column, TableDescriptor table, DdlSession session) {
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

    static void dropNotNull(String columnName, TableDescriptor found, DdlSession session) {
        TableDescriptor table = takeOver(found, session);
        ColumnDescriptor column = columnOf(table, columnName);
        if (column.identity() != Identity.NONE) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "column \""
                            + columnName
                            + "\" of relation \""
                            + table.name()
                            + "\" is an identity column");
        }
        if (table.primaryKeyColumnIds().contains(column.id())) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "column \"" + columnName + "\" is in a primary key");
        }
        List<NotNullDescriptor> kept =
                table.notNulls().stream().filter(each -> each.columnId() != column.id()).toList();
        replace(table.withNotNulls(kept), column.withNotNull(false), session);
    }

    /// CHECK conditions follow; they name columns.
    static void rename(AlterAction.RenameColumn rename, TableDescriptor found, DdlSession session) {
        String from = rename.from().text();
        String to = rename.to().text();

        TableDescriptor table = takeOver(found, session);
        ColumnDescriptor column = table.column(from);
        if (column == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN, "column \"" + from + "\" does not exist");
        }
        if (table.column(to) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_COLUMN,
                    "column \"" + to + "\" of relation \"" + table.name() + "\" already exists");
        }
        List<CheckDescriptor> checks = new ArrayList<>();
        for (CheckDescriptor check : table.checks()) {
            String sql = StoredExpressions.withColumnRenamed(check.expressionSql(), from, to);
            checks.add(check.withExpression(sql));
        }
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(each ->
                each.isGenerated() && each.defaultSql() != null
                        ? each.withDefault(
                                StoredExpressions.withColumnRenamed(each.defaultSql(), from, to))
                        : each);
        table =
                table.withInheritance(
                        table.inheritance()
                                .mapKeys(
                                        key -> StoredExpressions.withColumnRenamed(key, from, to)));
        replace(
                table.withChecks(checks).withColumns(columns, table.nextColumnId()),
                column.withName(to),
                session);
    }

    private static TableDescriptor takeOver(TableDescriptor found, DdlSession session) {
        session.changes().lock(DdlLock.ALTER, found);
        return TableChanges.current(session.changes(), found);
    }

    /// The child must have all the parent's columns by now, which the expression may read.
    public static void requireSameGeneration(
            ColumnDescriptor column, TableDescriptor child, DefinitionBinder binder) {
        ColumnDescriptor own = child.column(column.name());
        if (column.isGenerated()
                && own != null
                && !binder.areSame(column.defaultSql(), own.defaultSql(), child)) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "column \"%s\" in child table has a conflicting generation expression"
                            .formatted(column.name()));
        }
    }

    public static ColumnDescriptor columnOf(TableDescriptor table, String name) {
        ColumnDescriptor column = table.column(name);
        if (column == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"" + name + "\" of relation \"" + table.name() + "\" does not exist");
        }
        return column;
    }

    private static void replace(
            TableDescriptor table, ColumnDescriptor changed, DdlSession session) {
        session.changes().put(withColumn(table, changed));
    }

    private static TableDescriptor withColumn(TableDescriptor table, ColumnDescriptor changed) {
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(each -> each.id() == changed.id() ? changed : each);
        return table.withColumns(columns, table.nextColumnId());
    }
}
