package io.quorate.region.closed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The keys of a store's quiet replicas, with neighbours joined, so that listing them does not visit each. For any thread.
final class QuietKeys {
    private final Map<RegionId, KeyRange> byRegion = new HashMap<>();

    /// Whether the keys up to the next entry are quiet. The values alternate.
    private final TreeMap<ByteSlice, Boolean> runs = new TreeMap<>(Map.of(ByteSlice.EMPTY, false));

    synchronized void add(RegionId region, KeyRange range) {
        if (!range.isEmpty()) {
            byRegion.put(region, range);
            set(range, true);
        }
    }

    synchronized void remove(RegionId region) {
        KeyRange range = byRegion.remove(region);
        if (range != null) {
            set(range, false);
        }
    }

    synchronized List<KeyRange> ranges() {
        List<KeyRange> ranges = new ArrayList<>();
        runs.forEach((start, isQuiet) -> {
            if (isQuiet) {
                ranges.add(new KeyRange(start, runs.higherKey(start)));
            }
        });
        return ranges;
    }

    private void set(KeyRange range, boolean isQuiet) {
        ByteSlice end = range.end();
        if (end == null) {
            runs.tailMap(range.start(), true).clear();
        } else {
            boolean after = Check.present(runs.floorEntry(end), "all keys are covered").getValue();
            runs.subMap(range.start(), true, end, true).clear();
            if (after != isQuiet) {
                runs.put(end, after);
            }
        }
        Map.Entry<ByteSlice, Boolean> before = runs.lowerEntry(range.start());
        if (before == null || before.getValue() != isQuiet) {
            runs.put(range.start(), isQuiet);
        }
    }
}
