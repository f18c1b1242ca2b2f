package io.quorate.sql.catalog.statistics;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's usage counters, either of the tables of one database or of all databases themselves.
///
/// @param resetMillis by database, the time of its last reset since 1970
public record UsageTotals(UsageTally counts, Map<Long, Long> resetMillis) {
    public @Nullable Long get(UsageCounter counter) {
        return sum(List.of(counter));
    }

    /// Null if there are none.
    public @Nullable Long sum(List<UsageCounter> counters) {
        return counters.isEmpty() ? null : (Long) counters.stream().mapToLong(counts::get).sum();
    }
}
