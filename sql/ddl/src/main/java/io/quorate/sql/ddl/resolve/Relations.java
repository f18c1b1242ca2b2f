package io.quorate.sql.ddl.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the relations that a DDL statement names.
public final class Relations {
    private Relations() {}

    public static @Nullable Relation find(QualifiedName name, DdlSession session) {
        return session.changes()
                .known()
                .find(ObjectNames.schemaOf(name), name.last(), session.searchPath());
    }

    public static @Nullable TableDescriptor findTable(QualifiedName name, DdlSession session) {
        return switch (find(name, session)) {
            case null -> null;
            case TableDescriptor table -> table;
            case ViewDescriptor view ->
                    throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE, "\"" + view.name() + "\" is not a table");
            case SystemView view ->
                    throw new QuorateException(
                            ErrorCode.INSUFFICIENT_PRIVILEGE,
                            "permission denied: \"" + view.name() + "\" is a system catalog");
        };
    }

    public static TableDescriptor requireTable(QualifiedName name, DdlSession session) {
        TableDescriptor table = findTable(name, session);
        if (table == null) {
            throw DdlErrors.noRelation(name);
        }
        return table;
    }

    /// The tables that foreign keys in a statement refer to, those that are there, with their partitions.
    public static List<TableDescriptor> referencedTables(Node statement, DdlSession session) {
        List<TableDescriptor> tables = new ArrayList<>();
        Trees.walk(
                statement,
                node -> {
                    if (node instanceof Constraint.ForeignKey key) {
                        QualifiedName name = key.table();
                        Relation found =
                                session.changes()
                                        .known()
                                        .find(
                                                ObjectNames.schemaOf(name),
                                                name.last(),
                                                session.searchPath());
                        if (found instanceof TableDescriptor table) {
                            tables.addAll(
                                    Hierarchy.withPartitions(table, session.changes().known()));
                        }
                    }
                });
        return tables;
    }

    /// The rows that a table stores itself, for a statement inside a schema change.
    public static TableExpression.TableReference ownRows(
            TableDescriptor table, @Nullable String alias) {
        return Statements.table(Statements.name(table.schema(), table.name()), true, alias);
    }

    /// Its rows with those of its partitions, but not of its inheritors.
    public static TableExpression.TableReference rows(
            TableDescriptor table, @Nullable String alias) {
        return Statements.table(
                Statements.name(table.schema(), table.name()), !table.isPartitioned(), alias);
    }
}
