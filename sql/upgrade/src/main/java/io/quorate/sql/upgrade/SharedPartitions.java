package io.quorate.sql.upgrade;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.catalog.reference.Reference;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Refuses the uses of shared partitions that no conversion can precede.
public final class SharedPartitions {
    private SharedPartitions() {}

    static boolean areIn(TableDescriptor table) {
        return table.partitioning() != null;
    }

    /// Throws 55000 if a database had shared partitions at the time of a past snapshot.
    ///
    /// @param now the present objects, so that only the tables that differ are examined
    public static void requireNoneIn(SchemaObjects past, SchemaObjects now) {
        for (Change<Long, TableDescriptor> change : past.tables().changesSince(now.tables())) {
            TableDescriptor table = change.after();
            if (table != null && areIn(table)) {
                throw refusal(
                                "cannot read the database as it was before the upgrade of table \"%s\""
                                        .formatted(table.name()))
                        .withHint(
                                "Choose a later time, or copy a table with FLASHBACK TABLE ... RENAME TO.");
            }
        }
    }

    /// Throws 55000 if a restore needs a shared partition, but not the table that stores it.
    ///
    /// @param schemas the names of the schemas that are restored whole
    public static void requireNoneLeftOut(
            Collection<CatalogObject> restored, List<String> schemas, Schema past) {
        List<TableDescriptor> others =
                past.tables().stream()
                        .filter(table ->
                                areIn(table)
                                        && restored.stream()
                                                .noneMatch(each -> each.oid() == table.oid()))
                        .toList();
        if (others.isEmpty()) {
            return;
        }
        Set<Long> used = new HashSet<>();
        for (CatalogObject object : restored) {
            Uses.of(object, past).forEach(use -> used.add(use.object()));
            for (Reference reference : object.references()) {
                if (reference.target() instanceof Reference.Id id) {
                    used.add(id.address().objectOid());
                }
            }
        }
        for (TableDescriptor table : others) {
            for (Partition partition : table.sharedPartitions()) {
                if (schemas.contains(partition.schema()) || used.contains(partition.oid())) {
                    throw refusal(
                                    "partition \"%s\" is stored in table \"%s\", which is not restored"
                                            .formatted(partition.name(), table.name()))
                            .withHint(
                                    "Also restore schema \"%s\", or the whole database."
                                            .formatted(table.schema()));
                }
            }
        }
    }

    static QuorateException refusal(String message) {
        return new QuorateException(ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, message);
    }
}
