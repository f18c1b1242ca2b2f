package io.quorate.sql.ddl.legacy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the DDL statements on partitions in shared storage. A statement that this form cannot express converts the table
/// first, and is then left to the caller.
public final class SharedPartitions {
    private final IndexChanges indexes;
    private final PartitionChanges partitions;

    public SharedPartitions(ClusterMeta meta, IndexChanges indexes) {
        this.indexes = indexes;
        this.partitions = new PartitionChanges(meta, indexes);
    }

    /// Runs CREATE TABLE if it adds a partition to shared storage; false otherwise.
    ///
    /// @param isPlaced whether the statement has parameters for the partition's own regions
    public boolean create(
            TableStatement.CreateTable statement,
            String schema,
            boolean isPlaced,
            DdlSession session) {
        TableStatement.PartitionOf of = statement.partitionOf();
        if (of == null) {
            return false;
        }
        TableStatement.PartitionBy by = statement.partitionBy();
        if (!statement.elements().isEmpty()
                || isPlaced
                || (by != null && by.strategy().equals("hash"))) {
            PartitionUpgrade.run(Relations.find(of.parent(), session), session);
        }
        if (!sharesStorage(Relations.find(of.parent(), session))) {
            return false;
        }
        if (isPlaced) {
            throw DdlErrors.unsupported(
                    "the placement of a single partition", statement.position());
        }
        partitions.create(statement, schema, session);
        return true;
    }

    /// Runs CREATE INDEX on a partition in shared storage. Returns the index if a concurrent build has to follow.
    public @Nullable Target createIndex(
            TableStatement.CreateIndex statement,
            Relation partition,
            boolean isOnline,
            DdlSession session) {
        return new PartitionIndexes(indexes, session)
                .create(statement, (TablePart) partition, isOnline);
    }

    /// Runs ALTER INDEX … ATTACH PARTITION, unless the parent is an index of a table in the present form.
    public boolean attachIndex(QualifiedName parent, QualifiedName child, DdlSession session) {
        TableDescriptor table =
                session.changes()
                        .known()
                        .findTableOfIndex(
                                ObjectNames.schemaOf(parent), parent.last(), session.searchPath());
        // The indexes that partitions in shared storage inherit are only listed.
        if (table != null && !sharesStorage(table)) {
            return false;
        }
        new PartitionIndexes(indexes, session).attach(parent, child);
        return true;
    }

    /// Converts the tables that an ALTER TABLE needs in the present form, and checks its ONLY for the others. Shared storage
    /// cannot keep what only one partition has, and would copy rows for ATTACH and DETACH.
    public static void beforeAlter(TableStatement.AlterTable statement, DdlSession session) {
        Relation relation = Relations.find(statement.name(), session);
        AlterAction first = statement.actions().getFirst();
        if (first instanceof AlterAction.AttachPartition
                || first instanceof AlterAction.DetachPartition
                || statement.actions().stream()
                        .anyMatch(each ->
                                each instanceof AlterAction.SetRowSecurity set && set.isOn())
                || (relation instanceof TablePart
                        && !(first instanceof AlterAction.RenameTo
                                || first instanceof AlterAction.SetSchema))) {
            PartitionUpgrade.run(relation, session);
        }
        if (first instanceof AlterAction.AttachPartition attach && relation != null) {
            PartitionUpgrade.run(Relations.find(attach.table(), session), session);
        }
        if (statement.only()
                && Relations.find(statement.name(), session) instanceof TableDescriptor table) {
            statement.actions().forEach(action -> OnlyClause.check(action, table, session));
        }
    }

    /// Runs an action of ALTER TABLE if it is specific to shared storage; false otherwise.
    public boolean alter(QualifiedName name, AlterAction action, DdlSession session) {
        Relation relation = Relations.find(name, session);
        switch (action) {
            case AlterAction.AttachPartition attach when sharesStorage(relation) ->
                    partitions.attach(attach, name, session);
            case AlterAction.DetachPartition detach when sharesStorage(relation) ->
                    partitions.detach(detach, name, session);
            case AlterAction.AddConstraint add
                    when add.constraint() instanceof Constraint.Key key
                            && relation instanceof TablePart part ->
                    new PartitionIndexes(indexes, session).addKey(key, part);
            case AlterAction.DropConstraint drop when relation instanceof TablePart part -> {
                return new PartitionIndexes(indexes, session).dropKey(drop.name().text(), part);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /// Gives a partition in shared storage another name or schema.
    public static void rename(Relation partition, String schema, String name, DdlSession session) {
        TablePart part = (TablePart) partition;
        SchemaTransaction changes = session.changes();
        changes.takeOver(List.of(part.table()));
        if (changes.known().isTaken(schema, name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        }
        TableDescriptor table = TableChanges.current(changes, part.table());
        changes.put(
                table.withPartitioning(
                        Objects.requireNonNull(table.partitioning())
                                .mapPartitions(each ->
                                        each.oid() == part.oid()
                                                ? each.withName(schema, name)
                                                : each)));
    }

    /// Drops a partition in shared storage with its rows. Does nothing for any other oid.
    public void drop(long oid, DdlSession session) {
        if (session.changes().known().relation(oid) instanceof TablePart part) {
            partitions.drop(part, session);
        }
    }

    /// Deletes the rows of a partition in shared storage; false for any other relation.
    public boolean truncate(@Nullable Relation relation, DdlSession session) {
        if (relation instanceof TablePart part) {
            partitions.truncate(part, session);
            return true;
        }
        return false;
    }

    private static boolean sharesStorage(@Nullable Relation relation) {
        return relation != null
                && relation.stored() instanceof TableDescriptor table
                && table.partitioning() != null;
    }

    /// Warns of the partitions in a restored schema whose tables are not restored.
    public static void warnIfLeftOut(
            String schema, Set<Long> restored, Schema past, DdlSession session) {
        for (TablePart part : past.parts()) {
            if (part.schema().equals(schema) && !restored.contains(part.table().oid())) {
                session.warn(
                        "01000",
                        "partition \"%s\" is stored in table \"%s\", and is not restored"
                                .formatted(part.name(), part.table().name()));
            }
        }
    }
}
