package io.quorate.sql.history;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.catalog.statistics.UsageTally.Count;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns usage counts into an entry for each table and index, keyed by its oid. The sums are a weight, sequential scans, their
/// estimated rows, index scans, inserts, updates and deletes.
final class TableSeries {
    private static final int SUMS = 7;
    private static final Codec<Long> OID = Codecs.of(Long.class);

    private TableSeries() {}

    static void record(Count count, Catalog catalog, Tally tally) {
        UsageCounter counter = count.counter();
        TableDescriptor table = catalog.table(counter.object());
        List<Long> sums = table == null ? null : sumsOf(counter.kind(), count.value(), table);
        if (table == null || sums == null) {
            return;
        }
        tally.add(Place.describe(entryOf(table.oid(), sums), catalog, table, null, ""));
        IndexDescriptor index = counter.index() == 0 ? null : table.index(counter.index());
        if (index != null) {
            tally.add(Place.describe(entryOf(index.oid(), sums), catalog, table, index, ""));
        }
    }

    /// Null for a counter that is not recorded.
    private static @Nullable List<Long> sumsOf(
            UsageCounter.Kind kind, long count, TableDescriptor table) {
        return switch (kind) {
            case SEQUENTIAL_SCANS -> {
                TableStatistics statistics = table.statistics();
                long rows = statistics == null ? 0 : count * Math.round(statistics.rows());
                yield List.of(count + rows, count, rows);
            }
            case INDEX_SCANS -> List.of(count, 0L, 0L, count);
            case INSERTS -> List.of(count, 0L, 0L, 0L, count);
            case UPDATES -> List.of(count, 0L, 0L, 0L, 0L, count);
            case DELETES -> List.of(count, 0L, 0L, 0L, 0L, 0L, count);
            case HOT_UPDATES, COMMITS, ROLLBACKS, DEADLOCKS, ANALYSES, AUTOMATIC_ANALYSES, ANALYSIS_MICROS, AUTOMATIC_ANALYSIS_MICROS, LAST_ANALYSIS, LAST_AUTOMATIC_ANALYSIS -> null;
        };
    }

    private static Entry entryOf(long oid, List<Long> sums) {
        return Entry.of(Codecs.encode(OID, oid), 0).withSums(sums);
    }

    static long oidOf(Entry entry) {
        return Codecs.decode(OID, entry.key());
    }

    static void fill(Entry entry, HistoryRow row) {
        Place.of(entry).addNamesTo(row);
        for (int i = 1; i < SUMS; i++) {
            row.add(entry.sum(i));
        }
    }
}
