package io.quorate.sql.ddl.resolve;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the relations that a DDL statement names.
public final class Relations {
    public record NamedIndex(TableDescriptor table, IndexDescriptor index) {}

    private Relations() {}

    public static @Nullable Relation find(QualifiedName name, CatalogSession session) {
        return session.changes()
                .known()
                .find(ObjectNames.schemaOf(name), name.last(), session.searchPath());
    }

    public static Relation require(QualifiedName name, CatalogSession session) {
        Relation relation = find(name, session);
        if (relation == null) {
            throw DdlErrors.noRelation(name);
        }
        return relation;
    }

    /// As [#require], and the role must have USAGE on the relation's schema.
    public static Relation requireUsable(QualifiedName name, CatalogSession session) {
        Relation relation = require(name, session);
        session.principal().requireOnSchema(Right.USAGE, relation.schema());
        return relation;
    }

    public static @Nullable SequenceDescriptor findSequence(
            QualifiedName name, CatalogSession session) {
        return session.changes()
                .known()
                .findSequence(ObjectNames.schemaOf(name), name.last(), session.searchPath());
    }

    public static @Nullable NamedIndex findIndex(QualifiedName name, CatalogSession session) {
        Schema schema = session.changes().known();
        TableDescriptor table =
                schema.findTableOfIndex(
                        ObjectNames.schemaOf(name), name.last(), session.searchPath());
        return table == null
                ? null
                : new NamedIndex(
                        table,
                        table.indexes().stream()
                                .filter(each -> each.name().equals(name.last()))
                                .findFirst()
                                .orElseThrow());
    }

    /// Returns the kind that a statement calls a relation by.
    public static ObjectKind kindOf(Relation relation) {
        if (relation instanceof TableDescriptor table) {
            return table.query() == null ? ObjectKind.TABLE : ObjectKind.MATERIALIZED_VIEW;
        }
        return ObjectKind.VIEW;
    }

    public static @Nullable TableDescriptor findTable(QualifiedName name, CatalogSession session) {
        return switch (find(name, session)) {
            case null -> null;
            case TableDescriptor table -> table;
            case ViewDescriptor view -> throw DdlErrors.notA(ObjectKind.TABLE, view.name());
            case SystemView view -> throw DdlErrors.systemCatalog(view);
        };
    }

    public static TableDescriptor requireTable(QualifiedName name, CatalogSession session) {
        TableDescriptor table = findTable(name, session);
        if (table == null) {
            throw DdlErrors.noRelation(name);
        }
        return table;
    }

    /// The tables that foreign keys in a statement refer to, those that are there, with their partitions.
    public static List<TableDescriptor> referencedTables(Node statement, CatalogSession session) {
        List<TableDescriptor> tables = new ArrayList<>();
        Trees.walk(
                statement,
                node -> {
                    if (node instanceof Constraint.ForeignKey key) {
                        QualifiedName name = key.table();
                        Relation found = find(name, session);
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
