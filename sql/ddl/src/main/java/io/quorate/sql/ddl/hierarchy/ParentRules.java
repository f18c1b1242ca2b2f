package io.quorate.sql.ddl.hierarchy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.parse.ast.QualifiedName;

/// What PostgreSQL requires of a table and its parent.
public final class ParentRules {
    public static final String ADD_TO_CHILDREN = "constraint must be added to child tables too";
    public static final String REMOVE_FROM_PARTITIONS =
            "cannot remove constraint from only the partitioned table when partitions exist";

    private ParentRules() {}

    static TableDescriptor table(QualifiedName name, CatalogSession session) {
        Relation found = Relations.require(name, session);
        if (!(found instanceof TableDescriptor table) || table.query() != null) {
            throw wrongType("\"%s\" is not a table".formatted(found.name()));
        }
        return table;
    }

    static void requireInheritable(TableDescriptor parent) {
        if (parent.isPartitioned()) {
            throw wrongType(
                    "cannot inherit from partitioned table \"%s\"".formatted(parent.name()));
        }
        if (parent.inheritance().isPartition()) {
            throw wrongType("cannot inherit from partition \"%s\"".formatted(parent.name()));
        }
    }

    static void requirePartitioned(TableDescriptor parent) {
        if (!parent.isPartitioned()) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "\"" + parent.name() + "\" is not partitioned");
        }
    }

    /// @param verb `create` or `attach`
    static void requireSamePersistence(String verb, String schema, TableDescriptor parent) {
        boolean isTemporary = Schema.isTemporary(schema);
        if (isTemporary == Schema.isTemporary(parent.schema())) {
            return;
        }
        if (parent.isPartitioned()) {
            throw wrongType(
                    "cannot %s a %s relation as partition of %s relation \"%s\""
                            .formatted(
                                    verb,
                                    isTemporary ? "temporary" : "permanent",
                                    isTemporary ? "permanent" : "temporary",
                                    parent.name()));
        }
        // Other sessions could not hand their changes of the parent down to it.
        throw isTemporary
                ? DdlErrors.unsupported("a temporary table that inherits from a permanent one", 0)
                : wrongType(
                        "cannot inherit from temporary relation \"%s\"".formatted(parent.name()));
    }

    static void refuseCycle(TableDescriptor child, TableDescriptor parent, Schema schema) {
        if (Hierarchy.tree(child, schema).stream().anyMatch(each -> each.oid() == parent.oid())) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_TABLE, "circular inheritance not allowed")
                    .withDetail(
                            "\"%s\" is already a child of \"%s\"."
                                    .formatted(parent.name(), child.name()));
        }
    }

    static QuorateException inheritedTwice(TableDescriptor parent) {
        return new QuorateException(
                ErrorCode.DUPLICATE_TABLE,
                "relation \"" + parent.name() + "\" would be inherited from more than once");
    }

    static void requireAttachable(TableDescriptor table, TableDescriptor parent, Schema schema) {
        if (table.inheritance().isPartition()) {
            throw wrongType("\"%s\" is already a partition".formatted(table.name()));
        }
        if (!table.inheritance().parents().isEmpty()) {
            throw wrongType("cannot attach inheritance child as partition");
        }
        if (!table.isPartitioned() && !schema.childrenOf(table).isEmpty()) {
            throw wrongType("cannot attach inheritance parent as partition");
        }
        refuseCycle(table, parent, schema);
        requireSamePersistence("attach", table.schema(), parent);
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (parent.column(column.name()) == null) {
                throw unlike(
                                "table \"%s\" contains column \"%s\" not found in parent \"%s\""
                                        .formatted(table.name(), column.name(), parent.name()))
                        .withDetail(
                                "The new partition may contain only the columns present in parent.");
            }
        }
    }

    /// An existing table must have the columns and checks of its new parent.
    static void requireAlike(
            TableDescriptor child, TableDescriptor parent, Schema schema, DefinitionBinder binder) {
        for (ColumnDescriptor column : parent.visibleColumns()) {
            ColumnDescriptor own = child.column(column.name());
            if (own == null) {
                throw unlike("child table is missing column \"%s\"".formatted(column.name()));
            }
            requireAlike(own, column, child, schema);
            if (parent.handsDownNotNull(column)) {
                requireNotNull(own, column, child);
            }
        }
        parent.visibleColumns()
                .forEach(column -> ColumnChanges.requireSameGeneration(column, child, binder));
        for (CheckDescriptor check : Hierarchy.inheritableChecks(parent)) {

            CheckDescriptor own = InheritedParts.checkNamed(check.name(), child);
            if (own == null) {
                throw unlike("child table is missing constraint \"%s\"".formatted(check.name()));
            }
            if (!binder.areSame(own.expressionSql(), check.expressionSql(), child)) {
                throw unlike(
                        "child table \"%s\" has different definition for check constraint \"%s\""
                                .formatted(child.name(), check.name()));
            }
            InheritedParts.requireMergeable(check, own, child, "child table");
        }
    }

    public static void requireAlike(
            ColumnDescriptor own, ColumnDescriptor column, TableDescriptor child, Schema schema) {
        if (!own.hasTypeOf(column)) {
            throw unlike(
                    "child table \"%s\" has different type for column \"%s\""
                            .formatted(child.name(), column.name()));
        }
        if (Collations.mismatch(own.type(), own.collation(), column.collation(), schema)) {
            throw new QuorateException(
                    ErrorCode.COLLATION_MISMATCH,
                    "child table \"%s\" has different collation for column \"%s\""
                            .formatted(child.name(), column.name()));
        }
        if (column.isGenerated() && !own.isGenerated()) {
            throw unlike(
                    "column \"%s\" in child table must be a generated column"
                            .formatted(column.name()));
        }
    }

    private static void requireNotNull(
            ColumnDescriptor own, ColumnDescriptor column, TableDescriptor child) {
        if (!child.rejectsNull(own)) {
            throw unlike(
                    "column \"%s\" in child table must be marked NOT NULL"
                            .formatted(column.name()));
        }
        NotNullDescriptor named = child.notNullOn(own.name());
        if (named != null && column.notNull() && !named.validated()) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "constraint \"%s\" conflicts with NOT VALID constraint on child table \"%s\""
                            .formatted(named.name(), child.name()));
        }
    }

    public static QuorateException wrongType(String message) {
        return new QuorateException(ErrorCode.WRONG_OBJECT_TYPE, message);
    }

    private static QuorateException unlike(String message) {
        return new QuorateException(ErrorCode.DATATYPE_MISMATCH, message);
    }

    public static boolean inheritsNotNull(String column, TableDescriptor table, Schema schema) {
        return !Hierarchy.notNullsAbove(column, table, schema).isEmpty();
    }

    /// Returns the error of a change that ONLY keeps from the children.
    public static QuorateException notOnly(String message) {
        return new QuorateException(ErrorCode.INVALID_TABLE_DEFINITION, message)
                .withHint("Do not specify the ONLY keyword.");
    }

    public static QuorateException droppedInherited(String constraint, TableDescriptor table) {
        return new QuorateException(
                ErrorCode.INVALID_TABLE_DEFINITION,
                "cannot drop inherited constraint \"%s\" of relation \"%s\""
                        .formatted(constraint, table.name()));
    }

    public static QuorateException notOfMaterializedView(String action, TableDescriptor view) {
        return wrongType(
                        "ALTER action %s cannot be performed on relation \"%s\""
                                .formatted(action, view.name()))
                .withDetail("This operation is not supported for materialized views.");
    }
}
