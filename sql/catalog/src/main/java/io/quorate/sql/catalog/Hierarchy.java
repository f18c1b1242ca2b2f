package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Walks the parents and children of tables.
public final class Hierarchy {
    private Hierarchy() {}

    public static List<TableDescriptor> parents(TableDescriptor table, Schema schema) {
        return table.inheritance().parents().stream()
                .map(oid -> Check.present(schema.table(oid), "a parent outlives its children"))
                .toList();
    }

    /// The table that it is a partition of; null if it is none.
    public static @Nullable TableDescriptor partitionedParent(
            TableDescriptor table, Schema schema) {
        return table.inheritance().isPartition() ? parents(table, schema).getFirst() : null;
    }

    /// The table, then what it is a partition of, up to the root.
    public static List<TableDescriptor> lineage(TableDescriptor table, Schema schema) {
        List<TableDescriptor> all = new ArrayList<>();
        for (TableDescriptor next = table; next != null; next = partitionedParent(next, schema)) {
            all.add(next);
        }
        return all;
    }

    /// All tables above it, level by level, each once.
    public static List<TableDescriptor> ancestors(TableDescriptor table, Schema schema) {
        List<TableDescriptor> all = new ArrayList<>(List.of(table));
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < all.size(); i++) {
            for (TableDescriptor parent : parents(all.get(i), schema)) {
                if (seen.add(parent.oid())) {
                    all.add(parent);
                }
            }
        }
        return all.subList(1, all.size());
    }

    /// The table and all below it, level by level, each once.
    public static List<TableDescriptor> tree(TableDescriptor table, Schema schema) {
        List<TableDescriptor> all = new ArrayList<>(List.of(table));
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < all.size(); i++) {
            Cancellation.step();
            for (TableDescriptor child : schema.childrenOf(all.get(i))) {
                if (seen.add(child.oid())) {
                    all.add(child);
                }
            }
        }
        return all;
    }

    /// The table with its partitions at all levels, but without the children of INHERITS.
    public static List<TableDescriptor> withPartitions(TableDescriptor table, Schema schema) {
        return table.isPartitioned() ? tree(table, schema) : List.of(table);
    }

    /// Whether a table has gained children and is otherwise the same to its writers.
    public static boolean hasOnlyGainedChildren(long oid, Schema before, Schema after) {
        TableDescriptor old = before.table(oid);
        TableDescriptor now = after.table(oid);
        return old != null
                && now != null
                && after.childrenOf(now).size() > before.childrenOf(old).size()
                && after.referencesTo(now).size() == before.referencesTo(old).size()
                && now.compatibleWith(old)
                        .withBlockedIn(0)
                        .equals(old.compatibleWith(old).withBlockedIn(0));
    }

    /// The key of a partitioned table with the bounds of its partitions, one level deep.
    public static Partitioning boundsBelow(TableDescriptor table, Schema schema) {
        Inheritance.Key key = Check.present(table.inheritance().key(), "the table is partitioned");
        return new Partitioning(
                key.strategy(),
                key.keys(),
                schema.childrenOf(table).stream()
                        .map(each ->
                                new Partitioning.Partition(
                                        each.oid(),
                                        each.schema(),
                                        each.name(),
                                        Check.present(
                                                each.inheritance().bound(),
                                                "a partition has a bound"),
                                        List.of(),
                                        null))
                        .toList());
    }

    /// The partition's copy of an index of its parent; null if it has none yet.
    public static @Nullable IndexDescriptor copyOf(long index, TableDescriptor partition) {
        for (Inheritance.Link link : partition.inheritance().links()) {
            if (link.origin() == index) {
                return partition.index(link.oid());
            }
        }
        return null;
    }

    /// Whether the index covers all rows: that of a partitioned table does once every partition has a valid copy.
    public static boolean isComplete(IndexDescriptor index, TableDescriptor table, Schema schema) {
        if (!index.isValid() || !table.isPartitioned()) {
            return index.isValid();
        }
        for (TableDescriptor partition : schema.childrenOf(table)) {
            IndexDescriptor copy = copyOf(index.oid(), partition);
            if (copy == null || !isComplete(copy, partition, schema)) {
                return false;
            }
        }
        return true;
    }

    /// How many of the table's parents have a column of that name.
    public static int parentsWithColumn(String name, TableDescriptor table, Schema schema) {
        return (int)
                parents(table, schema).stream()
                        .filter(parent -> parent.column(name) != null)
                        .count();
    }

    /// How many of the table's parents hand down a check of that name.
    public static int parentsWithCheck(String name, TableDescriptor table, Schema schema) {
        return (int)
                parents(table, schema).stream()
                        .filter(parent ->
                                inheritableChecks(parent).stream()
                                        .anyMatch(check -> check.name().equals(name)))
                        .count();
    }

    /// The named NOT NULL constraints that the table's parents hand down for a column.
    public static List<NotNullDescriptor> notNullsAbove(
            String column, TableDescriptor table, Schema schema) {
        return parents(table, schema).stream()
                .map(parent -> parent.notNullOn(column))
                .filter(Objects::nonNull)
                .filter(each -> !each.noInherit())
                .toList();
    }

    public static List<CheckDescriptor> inheritableChecks(TableDescriptor table) {
        return table.checks().stream()
                .filter(check -> !table.inheritance().noInherit().contains(check.oid()))
                .toList();
    }

    /// The foreign keys that refer to the table, without the copies that partitions have of them.
    public static List<Schema.Reference> ownReferencesTo(TableDescriptor table, Schema schema) {
        return schema.referencesTo(table).stream()
                .filter(each -> each.table().inheritance().originOf(each.key().oid()) == 0)
                .toList();
    }

    /// The same for the tables that it is a partition of.
    public static List<Schema.Reference> referencesAbove(TableDescriptor table, Schema schema) {
        return lineage(table, schema).stream()
                .skip(1)
                .flatMap(above -> ownReferencesTo(above, schema).stream())
                .toList();
    }

    /// The column of a child that corresponds to a column of its parent.
    public static ColumnDescriptor columnIn(TableDescriptor child, TableDescriptor parent, int id) {
        return Check.present(
                child.column(parent.columns().get(parent.positionOf(id)).name()),
                "a child has its parent's columns");
    }
}
