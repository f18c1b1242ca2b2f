package io.quorate.sql.catalog;

import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import java.util.ArrayList;
import java.util.List;

/// A partition as a relation: the rows of a table that fit its bound, under a name of their own.
///
/// @param table that holds the rows
/// @param parent the oid of the table or partition that it is a part of
/// @param condition that holds for its rows, as text over the table's columns
public record TablePart(TableDescriptor table, Partition partition, long parent, String condition)
        implements Relation {
    /// Every partition of a table, those of partitions behind the one they are part of.
    public static List<TablePart> of(TableDescriptor table) {
        List<TablePart> all = new ArrayList<>();
        Partitioning partitioning = table.partitioning();
        if (partitioning != null) {
            add(table, partitioning, table.oid(), "", all);
        }
        return all;
    }

    private static void add(
            TableDescriptor table,
            Partitioning partitioning,
            long parent,
            String before,
            List<TablePart> all) {
        for (Partition partition : partitioning.partitions()) {
            String condition = before + partitioning.conditionOf(partition.bound());
            all.add(new TablePart(table, partition, parent, condition));
            Partitioning parts = partition.parts();
            if (parts != null) {
                add(table, parts, partition.oid(), condition + " AND ", all);
            }
        }
    }

    @Override
    public Relation stored() {
        return table;
    }

    @Override
    public boolean hasPartitionKey() {
        return partition.parts() != null;
    }

    @Override
    public long oid() {
        return partition.oid();
    }

    @Override
    public String schema() {
        return partition.schema();
    }

    @Override
    public String name() {
        return partition.name();
    }

    @Override
    public String kind() {
        return "table";
    }

    @Override
    public List<ColumnDescriptor> columns() {
        if (partition.columnIds().isEmpty()) {
            return table.visibleColumns();
        }
        List<ColumnDescriptor> own = new ArrayList<>();
        for (int id : partition.columnIds()) {
            int position = table.positionOf(id);
            if (position >= 0) {
                own.add(table.columns().get(position));
            }
        }
        for (ColumnDescriptor column : table.visibleColumns()) {
            if (!partition.columnIds().contains(column.id())) {
                own.add(column);
            }
        }
        return own;
    }
}
