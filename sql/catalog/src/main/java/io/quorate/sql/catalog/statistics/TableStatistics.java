package io.quorate.sql.catalog.statistics;

import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// What ANALYZE found out about a table.
///
/// @param rows how many there were
/// @param madeMillis when, in milliseconds since 1970
/// @param terms of the columns of its inverted indexes
public record TableStatistics(
        double rows, long madeMillis, List<ColumnStatistics> columns, List<TermStatistics> terms) {
    public TableStatistics {
        columns = List.copyOf(columns);
        terms = List.copyOf(terms);
    }

    public TableStatistics(double rows, long madeMillis, List<ColumnStatistics> columns) {
        this(rows, madeMillis, columns, List.of());
    }

    /// Without histograms, common values and terms.
    public TableStatistics withoutValues() {
        return new TableStatistics(
                rows,
                madeMillis,
                columns.stream()
                        .map(each ->
                                new ColumnStatistics(
                                        each.columnId(),
                                        each.nullShare(),
                                        each.distinct(),
                                        each.width(),
                                        List.of(),
                                        List.of()))
                        .toList());
    }

    /// Keeps the statistics of the columns whose ids pass the test.
    public TableStatistics restrictedTo(IntPredicate isKept) {
        return new TableStatistics(
                rows,
                madeMillis,
                columns.stream().filter(each -> isKept.test(each.columnId())).toList(),
                terms.stream().filter(each -> isKept.test(each.columnId())).toList());
    }

    public @Nullable ColumnStatistics column(int columnId) {
        for (ColumnStatistics column : columns) {
            if (column.columnId() == columnId) {
                return column;
            }
        }
        return null;
    }
}
