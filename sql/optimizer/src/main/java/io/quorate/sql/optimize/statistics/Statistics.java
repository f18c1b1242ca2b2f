package io.quorate.sql.optimize.statistics;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.TableStatistics;

/// What the planner knows of the data.
@FunctionalInterface
public interface Statistics {
    /// About how many rows the table has.
    double rows(TableDescriptor table);

    /// Returns how many bytes of rows a node can cache. By default every table fits.
    default long cacheBytes() {
        return Long.MAX_VALUE;
    }

    /// Returns these statistics for a node with a cache of the given size.
    default Statistics withCache(long bytes) {
        Statistics known = this;
        return new Statistics() {
            @Override
            public double rows(TableDescriptor table) {
                return known.rows(table);
            }

            @Override
            public long cacheBytes() {
                return bytes;
            }
        };
    }

    /// For a table that was never analyzed, or was empty then. A queue is often empty, and can
    /// fill long before its next ANALYZE.
    double ROWS = 1000;

    /// What ANALYZE left.
    Statistics ANALYZED =
            table -> {
                TableStatistics known = table.statistics();
                return known == null || known.rows() == 0 ? ROWS : Math.max(1, known.rows());
            };
}
