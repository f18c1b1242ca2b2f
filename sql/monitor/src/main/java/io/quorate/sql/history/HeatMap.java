package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Divides the keys that were sampled in a period into ranges, which are the same for all its steps.
final class HeatMap {
    private final NavigableMap<ByteSlice, Range> byFirstKey = new TreeMap<>();

    private record Range(
            long number, Place place, @Nullable String firstKey, @Nullable String lastKey) {}

    HeatMap(List<Step> steps, VisibleKeys visible) {
        Map<ByteSlice, Entry> keys = new HashMap<>();
        for (Step step : steps) {
            step.entries().forEach(sample -> keys.merge(sample.key(), sample, Entry::plus));
        }
        for (List<Entry> range : KeyRanges.divide(keys.values())) {
            byFirstKey.put(
                    range.getFirst().key(),
                    new Range(
                            byFirstKey.size() + 1L,
                            Place.of(range.getFirst()),
                            visible.textOf(range.getFirst()),
                            visible.textOf(range.getLast())));
        }
    }

    /// One of the period's steps, with an entry for each range in place of its samples.
    Step cellsOf(Step step) {
        SortedMap<ByteSlice, Entry> cells = new TreeMap<>();
        for (Entry sample : step.entries()) {
            cells.merge(byFirstKey.floorKey(sample.key()), sample, Entry::plus);
        }
        return new Step(
                step.series(), step.startMillis(), step.millis(), List.copyOf(cells.values()));
    }

    void fill(Entry cell, HistoryRow row) {
        Range range =
                Check.present(byFirstKey.floorEntry(cell.key()), "each key is in a range")
                        .getValue();
        row.add(range.number());
        range.place().addNamesTo(row);
        row.add(range.firstKey(), range.lastKey(), cell.weight());
    }
}
