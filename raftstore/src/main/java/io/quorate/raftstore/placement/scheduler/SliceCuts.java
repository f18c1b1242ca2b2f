package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.placement.report.Usage;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Splits the regions of co-location groups, only when a slice has to move: it cuts a slice that is too busy or too large at the
/// same values in all members, and separates a slice from the other keys in its regions.
final class SliceCuts {
    /// No slice is cut into parts of less than this use of a node, in percent.
    private static final double PART_USE_MIN = 5;

    /// A slice with fewer samples is not cut for its load.
    private static final int SAMPLES_MIN = 24;

    /// Load adds no slices to a group that has so many for each node.
    private static final int SLICES_PER_NODE_MAX = 16;

    /// The cuts of one slice in one round.
    private static final int CUTS_MAX = 32;

    /// A round begins no further cut after so many new regions.
    private static final int NEW_REGIONS_MAX = 1_024;

    private final Plan plan;
    private final Map<PlannedGroup, SortedSet<ByteSlice>> splits = new LinkedHashMap<>();
    private int newRegions;

    /// What other nodes could take from one that is short of capacity, in operations per second.
    ///
    /// @param partLoad that a slice should have
    /// @param loadMax of a slice that could move
    private record Relief(double partLoad, double loadMax) {}

    SliceCuts(Plan plan) {
        this.plan = plan;
    }

    /// @param maySpread whether leaders may be moved for capacity in this round
    void plan(boolean maySpread) {
        for (Slice slice : plan.slices.all) {
            if (newRegions < NEW_REGIONS_MAX
                    && slice.regions.stream().noneMatch(each -> each.isBusy || each.isHeld)) {
                plan(slice, maySpread);
            }
        }
        splits.forEach(plan::split);
    }

    private void plan(Slice slice, boolean maySpread) {
        PlannedGroup reference = slice.reference();
        StoreTally node = reference.leader;
        Relief relief = maySpread && reference.pinned == null ? relief(reference) : null;
        boolean isToSpread = relief != null && slice.loadOn(node) * node.usePerLoad >= PART_USE_MIN;
        NavigableSet<ByteSlice> values = cutsBySize(slice);
        if (values.isEmpty()
                && relief != null
                && isToSpread
                && slice.siblings < SLICES_PER_NODE_MAX * plan.usable.size()) {
            values = cutsByLoad(slice, relief);
        }
        for (PlannedGroup region : slice.regions) {
            if (isToSpread || !values.isEmpty() || isApart(slice, region)) {
                separate(slice, region);
                cut(slice, region, values);
            }
        }
    }

    /// Whether a region with other slices is elsewhere than this one. A group that was never cut matters only while it is in use,
    /// and only by its leaders, or a database with many groups would get a region for each.
    private static boolean isApart(Slice slice, PlannedGroup region) {
        PlannedGroup reference = slice.reference();
        if (region.isExclusive() || region.pinned != null) {
            return false;
        }
        boolean isLedApart = region.leader != reference.leader && reference.report.isSettled();
        return slice.siblings > 1
                ? isLedApart || !region.voters.containsAll(reference.voters)
                : isLedApart && !slice.samples.isEmpty();
    }

    /// Null if the region's leader is not to be relieved, or cannot be. A part is the node's share among all that could help, and
    /// at most half of the widest gap in use.
    private @Nullable Relief relief(PlannedGroup reference) {
        StoreTally source = reference.leader;
        Usage from = source.usage;
        if (from == null || !source.isShort() || source.load < plan.limits().busyLoad()) {
            return null;
        }
        int receivers = 0;
        double gapMax = 0;
        for (StoreTally target : plan.usable) {
            double gap = LeaderPlacement.gap(plan, source, target);
            if (gap > PART_USE_MIN && reference.mayBeLedBy(target)) {
                receivers++;
                gapMax = Math.max(gapMax, gap);
            }
        }
        double use = Math.max(PART_USE_MIN, Math.min(gapMax / 2, source.use / (receivers + 1)));
        return receivers == 0
                ? null
                : new Relief(use / source.usePerLoad, gapMax / source.usePerLoad);
    }

    /// Divides the sampled load into parts, unless none of them could move. A value with the load of a part is one by itself.
    private static NavigableSet<ByteSlice> cutsByLoad(Slice slice, Relief relief) {
        NavigableMap<ByteSlice, Double> loads = new TreeMap<>();
        slice.samples.forEach(sample -> loads.merge(sample.value(), sample.load(), Double::sum));
        if (slice.samples.size() < SAMPLES_MIN) {
            return new TreeSet<>();
        }
        NavigableSet<ByteSlice> values = divide(loads, relief.partLoad());
        // With ascending values, the load would at once be above the cut again.
        ByteSlice lowest = extreme(slice, 2 / 3.0, 1, Comparator.naturalOrder());
        ByteSlice highest = extreme(slice, 0, 1 / 3.0, Comparator.reverseOrder());
        values.removeIf(value ->
                lowest == null
                        || highest == null
                        || value.compareTo(lowest) <= 0
                        || value.compareTo(highest) > 0);
        Map<ByteSlice, Double> parts = new TreeMap<>();
        loads.forEach((value, load) ->
                parts.merge(
                        Objects.requireNonNullElse(values.floor(value), ByteSlice.EMPTY),
                        load,
                        Double::sum));
        return Collections.min(parts.values()) < relief.loadMax() ? values : new TreeSet<>();
    }

    /// The first value in an order, among the samples of a recency.
    private static @Nullable ByteSlice extreme(
            Slice slice, double recencyMin, double recencyMax, Comparator<ByteSlice> order) {
        return slice.samples.stream()
                .filter(each -> each.recency() >= recencyMin && each.recency() < recencyMax)
                .map(Slice.Sample::value)
                .min(order)
                .orElse(null);
    }

    /// Cuts at the values at which regions of the slice begin, since nothing else is known of where its bytes are.
    private NavigableSet<ByteSlice> cutsBySize(Slice slice) {
        long bytesMax = plan.slices.bytesMax();
        if (!plan.slices.hasSpareNodes(slice) || slice.bytes() <= bytesMax) {
            return new TreeSet<>();
        }
        ByteSlice first = slice.from == null ? ByteSlice.EMPTY : slice.from;
        NavigableMap<ByteSlice, Double> bytes = new TreeMap<>();
        for (PlannedGroup region : slice.regions) {
            if (region.isExclusive()) {
                Slice.Part part = region.parts.getFirst();
                ByteSlice value = slice.colocation.valueOf(part.member(), part.keys().start());
                bytes.merge(value == null ? first : value, (double) region.bytes, Double::sum);
            }
        }
        return divide(bytes, bytesMax / 2.0);
    }

    /// The values at which parts of about equal weight begin, apart from the first.
    private static NavigableSet<ByteSlice> divide(
            NavigableMap<ByteSlice, Double> weights, double partWeight) {
        NavigableSet<ByteSlice> cuts = new TreeSet<>();
        double total = weights.values().stream().mapToDouble(Double::doubleValue).sum();
        long parts = Math.min(Math.round(total / partWeight), CUTS_MAX);
        if (parts < 2) {
            return cuts;
        }
        double share = total / (double) parts;
        double before = 0;
        long lastPart = -1;
        boolean wasHeavy = false;
        for (Map.Entry<ByteSlice, Double> entry : weights.entrySet()) {
            double weight = entry.getValue();
            long part = (long) ((before + weight / 2) / share);
            boolean isHeavy = weight >= share;
            if (lastPart >= 0 && (part > lastPart || isHeavy || wasHeavy)) {
                cuts.add(entry.getKey());
            }
            before += weight;
            lastPart = part;
            wasHeavy = isHeavy;
        }
        return cuts;
    }

    /// Splits at the values, and between the members: the end of one and the start of the next go to different slices.
    private void cut(Slice slice, PlannedGroup region, NavigableSet<ByteSlice> values) {
        for (Slice.Part part : values.isEmpty() ? List.<Slice.Part>of() : region.parts) {
            if (part.slice() == slice) {
                if (part != region.parts.getFirst()) {
                    splitAt(region, part.keys().start());
                }
                for (ByteSlice value : values) {
                    ByteSlice key = slice.colocation.keyOf(part.member(), value);
                    if (contains(part.keys(), key)) {
                        splitAt(region, key);
                    }
                }
            }
        }
    }

    /// Splits a slice off the other slices of a region, and off keys outside any group that have load. Idle keys between two
    /// members stay with the first, so that gaps in the key space do not become regions.
    private void separate(Slice slice, PlannedGroup region) {
        List<Slice.Part> parts = region.parts;
        for (int i = 0; i <= parts.size(); i++) {
            Slice.Part left = i == 0 ? null : parts.get(i - 1);
            Slice.Part right = i == parts.size() ? null : parts.get(i);
            boolean endsOwn = left != null && left.slice() == slice;
            boolean beginsOwn = right != null && right.slice() == slice;
            if (!endsOwn && !beginsOwn) {
                continue;
            }
            ByteSlice gapStart = left == null ? region.keys().start() : left.keys().end();
            ByteSlice gapEnd = right == null ? region.keys().end() : right.keys().start();
            if (gapStart != null && hasLoad(region, new KeySpan(gapStart, gapEnd))) {
                splitAt(region, endsOwn ? gapStart : null);
                splitAt(region, beginsOwn ? gapEnd : null);
            } else if (left != null && right != null && endsOwn != beginsOwn) {
                splitAt(region, gapEnd);
            }
        }
    }

    private static boolean hasLoad(PlannedGroup region, KeySpan keys) {
        return region.sampledKeys.stream().anyMatch(key -> contains(keys, key));
    }

    private static boolean contains(KeySpan keys, ByteSlice key) {
        return keys.start().compareTo(key) <= 0 && keys.endsAfter(key);
    }

    private void splitAt(PlannedGroup region, @Nullable ByteSlice key) {
        if (key != null
                && contains(region.keys(), key)
                && !key.equals(region.keys().start())
                && splits.computeIfAbsent(region, _ -> new TreeSet<>()).add(key)) {
            newRegions++;
        }
    }
}
