package io.quorate.sql.catalog.statistics;

import org.jspecify.annotations.Nullable;

/// Names one counter of the `pg_stat` views.
///
/// @param object the oid of a table or a database
/// @param index the oid of the table's index for [Kind#INDEX_SCANS]; otherwise 0
public record UsageCounter(long object, long index, Kind kind) {
    /// The ordinals are stored and sent between nodes.
    public enum Kind {
        SEQUENTIAL_SCANS,
        INDEX_SCANS,
        INSERTS,
        UPDATES,
        /// Updates that changed no index entry.
        HOT_UPDATES,
        DELETES,
        COMMITS,
        ROLLBACKS,
        DEADLOCKS,
        /// This kind and the following are counted from cluster version 6 on.
        ANALYSES,
        AUTOMATIC_ANALYSES,
        ANALYSIS_MICROS,
        AUTOMATIC_ANALYSIS_MICROS,
        /// When the last ANALYZE ended, in milliseconds since 1970.
        LAST_ANALYSIS,
        LAST_AUTOMATIC_ANALYSIS;

        /// Whether the values are points in time, of which the latest counts. All others are summed.
        public boolean isTime() {
            return this == LAST_ANALYSIS || this == LAST_AUTOMATIC_ANALYSIS;
        }

        public boolean isOfDatabase() {
            return this == COMMITS || this == ROLLBACKS || this == DEADLOCKS;
        }

        public UsageCounter of(long object) {
            return new UsageCounter(object, 0, this);
        }
    }

    public static UsageCounter ofIndex(long table, long index) {
        return new UsageCounter(table, index, Kind.INDEX_SCANS);
    }

    /// The same in every process, so that simulations repeat.
    @Override
    public int hashCode() {
        return 31 * Long.hashCode(index == 0 ? object : index) + kind.ordinal();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof UsageCounter that
                && object == that.object
                && index == that.index
                && kind == that.kind;
    }
}
