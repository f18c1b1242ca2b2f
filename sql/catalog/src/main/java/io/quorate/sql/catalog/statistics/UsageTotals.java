package io.quorate.sql.catalog.statistics;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's usage counters, either of the tables of one database or of all databases themselves.
///
/// @param resetMillis by database, the time of its last reset since 1970
/// @param unanalyzedRows by table, the rows that have changed since its last ANALYZE. Null in
///     totals that have nothing about ANALYZE
public record UsageTotals(
        UsageTally counts, Map<Long, Long> resetMillis, @Nullable Map<Long, Long> unanalyzedRows) {
    /// For counts of scans and changed rows alone.
    public UsageTotals(UsageTally counts) {
        this(counts, Map.of(), null);
    }

    /// Returns a counter about ANALYZE, or null if these totals lack them.
    public @Nullable Long ofAnalyses(UsageCounter counter) {
        return unanalyzedRows == null ? null : get(counter);
    }

    public @Nullable Long get(UsageCounter counter) {
        return sum(List.of(counter));
    }

    /// Null if there are none.
    public @Nullable Long sum(List<UsageCounter> counters) {
        return counters.isEmpty() ? null : (Long) counters.stream().mapToLong(counts::get).sum();
    }
}
