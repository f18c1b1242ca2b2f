package io.quorate.sql.ddl.legacy;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.ddl.table.ColumnChanges;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.PartitionBounds;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.CreateTable;
import io.quorate.sql.parse.ast.TableStatement.OnCommit;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.kind.Persistence;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes, attaches, detaches and drops partitions in shared storage, as a cluster must before version 3 is active. As they are only names for some of a table's rows, making
/// one costs nothing; rows are written when a table becomes a partition or the other way round, and deleted
/// when a partition is dropped.
final class PartitionChanges {
    private final ClusterMeta meta;
    private final IndexChanges indexes;

    /// What is parted: a table, or a partition of one.
    ///
    /// @param oid of either
    /// @param condition that holds for its rows
    /// @param columnIds as [Partition#columnIds]
    private record Parted(
            TableDescriptor table,
            long oid,
            String name,
            Partitioning parts,
            String condition,
            List<Integer> columnIds) {}

    PartitionChanges(ClusterMeta meta, IndexChanges indexes) {
        this.meta = meta;
        this.indexes = indexes;
    }

    /// CREATE TABLE … PARTITION OF.
    void create(CreateTable statement, String schema, DdlSession session) {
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
        if (of.bound() instanceof TableStatement.PartitionBound.Hash
                || (statement.partitionBy() != null
                        && statement.partitionBy().strategy().equals("hash"))) {
            throw ClusterFeature.INHERITANCE.refusal("hash partitioning");
        }
        PartitionBounds bounds = new PartitionBounds(now.table(), now.parts(), session);
        String name = statement.name().last();
        Bound bound = bounds.bound(name, of.bound());
        refuseRowsByDefault(now, bound, session);
        TableStatement.PartitionBy by = statement.partitionBy();
        Partitioning parts =
                by == null ? null : PartitionBounds.partitioning(by, now.table(), session);
        if (parts == null || statement.onCommit() == OnCommit.DROP) {
            AttachRules.requireOnCommitOf(now.table(), statement.onCommit(), session);
        }
        long oid = meta.allocateIds(1);
        TableDescriptor changed =
                with(now, new Partition(oid, schema, name, bound, now.columnIds(), parts));
        PartitionKeys.checkKeys(changed);
        session.changes().put(changed);
        session.changes().temporary().setOnCommit(oid, statement.onCommit());
        rebuildKeysOfDefault(changed, now.oid(), session);
    }

    /// ALTER TABLE … ATTACH PARTITION: the rows of a table move to where those of its new parent are.
    void attach(AlterAction.AttachPartition attach, QualifiedName name, DdlSession session) {
        Parted parent = parted(name, session);
        TableDescriptor old = Relations.findTable(attach.table(), session);
        if (old == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + attach.table().last() + "\" does not exist");
        }
        AttachRules rules = new AttachRules(old, parent.table(), parent.name(), session);
        rules.requireAlike();
        Bound bound =
                new PartitionBounds(parent.table(), parent.parts(), session)
                        .bound(old.name(), attach.bound());
        rules.refuseLosses(parent.parts(), bound);
        SchemaTransaction changes = session.changes();
        changes.takeOver(List.of(parent.table(), old));
        changes.put(rules.withSerialDefaults(TableChanges.current(changes, parent.table())));
        Parted now = parted(name, session);
        Expression fits = Parser.parseExpression(now.condition() + now.parts().conditionOf(bound));
        if (session.firstRow(Statements.anyRow(Relations.ownRows(old, null), Expressions.not(fits)))
                != null) {
            throw new QuorateException(
                    ErrorCode.CHECK_VIOLATION,
                    "partition constraint of relation \""
                            + old.name()
                            + "\" is violated by some row");
        }
        refuseRowsByDefault(now, bound, session);
        PartitionHandover handover = new PartitionHandover(old, old.oid(), indexes, session);
        // Its partitions have the names that they will have.
        TableDescriptor aside =
                TableChanges.current(changes, old)
                        .change()
                        .name(old.name() + " " + old.oid())
                        .partitioning(null)
                        .build();
        changes.put(aside);
        long oid = meta.allocateIds(1);
        TableDescriptor grown =
                with(
                        now,
                        new Partition(
                                oid,
                                old.schema(),
                                old.name(),
                                bound,
                                idsIn(now.table(), old.visibleColumns()),
                                moved(old.partitioning(), old, now.table())));
        PartitionKeys.checkKeys(grown);
        changes.put(grown);
        rebuildKeysOfDefault(grown, now.oid(), session);
        changes.temporary().setOnCommit(oid, changes.temporary().onCommit(old.oid()));
        changes.temporary().wrote(grown);
        session.change(Statements.copyRows(named(aside), named(grown), columns(grown)));
        QueryRedirection.redirect(
                old, Check.present(changes.known().relation(oid), "it was attached"), session);
        changes.remove(aside);
        QueryRedirection.redirectPartitions(old, grown, session);
        handover.to(grown, oid);
    }

    /// ALTER TABLE … DETACH PARTITION: its rows move into a table of their own.
    void detach(AlterAction.DetachPartition detach, QualifiedName name, DdlSession session) {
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
        if (detach.mode() == AlterAction.DetachPartition.Mode.FINALIZE) {
            throw DdlErrors.noPendingDetach(part.name());
        }
        refuseReferred(part, session);
        SchemaTransaction changes = session.changes();
        changes.takeOver(List.of(part.table()));
        // Nobody may go on deleting what the new table will refer to without looking there.
        changes.blockWritesAndRowLocks(
                part.table().foreignKeys().stream().map(key -> referenced(key, changes)).toList());
        PartitionHandover handover =
                new PartitionHandover(part.table(), part.oid(), indexes, session);
        TableDescriptor table = without(part, session);
        TableDescriptor own = asTable(handover.original(), part, changes.known());
        // The constraints follow the rows, which need not satisfy a check that is NOT VALID.
        changes.create(own.withChecks(List.of()).withForeignKeys(List.of()));
        TemporaryObjects temporary = changes.temporary();
        temporary.setOnCommit(
                own.oid(),
                temporary.onCommit(table.oid()) == OnCommit.DELETE_ROWS
                        ? OnCommit.DELETE_ROWS
                        : temporary.onCommit(part.oid()));
        QueryRedirection.redirect(part, own, session);
        QueryRedirection.redirectPartitions(part.table(), own, session);
        session.change(
                Statements.moveRows(
                        named(table),
                        Parser.parseExpression(part.condition()),
                        named(own),
                        columns(own)));
        changes.put(
                TableChanges.current(changes, own)
                        .withChecks(own.checks())
                        .withForeignKeys(own.foreignKeys()));
        for (ForeignKeyDescriptor key : own.foreignKeys()) {
            // A deferred check would look for these rows in the table that they have left.
            if (key.deferral().isDeferrable()) {
                ForeignKeys.validate(key, own, referenced(key, changes), session);
            }
        }
        handover.to(own, own.oid());
        rebuildKeysOfDefault(table, parent.oid(), session);
    }

    private static TableDescriptor referenced(ForeignKeyDescriptor key, SchemaTransaction changes) {
        return Check.present(
                changes.known().table(key.referencedTable()), "a referenced table exists");
    }

    /// An empty table with the columns, constraints and indexes that the catalog lists for a partition.
    private TableDescriptor asTable(TableDescriptor listed, TablePart part, Schema schema) {
        IndexDescriptor primary = IndexDescriptor.hiddenPrimary(1);
        List<IndexDescriptor> secondary = new ArrayList<>();
        for (IndexDescriptor index : listed.validIndexes()) {
            if (index.columnIds().isEmpty()) {
                continue;
            }
            IndexDescriptor copy =
                    index.copyAs(
                            meta.allocateIds(1),
                            new ObjectNames(schema).take(part.schema(), index.name()));
            if (index.primary()) {
                primary = copy.asConstraint(index.name(), true);
            } else {
                secondary.add(
                        index.constraint() == null ? copy : copy.asConstraint(index.name(), false));
            }
        }
        List<Integer> key = primary.columnIds();
        TableDescriptor table =
                new TableDraft(meta.allocateIds(1), part.schema(), part.name())
                        .columns(
                                listed.columns().stream()
                                        .map(column ->
                                                column.withMissing(null)
                                                        .withNotNull(
                                                                column.notNull()
                                                                        || key.contains(
                                                                                column.id())))
                                        .toList())
                        .primary(primary)
                        .secondary(secondary)
                        .checks(
                                listed.checks().stream()
                                        .map(check -> check.withOid(meta.allocateIds(1)))
                                        .toList())
                        .foreignKeys(
                                listed.foreignKeys().stream()
                                        .map(each -> each.withOid(meta.allocateIds(1)))
                                        .toList())
                        .replicas(part.table().replicas())
                        .build()
                        .withoutUnusedColumns()
                        .withStorage(meta.allocateIds(1));
        return table.change()
                .partitioning(moved(listed.partitioning(), part.table(), table))
                .build();
    }

    /// The bound of a default partition changes with its siblings, and a unique index of its own has that bound as
    /// its predicate.
    ///
    /// @param parent the oid of the table or partition that has gained or lost a partition
    private void rebuildKeysOfDefault(TableDescriptor stored, long parent, DdlSession session) {
        TableDescriptor table = TableChanges.current(session.changes(), stored);
        for (TablePart part : TablePart.of(table)) {
            if (part.parent() != parent || !(part.partition().bound() instanceof Bound.Default)) {
                continue;
            }
            Set<Long> own = Partitioning.ownIndexes(Stream.of(part.partition()));
            if (table.secondary().stream()
                    .anyMatch(index -> index.unique() && own.contains(index.oid()))) {
                PartitionHandover handover =
                        new PartitionHandover(table, part.oid(), indexes, session);
                session.changes().put(PartitionIndexes.without(table, own));
                handover.to(table, part.oid());
            }
        }
    }

    /// Takes a partition away, and the rows that were in it.
    void drop(TablePart part, DdlSession session) {
        refuseReferred(part, session);
        TableDescriptor table = without(part, session);
        session.change(
                Statements.delete(
                        Relations.ownRows(table, null), Parser.parseExpression(part.condition())));
        rebuildKeysOfDefault(table, part.parent(), session);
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
    void truncate(TablePart part, DdlSession session) {
        refuseReferred(part, session);
        session.changes().takeOver(List.of(part.table()));
        session.change(Statements.delete(Statements.table(named(part), null), null));
    }

    /// Foreign keys lead to the table as a whole: what would become of those to rows that go is not said.
    private static void refuseReferred(TablePart part, DdlSession session) {
        if (!session.changes().known().referencesTo(part.table()).isEmpty()) {
            throw DdlErrors.unsupported(
                            "taking away a partition of a table that foreign keys refer to", 0)
                    .withHint("Drop those foreign keys first, and add them again afterwards.");
        }
    }

    /// The rows that a new partition takes may not be in the one that takes the rest.
    private static void refuseRowsByDefault(Parted parent, Bound bound, DdlSession session) {
        Partition rest = parent.parts().byDefault();
        if (rest == null || bound instanceof Bound.Default) {
            return;
        }
        Query moved =
                Statements.anyRow(
                        Statements.table(Statements.name(rest.schema(), rest.name()), null),
                        Parser.parseExpression(parent.parts().conditionOf(bound)));
        if (session.firstRow(moved) != null) {
            throw new QuorateException(
                    ErrorCode.CHECK_VIOLATION,
                    "updated partition constraint for default partition \""
                            + rest.name()
                            + "\" would be violated by some row");
        }
    }

    /// Partitions of one table as those of another, whose columns have the same names. They keep their order of
    /// columns; their indexes are left to [PartitionHandover].
    private static @Nullable Partitioning moved(
            @Nullable Partitioning parts, TableDescriptor from, TableDescriptor to) {
        if (parts == null) {
            return null;
        }
        Map<Long, List<Integer>> orders = new HashMap<>();
        TablePart.of(from).forEach(part -> orders.put(part.oid(), idsIn(to, part.columns())));
        return parts.mapPartitions(each ->
                new Partition(
                        each.oid(),
                        each.schema(),
                        each.name(),
                        each.bound(),
                        Check.present(orders.get(each.oid()), "it is a partition of the table"),
                        each.parts()));
    }

    private static List<Integer> idsIn(TableDescriptor table, List<ColumnDescriptor> columns) {
        return columns.stream()
                .map(column -> ColumnChanges.columnOf(table, column.name()).id())
                .toList();
    }

    private static Parted parted(QualifiedName name, DdlSession session) {
        Relation found = Relations.find(name, session);
        if (found == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE,
                    "relation \"" + String.join(".", name.parts()) + "\" does not exist");
        }
        if (found instanceof TableDescriptor table && table.partitioning() != null) {
            return new Parted(
                    table, table.oid(), table.name(), table.partitioning(), "", List.of());
        }
        if (found instanceof TablePart part && part.partition().parts() != null) {
            return new Parted(
                    part.table(),
                    part.oid(),
                    part.name(),
                    part.partition().parts(),
                    part.condition() + " AND ",
                    part.partition().columnIds());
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
        TableDescriptor changed =
                PartitionIndexes.without(
                        replaced(table, part.parent(), rest),
                        Partitioning.ownIndexes(Stream.of(part.partition())));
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

    private static List<String> columns(TableDescriptor table) {
        return table.visibleColumns().stream()
                .filter(column -> !column.isGenerated())
                .map(ColumnDescriptor::name)
                .toList();
    }

    private static QualifiedName named(Relation relation) {
        return Statements.name(relation.schema(), relation.name());
    }
}
