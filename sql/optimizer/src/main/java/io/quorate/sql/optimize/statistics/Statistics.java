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

    /// Returns the source of the columns' present highest values. By default none is known.
    default HighestValues highestValues() {
        return (_, _) -> null;
    }

    /// Returns these statistics for a node with a cache of the given size.
    default Statistics withCache(long bytes) {
        return new OfNode(this, bytes, highestValues());
    }

    /// Returns these statistics for a node that reads the highest values of columns.
    default Statistics with(HighestValues values) {
        return new OfNode(this, cacheBytes(), values);
    }

    /// The row counts of other statistics, with what one node knows.
    record OfNode(Statistics counts, long cacheBytes, HighestValues highestValues)
            implements Statistics {
        @Override
        public double rows(TableDescriptor table) {
            return counts.rows(table);
        }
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
