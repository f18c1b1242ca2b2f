package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import java.util.List;

/// The `reltuples` and `relpages` of a table or index, as of its last ANALYZE. Pages have the unit
/// of `pg_relation_size`, so that clients can scale the rows per page by the present size.
record RelationEstimate(float rows, long pages) {
    /// PostgreSQL, too, says -1 before it has counted.
    private static final RelationEstimate UNKNOWN = new RelationEstimate(-1, 0);

    private static final int PAGE_BYTES = 8_192;

    /// The stored bytes of a row besides its columns: the key's prefix, timestamps and writer.
    private static final int ROW_BYTES = 40;

    private static final int ENTRY_BYTES = 40;

    /// The factor by which the ordered encodings of a key lengthen its values.
    private static final double KEY_GROWTH = 1.25;

    /// The tag and length of a stored value, or the marker and padding of a key's part.
    private static final int COLUMN_BYTES = 2;

    /// The width of a value without statistics, such as an index expression or a hidden row id.
    private static final int UNKNOWN_WIDTH = 12;

    static RelationEstimate ofTable(TableDescriptor table, Schema schema) {
        if (table.isPartitioned()) {
            return ofPartitions(table, schema);
        }
        TableStatistics known = table.statistics();
        if (known == null) {
            return UNKNOWN;
        }
        List<Integer> columnIds =
                table.visibleColumns().stream().map(ColumnDescriptor::id).toList();
        double rowBytes =
                ROW_BYTES + width(known, columnIds) + (table.hasHiddenRowId() ? UNKNOWN_WIDTH : 0);
        return new RelationEstimate((float) known.rows(), pages(known.rows() * rowBytes));
    }

    /// Rows are stored in the primary key, so its index has only the one page of any empty index.
    static RelationEstimate ofIndex(IndexDescriptor index, TableDescriptor table) {
        TableStatistics known = table.statistics();
        if (known == null) {
            return UNKNOWN;
        }
        double rows = known.rows();
        if (index.isPartial()) {
            ColumnStatistics predicate = known.column(index.predicateId());
            if (predicate == null) {
                return UNKNOWN;
            }
            rows = Math.rint(rows * predicate.commonShare());
        }
        double keyBytes =
                width(known, index.columnIds())
                        + (table.hasHiddenRowId()
                                ? UNKNOWN_WIDTH
                                : width(known, table.primary().columnIds()));
        double entryBytes = ENTRY_BYTES + KEY_GROWTH * keyBytes + width(known, index.includedIds());
        return new RelationEstimate(
                (float) rows, index.primary() ? 1 : Math.max(1, pages(rows * entryBytes)));
    }

    /// Sums the partitions that have statistics. As in PostgreSQL, the sum has -1 pages.
    private static RelationEstimate ofPartitions(TableDescriptor table, Schema schema) {
        double rows = -1;
        for (TableDescriptor partition : Hierarchy.withPartitions(table, schema)) {
            TableStatistics known = partition.statistics();
            if (known != null) {
                rows = Math.max(0, rows) + known.rows();
            }
        }
        return rows < 0 ? UNKNOWN : new RelationEstimate((float) rows, -1);
    }

    private static double width(TableStatistics known, List<Integer> columnIds) {
        double bytes = 0;
        for (int id : columnIds) {
            ColumnStatistics column = known.column(id);
            bytes +=
                    column == null
                            ? COLUMN_BYTES + UNKNOWN_WIDTH
                            : (1 - column.nullShare()) * (COLUMN_BYTES + column.width());
        }
        return bytes;
    }

    private static long pages(double bytes) {
        return (long) Math.min(Math.ceil(bytes / PAGE_BYTES), Integer.MAX_VALUE);
    }
}
