package io.quorate.sql.ddl.legacy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the tables in shared storage that a DDL statement needs converted. Their partitions have no DDL of their own, so a
/// statement that treats one apart from its table runs [PartitionUpgrade] first.
public final class SharedPartitions {
    private SharedPartitions() {}

    /// Converts the table of the named relation, if that is a partition in shared storage.
    public static void beforeChangeOf(QualifiedName name, DdlSession session) {
        if (Relations.find(name, session) instanceof TablePart part) {
            PartitionUpgrade.run(part, session);
        }
    }

    /// Converts the tables of an ALTER TABLE or ALTER INDEX, unless it changes a table and all its partitions alike.
    public static void beforeAlter(TableStatement.AlterTable statement, DdlSession session) {
        Relation relation = Relations.find(statement.name(), session);
        if (relation instanceof TablePart
                || statement.only()
                || statement.actions().stream().anyMatch(SharedPartitions::needsOwnStorage)) {
            PartitionUpgrade.run(relation, session);
        }
        AlterAction first = statement.actions().getFirst();
        if (first instanceof AlterAction.AttachPartition attach && relation != null) {
            PartitionUpgrade.run(Relations.find(attach.table(), session), session);
        } else if (first instanceof AlterAction.AttachIndex) {
            PartitionUpgrade.run(tableOfIndex(statement.name(), session), session);
        }
    }

    private static boolean needsOwnStorage(AlterAction action) {
        return action instanceof AlterAction.AttachPartition
                || action instanceof AlterAction.DetachPartition
                || (action instanceof AlterAction.SetRowSecurity set && set.isOn());
    }

    /// Also finds the indexes that partitions in shared storage inherit, which are listed but not stored.
    private static @Nullable Relation tableOfIndex(QualifiedName name, DdlSession session) {
        Schema schema = session.changes().known();
        String written = ObjectNames.schemaOf(name);
        TableDescriptor stored =
                schema.findTableOfIndex(written, name.last(), session.searchPath());
        if (stored != null) {
            return stored;
        }
        for (String namespace : written == null ? session.searchPath() : List.of(written)) {
            for (ListedTable listed : ListedTable.of(schema, schema.tablesWithParts())) {
                TablePart part = listed.part();
                if (part != null
                        && part.schema().equals(namespace)
                        && listed.table().indexes().stream()
                                .anyMatch(index -> index.name().equals(name.last()))) {
                    session.principal()
                            .requireOwner(
                                    new Securable(
                                            RightsDescriptor.Kind.TABLE,
                                            part.oid(),
                                            "index",
                                            namespace,
                                            name.last()));
                    return part;
                }
            }
        }
        return null;
    }

    /// Converts the tables that lose a partition and remain. Returns whether there were any.
    public static boolean beforeDrop(Set<CommentTarget> dropped, DdlSession session) {
        boolean hasConverted = false;
        for (CommentTarget each : dropped) {
            if (each.subId() == 0
                    && session.changes().known().relation(each.objectOid())
                            instanceof TablePart part
                    && !dropped.contains(part.table().address())) {
                PartitionUpgrade.run(part, session);
                hasConverted = true;
            }
        }
        return hasConverted;
    }

    /// Throws 55000 if a restored schema has a partition whose table is not restored.
    public static void requireNoneLeftOut(String schema, Set<Long> restored, Schema past) {
        for (TablePart part : past.parts()) {
            if (part.schema().equals(schema) && !restored.contains(part.table().oid())) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "partition \"%s\" is stored in table \"%s\", which is not restored"
                                        .formatted(part.name(), part.table().name()))
                        .withHint(
                                "Also restore schema \""
                                        + part.table().schema()
                                        + "\", or the whole database.");
            }
        }
    }
}
