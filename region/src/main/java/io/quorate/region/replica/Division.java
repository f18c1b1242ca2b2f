package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a region is cut.
final class Division {
    private Division() {}

    /// The parts in key order. The first keeps the id; all have the same, higher version, which
    /// grows by the number of new regions.
    static List<RegionDescriptor> of(
            RegionDescriptor whole, List<ByteSlice> at, List<RegionId> newRegions) {
        Check.that(isPossible(whole, at, newRegions), "a region is cut at keys inside, ascending");
        RegionEpoch epoch =
                new RegionEpoch(whole.epoch().version() + at.size(), whole.epoch().confVersion());
        List<RegionDescriptor> parts = new ArrayList<>();
        RegionId id = whole.id();
        ByteSlice start = whole.range().start();
        for (int i = 0; i <= at.size(); i++) {
            @Nullable ByteSlice end = i < at.size() ? at.get(i) : whole.range().end();
            parts.add(new RegionDescriptor(id, epoch, new KeyRange(start, end), whole.replicas()));
            if (end != null && i < at.size()) {
                id = newRegions.get(i);
                start = end;
            }
        }
        return parts;
    }

    static boolean isPossible(
            RegionDescriptor whole, List<ByteSlice> at, List<RegionId> newRegions) {
        if (at.isEmpty() || at.size() != newRegions.size()) {
            return false;
        }
        ByteSlice previous = whole.range().start();
        for (ByteSlice key : at) {
            if (key.compareTo(previous) <= 0 || !whole.range().contains(key)) {
                return false;
            }
            previous = key;
        }
        return newRegions.stream().distinct().count() == newRegions.size();
    }
}
