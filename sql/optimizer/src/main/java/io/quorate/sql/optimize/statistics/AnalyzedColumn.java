package io.quorate.sql.optimize.statistics;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// A column of a table that was analysed.
///
/// @param source the same for all columns of one row of the table
public record AnalyzedColumn(
        Object source,
        TableDescriptor table,
        TableStatistics ofTable,
        int columnId,
        ColumnStatistics statistics,
        HighestValues highestValues) {

    public static @Nullable AnalyzedColumn of(
            Object source, TableDescriptor table, int position, HighestValues highestValues) {
        TableStatistics known = table.statistics();
        if (known == null
                || known.rows() == 0
                || position < 0
                || position >= table.columns().size()) {
            return null;
        }
        ColumnDescriptor column = table.columns().get(position);
        ColumnStatistics statistics = known.column(column.id());
        return statistics == null
                ? null
                : new AnalyzedColumn(source, table, known, column.id(), statistics, highestValues);
    }

    ColumnSelectivity shares() {
        ColumnDescriptor column = table.columns().get(table.positionOf(columnId));
        return new ColumnSelectivity(statistics, column.type(), this::highest);
    }

    private @Nullable Object highest() {
        return ofTable.rows() < Statistics.ROWS ? null : highestValues.of(table, columnId);
    }

    /// Whether no two rows have the same values in these columns.
    static boolean areUnique(TableDescriptor table, Collection<Integer> columnIds) {
        for (IndexDescriptor index : table.validIndexes()) {
            if (index.unique()
                    && !index.isPartial()
                    && !index.columnIds().isEmpty()
                    && columnIds.containsAll(index.columnIds())) {
                return true;
            }
        }
        return false;
    }
}
