package io.quorate.sql.ddl.legacy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.parse.ast.TableStatement.OnCommit;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Whether a table can become a partition. A partition shares the columns and constraints of the table that holds
/// its rows, so what only the attached table has would be lost, and is refused.
final class AttachRules {
    private static final String ADD_TO_PARENT =
            "Drop it, or add it to the partitioned table first.";

    private final TableDescriptor table;
    private final TableDescriptor parent;
    private final String parentName;
    private final DdlSession session;
    private final Schema schema;

    /// @param parent the table that will hold the rows
    /// @param parentName of that table, or of its partition that the statement names
    AttachRules(
            TableDescriptor table, TableDescriptor parent, String parentName, DdlSession session) {
        this.table = table;
        this.parent = parent;
        this.parentName = parentName;
        this.session = session;
        schema = session.changes().known();
    }

    /// What PostgreSQL requires too.
    void requireAlike() {
        if (table.query() != null) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "ALTER action ATTACH PARTITION cannot be performed on relation \"%s\""
                                    .formatted(table.name()))
                    .withDetail("This operation is not supported for materialized views.");
        }
        if (table.oid() == parent.oid()) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_TABLE, "circular inheritance not allowed")
                    .withDetail(
                            "\"%s\" is already a child of \"%s\"."
                                    .formatted(parentName, table.name()));
        }
        boolean isTemporary = Schema.isTemporary(table.schema());
        if (isTemporary != Schema.isTemporary(parent.schema())) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "cannot attach a %s relation as partition of %s relation \"%s\""
                            .formatted(
                                    isTemporary ? "temporary" : "permanent",
                                    isTemporary ? "permanent" : "temporary",
                                    parentName));
        }
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (parent.column(column.name()) == null) {
                throw unlike(
                        "table \"%s\" contains column \"%s\" not found in parent \"%s\""
                                .formatted(table.name(), column.name(), parentName));
            }
        }
        parent.visibleColumns().forEach(this::requireColumn);
        for (ColumnDescriptor column : parent.visibleColumns()) {
            ColumnChanges.requireSameGeneration(column, table, session.definitions());
        }
        for (CheckDescriptor check : parent.checks()) {
            if (!hasCheck(table, check)) {
                throw unlike("child table is missing constraint \"" + check.name() + "\"");
            }
        }
    }

    private void requireColumn(ColumnDescriptor column) {
        String name = column.name();
        ColumnDescriptor own = table.column(name);
        if (own == null) {
            throw unlike("child table is missing column \"" + name + "\"");
        }
        if (!own.type().equals(column.type())
                || (own.domain() != 0 && own.domain() != column.domain())) {
            throw unlike(
                    "child table \"%s\" has different type for column \"%s\""
                            .formatted(table.name(), name));
        }
        if (column.notNull() && !own.notNull()) {
            throw unlike("column \"" + name + "\" in child table must be marked NOT NULL");
        }
        if (column.isGenerated() && !own.isGenerated()) {
            throw unlike("column \"" + name + "\" in child table must be a generated column");
        }
    }

    /// 0A000 for what a partition cannot keep.
    ///
    /// @param parts among which the table gets the bound
    void refuseLosses(Partitioning parts, Bound bound) {
        boolean takesNull =
                bound instanceof Bound.Default
                        || (bound instanceof Bound.In in
                                && in.values().stream().anyMatch(Objects::isNull));
        for (ColumnDescriptor column : table.visibleColumns()) {
            refuseLosses(
                    column,
                    !takesNull
                            && parts.keys().stream()
                                    .anyMatch(key ->
                                            StoredExpressions.isColumn(key)
                                                    && StoredExpressions.namesColumn(
                                                            key, column.name())));
        }
        if (!table.triggers().isEmpty()) {
            throw wouldLose("the triggers", table, "Drop them first.");
        }
        refuseConstraints();
        refuseUsers();
        List<RightsDescriptor.Grant> grants = Acls.explicit(schema, table.oid());
        if (grants != null && grants.stream().anyMatch(grant -> grant.column() != 0)) {
            throw wouldLose(
                    "the privileges on columns",
                    table,
                    "Revoke them, and grant them on the partitioned table.");
        }
        if (table.replicas() != 0 && table.replicas() != parent.replicas()) {
            throw wouldLose(
                    "the number of replicas",
                    table,
                    "RESET (replicas), or set it on the partitioned table first.");
        }
        requireOnCommitOf(parent, session.changes().temporary().onCommit(table.oid()), session);
    }

    /// @param isNotNullByBound whether the partition's bound keeps NULL out of the column
    private void refuseLosses(ColumnDescriptor own, boolean isNotNullByBound) {
        ColumnDescriptor column = ColumnChanges.columnOf(parent, own.name());
        String of = " of column \"" + own.name() + "\"";
        if (own.identity() != ColumnDescriptor.Identity.NONE) {
            throw wouldLose(
                    "the identity" + of,
                    table,
                    "Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY first.");
        }
        if (own.isGenerated() && !column.isGenerated()) {
            throw wouldLose(
                    "the generation expression" + of,
                    table,
                    "Use ALTER TABLE ... ALTER COLUMN ... DROP EXPRESSION first.");
        }
        if (own.defaultSql() != null
                && !areSame(own.defaultSql(), column.defaultSql())
                && !isSerialDefault(column)) {
            throw wouldLose("the default" + of, table, ADD_TO_PARENT);
        }
        if (own.notNull() && !column.notNull() && !isNotNullByBound) {
            throw wouldLose("NOT NULL" + of, table, ADD_TO_PARENT);
        }
    }

    private void refuseConstraints() {
        for (CheckDescriptor check : table.checks()) {
            if (!hasCheck(parent, check)) {
                throw wouldLose("constraint \"" + check.name() + "\"", table, ADD_TO_PARENT);
            }
        }
        List<List<Object>> keys =
                parent.foreignKeys().stream().map(key -> definition(key, parent)).toList();
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            if (!keys.contains(definition(key, table))) {
                throw wouldLose("constraint \"" + key.name() + "\"", table, ADD_TO_PARENT);
            }
        }
        for (IndexDescriptor index : table.secondary()) {
            if (!index.isValid()) {
                throw wouldLose(
                        "unfinished index \"" + index.name() + "\"",
                        table,
                        "Wait for it, or drop it.");
            }
        }
    }

    /// Views follow the table. Whatever else knows it by its oid does not.
    private void refuseUsers() {
        List<String> users = new ArrayList<>();
        for (Schema.Reference reference : schema.referencesTo(table)) {
            users.add(
                    "constraint "
                            + reference.key().name()
                            + " on "
                            + session.described(reference.table()));
        }
        for (Derived view : new DependencyGraph(schema).readersOf(table.oid())) {
            if (view.relation().columns().stream().anyMatch(column -> isRowType(column.type()))
                    || session.definitions().reliesOnKey(view.query(), table)) {
                users.add(session.described(view.relation()));
            }
        }
        if (!users.isEmpty()) {
            throw DdlErrors.unsupported("attaching a table that other objects depend on", 0)
                    .withDetail(users.getFirst() + " depends on " + session.described(table))
                    .withHint("Drop the dependent object first.");
        }
        for (SequenceDescriptor sequence : schema.sequences()) {
            if (sequence.ownerTable() == table.oid()) {
                throw wouldLose(
                        "the ownership of sequence \"" + sequence.name() + "\"",
                        table,
                        "Use ALTER SEQUENCE ... OWNED BY NONE first.");
            }
        }
    }

    private boolean isRowType(SqlType type) {
        return type.oid() == table.oid() || type.oid() == table.rowType().arrayOid();
    }

    /// The parent with the defaults of its serial columns. A dump gives them to the partitions first, and to the
    /// parent only after it has attached those.
    TableDescriptor withSerialDefaults(TableDescriptor current) {
        return current.withColumns(
                current.columns().stream()
                        .map(column ->
                                isSerialDefault(column)
                                        ? column.withDefault(
                                                ColumnChanges.columnOf(table, column.name())
                                                        .defaultSql())
                                        : column)
                        .toList(),
                current.nextColumnId());
    }

    /// Whether a column of the parent lacks a default, and the table's draws from the sequence of that column.
    private boolean isSerialDefault(ColumnDescriptor column) {
        ColumnDescriptor own = table.column(column.name());
        if (column.defaultSql() != null || own == null || own.defaultSql() == null) {
            return false;
        }
        Set<Use> used = Uses.of(own.defaultSql(), schema);
        return schema.sequences().stream()
                .anyMatch(sequence ->
                        sequence.ownerTable() == parent.oid()
                                && sequence.ownerColumn() == column.id()
                                && used.contains(new Use(sequence.oid(), 0)));
    }

    /// ON COMMIT acts on all rows of a temporary table, so each partition must ask for what its table does.
    static void requireOnCommitOf(TableDescriptor parent, OnCommit action, DdlSession session) {
        OnCommit ofParent = session.changes().temporary().onCommit(parent.oid());
        if (ofParent != OnCommit.DROP
                && ofParent != (action == OnCommit.NONE ? OnCommit.PRESERVE_ROWS : action)) {
            throw DdlErrors.unsupported("a partition whose ON COMMIT differs from its table's", 0)
                    .withHint(
                            "Give the partitioned table and all its partitions the same ON COMMIT clause.");
        }
    }

    static QuorateException wouldLose(String what, TableDescriptor table, String hint) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot attach table \"%s\": a partition cannot keep %s"
                                .formatted(table.name(), what))
                .withHint(hint);
    }

    private boolean hasCheck(TableDescriptor owner, CheckDescriptor check) {
        return owner.checks().stream()
                        .anyMatch(each -> each.expressionSql().equals(check.expressionSql()))
                || owner.checks().stream()
                        .anyMatch(each -> areSame(each.expressionSql(), check.expressionSql()));
    }

    /// Both tables have the same columns by now.
    private boolean areSame(@Nullable String first, @Nullable String second) {
        return session.definitions().areSame(first, second, table);
    }

    private static List<Object> definition(ForeignKeyDescriptor key, TableDescriptor table) {
        return List.of(
                names(key.columnIds(), table),
                key.referencedTable(),
                key.referencedColumnIds(),
                key.full(),
                key.onDelete(),
                names(key.onDeleteColumnIds(), table),
                key.onUpdate(),
                key.deferral());
    }

    private static List<String> names(List<Integer> ids, TableDescriptor table) {
        return ids.stream().map(id -> table.columns().get(table.positionOf(id)).name()).toList();
    }

    private static QuorateException unlike(String message) {
        return new QuorateException(ErrorCode.DATATYPE_MISMATCH, message);
    }
}
