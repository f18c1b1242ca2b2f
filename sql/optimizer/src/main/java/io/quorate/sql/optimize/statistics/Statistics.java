package io.quorate.sql.optimize.statistics;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.TableStatistics;

/// What the planner knows of the data.
@FunctionalInterface
public interface Statistics {
    /// About how many rows the table has.
    double rows(TableDescriptor table);

    /// For tables that were never analysed.
    double ROWS = 1000;

    /// What ANALYZE left.
    Statistics ANALYZED =
            table -> {
                TableStatistics known = table.statistics();
                return known == null ? ROWS : Math.max(1, known.rows());
            };
}
