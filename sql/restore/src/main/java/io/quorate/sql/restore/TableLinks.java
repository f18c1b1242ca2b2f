package io.quorate.sql.restore;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.ddl.region.PlacementOptions;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.placement.InheritedRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Removes the links between restored tables and those that are not restored.
///
/// @param restored the old oids of the restored tables
record TableLinks(Schema past, Set<Long> restored, DdlSession session) {
    /// A copy beside a live original must neither follow the application's writes, nor block or repeat them. So it loses
    /// its foreign keys to live tables, and its triggers are disabled.
    TableDescriptor isolated(TableDescriptor table) {
        List<ForeignKeyDescriptor> keys = new ArrayList<>();
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            if (restored.contains(key.referencedTable())) {
                keys.add(key);
            } else if (table.inheritance().originOf(key.oid()) == 0) {
                session.notice(
                        "00000",
                        "the copy of table \"%s\" has no foreign key \"%s\""
                                .formatted(table.name(), key.name()));
            }
        }
        List<TriggerDescriptor> triggers = new ArrayList<>();
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.state() != TriggerDescriptor.State.DISABLED && !trigger.isClone()) {
                session.notice(
                        "00000",
                        "trigger \"%s\" is disabled in the copy of table \"%s\""
                                .formatted(trigger.name(), table.name()));
            }
            triggers.add(trigger.withState(TriggerDescriptor.State.DISABLED));
        }
        return table.withForeignKeys(keys).change().triggers(triggers).build();
    }

    /// Cuts the ties to parents that are not restored, as DETACH PARTITION and NO INHERIT do.
    TableDescriptor detached(TableDescriptor table) {
        Inheritance old = table.inheritance();
        List<TableDescriptor> parents = new ArrayList<>();
        for (TableDescriptor parent : Hierarchy.parents(table, past)) {
            if (restored.contains(parent.oid())) {
                parents.add(parent);
            } else {
                session.notice(
                        "00000",
                        "table \"%s\" is restored without its parent \"%s\""
                                .formatted(table.name(), parent.name()));
            }
        }
        Inheritance rest =
                old.withParents(
                        parents.stream().map(TableDescriptor::oid).toList(),
                        parents.isEmpty() ? null : old.bound());
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (parents.stream().allMatch(parent -> parent.column(column.name()) == null)) {
                rest = rest.withColumn(column.id(), false);
            }
        }
        for (Inheritance.Link link : old.links()) {
            if (parents.stream().noneMatch(parent -> handsDown(parent, link, table))) {
                rest = rest.withLink(link.oid(), 0);
            }
        }
        return table.change()
                .inheritance(rest)
                .placement(
                        parents.isEmpty()
                                ? PlacementOptions.detached(table, past)
                                : table.placement())
                .triggers(table.triggers().stream().filter(this::isOfMember).toList())
                .build();
    }

    /// Gives a [detached][#detached] table the `replica_zones` that it inherited, unless the database
    /// that it returns to keeps it in those zones anyway.
    TableDescriptor keptInZones(TableDescriptor table, Schema target) {
        if (table.inheritance().isPartition() || table.placement().replicaZones() != null) {
            return table;
        }
        String zones =
                InheritedRules.zonesToKeep(
                        InheritedRules.ofDatabase(past), InheritedRules.ofDatabase(target));
        return table.change().placement(table.placement().withReplicaZones(zones)).build();
    }

    private static boolean handsDown(
            TableDescriptor parent, Inheritance.Link link, TableDescriptor child) {
        IndexDescriptor index = parent.index(link.origin());
        return (index != null && index.isValid())
                || parent.foreignKeys().stream().anyMatch(key -> key.oid() == link.origin())
                || child.checks().stream()
                        .anyMatch(check ->
                                check.oid() == link.oid() && parent.hasConstraint(check.name()));
    }

    /// False for the clone of a trigger whose table is not restored.
    private boolean isOfMember(TriggerDescriptor trigger) {
        if (!trigger.isClone()) {
            return true;
        }
        TableDescriptor parent = past.tableWithPart(trigger.origin());
        return parent != null
                && restored.contains(parent.oid())
                && parent.triggers().stream()
                        .anyMatch(each -> each.oid() == trigger.origin() && isOfMember(each));
    }
}
