package io.quorate.sql.ddl.legacy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import org.jspecify.annotations.Nullable;

/// ALTER TABLE ONLY on a table that has partitions. They share its definition, so a change cannot leave them out.
final class OnlyClause {
    private static final String HINT = "Do not specify the ONLY keyword.";
    private static final String ADDED = "constraint must be added to child tables too";
    private static final String REMOVED =
            "cannot remove constraint from only the partitioned table when partitions exist";

    private OnlyClause() {}

    /// Refuses an action that would change the partitions too. Keys pass: a dump adds them with ONLY, and then to
    /// each partition.
    static void check(AlterAction action, TableDescriptor table, DdlSession session) {
        Partitioning parts = table.partitioning();
        if (parts == null || parts.partitions().isEmpty()) {
            return;
        }
        switch (action) {
            case AlterAction.AddColumn add when table.column(add.column().name().text()) == null ->
                    throw invalid("column must be added to child tables too");
            case AlterAction.DropColumn drop when table.column(drop.column().text()) != null ->
                    throw invalid(
                                    "cannot drop column from only the partitioned table when partitions exist")
                            .withHint(HINT);
            case AlterAction.AlterType alter ->
                    throw invalid(
                            "type of inherited column \"%s\" must be changed in child tables too"
                                    .formatted(columnOf(table, alter.column()).name()));
            case AlterAction.RenameColumn rename ->
                    throw invalid(
                            "inherited column \"%s\" must be renamed in child tables too"
                                    .formatted(rename.from().text()));
            case AlterAction.RenameConstraint rename when hasCheck(table, rename.from()) ->
                    throw invalid(
                            "inherited constraint \"%s\" must be renamed in child tables too"
                                    .formatted(rename.from().text()));
            case AlterAction.DropConstraint drop when hasCheck(table, drop.name()) ->
                    throw invalid(REMOVED).withHint(HINT);
            case AlterAction.DropNotNull _ -> throw invalid(REMOVED).withHint(HINT);
            case AlterAction.SetNotNull set -> requireNotNull(set.column(), table, parts);
            case AlterAction.AddConstraint add -> checkAdded(add.constraint(), table, parts);
            case AlterAction.DropExpression _ ->
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
            case AlterAction.SetDefault set ->
                    checkDefault(set.column(), set.value(), table, session);
            case AlterAction.DropDefault drop -> checkDefault(drop.column(), null, table, session);
            default -> {
                // The others do not reach partitions in PostgreSQL, or reach them despite ONLY.
            }
        }
    }

    private static void checkAdded(
            Constraint constraint, TableDescriptor table, Partitioning parts) {
        if (constraint instanceof Constraint.Check) {
            throw invalid(ADDED);
        }
        if (constraint instanceof Constraint.ForeignKey key) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\""
                            .formatted(table.name(), key.table().last()));
        }
        if (constraint instanceof Constraint.Key key && key.primary()) {
            key.columns().forEach(column -> requireNotNull(column, table, parts));
        }
    }

    private static void requireNotNull(Name column, TableDescriptor table, Partitioning parts) {
        if (!columnOf(table, column).notNull()) {
            throw invalid(ADDED)
                    .withDetail(
                            "Column \"%s\" of relation \"%s\" is not already NOT NULL."
                                    .formatted(column.text(), parts.partitions().getFirst().name()))
                    .withHint(HINT);
        }
    }

    /// A dump sets the default of a serial column with ONLY, so partitions may gain a default. They may not lose one.
    private static void checkDefault(
            Name name, @Nullable Expression value, TableDescriptor table, DdlSession session) {
        ColumnDescriptor column = columnOf(table, name);
        if (column.isGenerated()
                || column.identity() != ColumnDescriptor.Identity.NONE
                || StoredExpressions.withExpression(column, value, table, session).equals(column)) {
            return;
        }
        if (column.defaultSql() != null) {
            throw DdlErrors.unsupported(
                            "changing the default of only a partitioned table", name.position())
                    .withHint(HINT);
        }
        session.warn(
                "01000",
                "the default of column \"%s\" also applies to the partitions of \"%s\""
                        .formatted(column.name(), table.name()));
    }

    private static ColumnDescriptor columnOf(TableDescriptor table, Name name) {
        return ColumnChanges.columnOf(table, name.text());
    }

    private static boolean hasCheck(TableDescriptor table, Name name) {
        return table.checks().stream().anyMatch(check -> check.name().equals(name.text()));
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_TABLE_DEFINITION, message);
    }
}
