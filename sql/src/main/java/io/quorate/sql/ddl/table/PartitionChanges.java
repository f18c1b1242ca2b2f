package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CheckDescriptor;
import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.CommentTarget;
import io.quorate.sql.catalog.ForeignKeyDescriptor;
import io.quorate.sql.catalog.Partitioning;
import io.quorate.sql.catalog.Partitioning.Bound;
import io.quorate.sql.catalog.Partitioning.Partition;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.ddl.schema.ViewDependencies;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Persistence;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.CreateTable;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes, attaches, detaches and drops partitions. As they are only names for some of a table's rows, making
/// one costs nothing; rows are written when a table becomes a partition or the other way round, and deleted
/// when a partition is dropped.
public final class PartitionChanges {
    private final ClusterMeta meta;

    /// What is parted: a table, or a partition of one.
    ///
    /// @param oid of either
    /// @param condition that holds for its rows
    private record Parted(
            TableDescriptor table, long oid, String name, Partitioning parts, String condition) {}

    public PartitionChanges(ClusterMeta meta) {
        this.meta = meta;
    }

    /// CREATE TABLE … PARTITION OF.
    public void create(CreateTable statement, String schema, DdlSession session) {
        TableStatement.PartitionOf of = Objects.requireNonNull(statement.partitionOf());
        if (!statement.elements().isEmpty()) {
            throw DdlErrors.unsupported(
                    "a definition of a partition's own",
                    statement.elements().getFirst().position());
        }
        Parted parent = parted(of.parent(), session);
        if (Schema.isTemporary(parent.table().schema()) != Schema.isTemporary(schema)) {
            boolean temporary = statement.persistence() == Persistence.TEMPORARY;
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "cannot create a "
                            + (temporary ? "temporary" : "permanent")
                            + " relation as partition of "
                            + (temporary ? "permanent" : "temporary")
                            + " relation \""
                            + parent.name()
                            + "\"");
        }
        session.changes().takeOver(List.of(parent.table()));
        Parted now = parted(of.parent(), session);
        PartitionBounds bounds = new PartitionBounds(now.table(), now.parts(), session);
        String name = statement.name().last();
        Bound bound = bounds.bound(name, of.bound());
        refuseRowsByDefault(now, bound, session);
        TableStatement.PartitionBy by = statement.partitionBy();
        Partitioning parts =
                by == null ? null : PartitionBounds.partitioning(by, now.table(), session);
        TableDescriptor changed =
                with(
                        now,
                        new Partition(meta.allocateIds(1), schema, name, bound, List.of(), parts));
        checkKeys(changed);
        session.changes().put(changed);
    }

    /// ALTER TABLE … ATTACH PARTITION: the rows of a table move to where those of its new parent are.
    public void attach(AlterAction.AttachPartition attach, QualifiedName name, DdlSession session) {
        Parted parent = parted(name, session);
        TableDescriptor found = Relations.findTable(attach.table(), session);
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + attach.table().last() + "\" does not exist");
        }
        refuseOtherPersistence(found, parent);
        refuseUnlike(found, parent.table(), session);
        SchemaTransaction changes = session.changes();
        changes.takeOver(List.of(parent.table(), found));
        TableDescriptor old = TableChanges.current(changes, found);
        Parted now = parted(name, session);
        Bound bound =
                new PartitionBounds(now.table(), now.parts(), session)
                        .bound(old.name(), attach.bound());
        String fits = now.condition() + now.parts().conditionOf(bound);
        if (session.firstRow("SELECT 1 FROM " + named(old) + " WHERE NOT (" + fits + ")") != null) {
            throw new QuorateException(
                    ErrorCode.CHECK_VIOLATION,
                    "partition constraint of relation \""
                            + old.name()
                            + "\" is violated by some row");
        }
        refuseRowsByDefault(now, bound, session);
        // Its partitions have the names that they will have.
        TableDescriptor aside =
                old.change().name(old.name() + " " + old.oid()).partitioning(null).build();
        changes.put(aside);
        long oid = meta.allocateIds(1);
        List<Integer> order = new ArrayList<>();
        for (ColumnDescriptor column : old.visibleColumns()) {
            order.add(ColumnChanges.columnOf(now.table(), column.name()).id());
        }
        Partitioning parts = old.partitioning();
        TableDescriptor grown =
                with(
                        now,
                        new Partition(
                                oid,
                                old.schema(),
                                old.name(),
                                bound,
                                order,
                                parts == null ? null : renumbered(parts, old, now.table())));
        checkKeys(grown);
        changes.put(grown);
        session.change(
                insertionInto(now.table())
                        + "SELECT "
                        + columns(now.table())
                        + " FROM "
                        + named(aside));
        TablePart part =
                TablePart.of(grown).stream()
                        .filter(each -> each.oid() == oid)
                        .findAny()
                        .orElseThrow();
        handOver(old, part, changes);
        ViewDependencies.redirect(old, part, session);
        changes.remove(aside);
        ViewDependencies.redirectPartitions(old, grown, session);
    }

    /// A partition's rows are stored in its parent, and would end with the parent's session or outlive their own.
    private static void refuseOtherPersistence(TableDescriptor table, Parted parent) {
        if (table.query() != null) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "ALTER action ATTACH PARTITION cannot be performed on relation \"%s\""
                                    .formatted(table.name()))
                    .withDetail("This operation is not supported for materialized views.");
        }
        boolean isTemporary = Schema.isTemporary(table.schema());
        if (isTemporary != Schema.isTemporary(parent.table().schema())) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "cannot attach a %s relation as partition of %s relation \"%s\""
                            .formatted(
                                    isTemporary ? "temporary" : "permanent",
                                    isTemporary ? "permanent" : "temporary",
                                    parent.name()));
        }
    }

    /// The partition has a new oid, but the table's owner, privileges and comments.
    private static void handOver(TableDescriptor old, TablePart part, SchemaTransaction changes) {
        Schema schema = changes.open();
        List<Integer> ids = old.visibleColumns().stream().map(ColumnDescriptor::id).toList();
        RightsDescriptor rights = schema.rights(old.oid());
        if (rights != null) {
            List<RightsDescriptor.Grant> grants = rights.grants();
            changes.put(
                    new RightsDescriptor(
                            part.oid(),
                            rights.owner(),
                            grants == null
                                    ? null
                                    : grants.stream()
                                            .map(each ->
                                                    new RightsDescriptor.Grant(
                                                            each.grantee(),
                                                            each.grantor(),
                                                            ids.indexOf(each.column()) + 1,
                                                            each.rights(),
                                                            each.grantable()))
                                            .toList()));
        }
        schema.comments()
                .forEach((target, text) -> {
                    if (target.classOid() == CommentTarget.RELATION
                            && target.objectOid() == old.oid()) {
                        changes.comment(
                                new CommentTarget(
                                        CommentTarget.RELATION,
                                        part.oid(),
                                        ids.indexOf(target.subId()) + 1),
                                text);
                    }
                });
    }

    /// ALTER TABLE … DETACH PARTITION: its rows move into a table of their own.
    public void detach(
            AlterAction.DetachPartition detach,
            QualifiedName name,
            Function<CreateTable, @Nullable TableDescriptor> createTable,
            DdlSession session) {
        Parted parent = parted(name, session);
        Relation found = Relations.find(detach.table(), session);
        if (!(found instanceof TablePart part) || part.parent() != parent.oid()) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \""
                            + detach.table().last()
                            + "\" is not a partition of relation \""
                            + parent.name()
                            + "\"");
        }
        refuseReferred(part, session);
        session.changes().takeOver(List.of(part.table()));
        TableDescriptor table = without(part, session);
        TableStatement made =
                (TableStatement)
                        Parser.parseStatement(
                                "CREATE TABLE "
                                        + named(part)
                                        + " (LIKE "
                                        + named(table)
                                        + " INCLUDING ALL)");
        TableDescriptor own = Objects.requireNonNull(createTable.apply((CreateTable) made));
        List<ColumnDescriptor> columns = new ArrayList<>();
        part.columns().forEach(column -> columns.add(ColumnChanges.columnOf(own, column.name())));
        columns.addAll(own.columns().subList(columns.size(), own.columns().size()));
        Partitioning parts = part.partition().parts();
        session.changes()
                .put(
                        own.change()
                                .columns(columns)
                                .partitioning(parts == null ? null : renumbered(parts, table, own))
                                .build());
        ViewDependencies.redirect(part, own, session);
        ViewDependencies.redirectPartitions(
                part.table(), TableChanges.current(session.changes(), own), session);
        session.change(
                "WITH gone AS (DELETE FROM "
                        + named(table)
                        + " WHERE "
                        + part.condition()
                        + " RETURNING "
                        + columns(table)
                        + ") "
                        + insertionInto(own)
                        + "SELECT * FROM gone");
    }

    /// Takes a partition away, and the rows that were in it.
    public void drop(TablePart part, DdlSession session) {
        refuseReferred(part, session);
        TableDescriptor table = without(part, session);
        session.changes()
                .put(
                        PartitionIndexes.without(
                                table, PartitionIndexes.ownOf(Stream.of(part.partition()))));
        session.change("DELETE FROM " + named(table) + " WHERE " + part.condition());
    }

    /// An index on a partition is one of its table over the rows that are in it.
    static TableStatement.CreateIndex ofTable(
            TableStatement.CreateIndex statement, TablePart part) {

        Expression fits = Parser.parseExpression(part.condition());
        Expression where = statement.where();
        String schema = part.table().schema();
        return new TableStatement.CreateIndex(
                statement.unique(),
                statement.concurrently(),
                statement.ifNotExists(),
                statement.name(),
                new QualifiedName(
                        List.of(schema, part.table().name()), statement.table().position()),
                false,
                statement.method(),
                statement.elements(),
                statement.include(),
                statement.nullsNotDistinct(),
                statement.storage(),
                statement.tablespace(),
                where == null
                        ? fits
                        : new Condition.And(List.of(fits, where), statement.position()),
                statement.position());
    }

    /// Deletes the rows of a partition.
    public void truncate(TablePart part, DdlSession session) {
        refuseReferred(part, session);
        session.changes().takeOver(List.of(part.table()));
        session.change("DELETE FROM " + named(part));
    }

    /// 0A000 for a unique index that does not tell in which partition a row is, as each of them would have
    /// one of its own in PostgreSQL.
    public static void checkKeys(TableDescriptor table) {
        Partitioning parts = table.partitioning();
        Set<Long> ofPartitions =
                parts == null ? Set.of() : PartitionIndexes.ownOf(parts.partitions().stream());
        table.indexes().stream()
                .filter(index ->
                        index.unique()
                                && !index.columnIds().isEmpty()
                                && !ofPartitions.contains(index.oid()))
                .forEach(index -> {
                    List<String> names = new ArrayList<>();
                    for (int position : table.positionsOf(index)) {
                        names.add(table.columns().get(position).name());
                    }
                    checkKey(table, index.primary() ? "PRIMARY KEY" : "UNIQUE", names);
                });
    }

    public static void checkKey(TableDescriptor table, String kind, List<String> columns) {
        checkKey(table.partitioning(), kind, columns);
    }

    static void checkKey(@Nullable Partitioning parts, String kind, List<String> columns) {
        List<Partitioning> open = new ArrayList<>();
        if (parts != null) {
            open.add(parts);
        }
        while (!open.isEmpty()) {
            Partitioning next = open.removeLast();
            for (String key : next.keys()) {
                if (!StoredExpressions.isColumn(key)) {
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "unsupported " + kind + " constraint with partition key definition");
                }
                if (!columns.containsAll(StoredExpressions.columns(Parser.parseExpression(key)))) {
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "unique constraint on partitioned table must include all partitioning"
                                    + " columns");
                }
            }
            for (Partition partition : next.partitions()) {
                if (partition.parts() != null) {
                    open.add(partition.parts());
                }
            }
        }
    }

    /// 42P16 where the partitions of a table need a column as it is.
    ///
    /// @param change as messages call it: `drop column`
    static void refuseChange(TableDescriptor table, String column, String change) {
        boolean[] used = new boolean[1];
        Partitioning partitioning = table.partitioning();
        if (partitioning != null) {
            partitioning.mapKeys(key -> {
                used[0] |= StoredExpressions.namesColumn(key, column);
                return key;
            });
        }
        if (used[0]) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "cannot "
                            + change
                            + " \""
                            + column
                            + "\" because it is part of the partition key of relation \""
                            + table.name()
                            + "\"");
        }
    }

    /// Foreign keys lead to the table as a whole: what would become of those to rows that go is not said.
    private static void refuseReferred(TablePart part, DdlSession session) {
        if (!session.changes().known().referencesTo(part.table()).isEmpty()) {
            throw DdlErrors.unsupported(
                    "taking away a partition of a table that foreign keys refer to", 0);
        }
    }

    /// The rows that a new partition takes may not be in the one that takes the rest.
    private static void refuseRowsByDefault(Parted parent, Bound bound, DdlSession session) {
        Partition rest = parent.parts().byDefault();
        if (rest == null || bound instanceof Bound.Default) {
            return;
        }
        String moved =
                "SELECT 1 FROM "
                        + named(rest.schema(), rest.name())
                        + " WHERE "
                        + parent.parts().conditionOf(bound);
        if (session.firstRow(moved) != null) {
            throw new QuorateException(
                    ErrorCode.CHECK_VIOLATION,
                    "updated partition constraint for default partition \""
                            + rest.name()
                            + "\" would be violated by some row");
        }
    }

    /// A table can become a partition if nothing but its rows tells it from its new parent.
    private static void refuseUnlike(
            TableDescriptor table, TableDescriptor parent, DdlSession session) {
        if (table.oid() == parent.oid()) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_TABLE, "circular inheritance not allowed")
                    .withDetail(
                            "\""
                                    + parent.name()
                                    + "\" is already a child of \""
                                    + table.name()
                                    + "\".");
        }
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (parent.column(column.name()) == null) {
                throw unlike(
                        "table \""
                                + table.name()
                                + "\" contains column \""
                                + column.name()
                                + "\" not found in parent \""
                                + parent.name()
                                + "\"");
            }
        }
        for (ColumnDescriptor column : parent.visibleColumns()) {
            ColumnDescriptor own = table.column(column.name());
            if (own == null) {
                throw unlike("child table is missing column \"" + column.name() + "\"");
            }
            if (!own.type().equals(column.type())) {
                throw unlike(
                        "child table \""
                                + table.name()
                                + "\" has different type for column \""
                                + column.name()
                                + "\"");
            }
            if (column.notNull() && !own.notNull()) {
                throw unlike(
                        "column \"" + column.name() + "\" in child table must be marked NOT NULL");
            }
        }
        List<String> conditions =
                table.checks().stream().map(CheckDescriptor::expressionSql).toList();
        for (CheckDescriptor check : parent.checks()) {
            if (!conditions.contains(check.expressionSql())) {
                throw unlike("child table is missing constraint \"" + check.name() + "\"");
            }
        }
        Schema schema = session.changes().known();
        if (conditions.size() > parent.checks().size()
                || !hasKeysOf(table, parent)
                || !schema.referencesTo(table).isEmpty()) {
            throw DdlErrors.unsupported(
                    "attaching a table with constraints of its own, or that a foreign key refers to",
                    0);
        }
    }

    /// Whether its parent has every foreign key of a table.
    private static boolean hasKeysOf(TableDescriptor table, TableDescriptor parent) {
        List<String> keys =
                parent.foreignKeys().stream().map(key -> described(key, parent)).toList();
        return table.foreignKeys().stream().allMatch(key -> keys.contains(described(key, table)));
    }

    private static String described(ForeignKeyDescriptor key, TableDescriptor table) {
        List<Object> parts = new ArrayList<>();
        for (int id : key.columnIds()) {
            parts.add(table.columns().get(table.positionOf(id)).name());
        }
        parts.add(key.referencedTable());
        parts.addAll(key.referencedColumnIds());
        parts.addAll(List.of(key.full(), key.onDelete(), key.onUpdate(), key.deferral()));
        return parts.toString();
    }

    /// Partitions of one table as those of another, whose columns have the same names.
    private static Partitioning renumbered(
            Partitioning parts, TableDescriptor from, TableDescriptor to) {
        return parts.mapColumns(id ->
                ColumnChanges.columnOf(to, from.columns().get(from.positionOf(id)).name()).id());
    }

    private static QuorateException unlike(String message) {
        return new QuorateException(ErrorCode.DATATYPE_MISMATCH, message);
    }

    private static Parted parted(QualifiedName name, DdlSession session) {
        Relation found = Relations.find(name, session);
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + String.join(".", name.parts()) + "\" does not exist");
        }
        if (found instanceof TableDescriptor table && table.partitioning() != null) {
            return new Parted(table, table.oid(), table.name(), table.partitioning(), "");
        }
        if (found instanceof TablePart part && part.partition().parts() != null) {
            return new Parted(
                    part.table(),
                    part.oid(),
                    part.name(),
                    part.partition().parts(),
                    part.condition() + " AND ");
        }
        throw new QuorateException(
                ErrorCode.INVALID_OBJECT_DEFINITION, "\"" + found.name() + "\" is not partitioned");
    }

    private static TableDescriptor with(Parted parent, Partition partition) {
        List<Partition> all = new ArrayList<>(parent.parts().partitions());
        all.add(partition);
        return replaced(parent.table(), parent.oid(), all);
    }

    private static TableDescriptor without(TablePart part, DdlSession session) {
        TableDescriptor table = TableChanges.current(session.changes(), part.table());
        TablePart parent = null;
        for (TablePart each : session.changes().known().parts()) {
            parent = each.oid() == part.parent() ? each : parent;
        }
        Partitioning parts = parent == null ? table.partitioning() : parent.partition().parts();
        List<Partition> rest = new ArrayList<>(Objects.requireNonNull(parts).partitions());
        rest.removeIf(each -> each.oid() == part.oid());
        TableDescriptor changed = replaced(table, part.parent(), rest);
        session.changes().put(changed);
        return changed;
    }

    private static TableDescriptor replaced(
            TableDescriptor table, long parent, List<Partition> partitions) {
        Partitioning all = Objects.requireNonNull(table.partitioning());
        return table.withPartitioning(
                parent == table.oid()
                        ? all.withPartitions(partitions)
                        : all.changed(parent, parts -> parts.withPartitions(partitions)));
    }

    private static String insertionInto(TableDescriptor table) {
        return "INSERT INTO " + named(table) + " (" + columns(table) + ") OVERRIDING SYSTEM VALUE ";
    }

    private static String columns(TableDescriptor table) {
        return table.visibleColumns().stream()
                .filter(column -> !column.isGenerated())
                .map(column -> Identifiers.quote(column.name()))
                .collect(Collectors.joining(", "));
    }

    private static String named(Relation relation) {
        return named(relation.schema(), relation.name());
    }

    private static String named(String schema, String name) {
        return Identifiers.quote(List.of(schema, name));
    }
}
