package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.placement.ColocationGroup.Member;
import io.quorate.sql.type.SessionFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The slices of co-location groups, as the borders of their regions define them. As for placement, a slice begins at each
/// value at which at least half of the members are cut.
public final class RegionSlices {
    /// By the first key of the member.
    private final NavigableMap<ByteSlice, SlicedMember> members = new TreeMap<>();

    /// A group with its slices. Compared by identity.
    public static final class SlicedGroup {
        final ColocationGroup group;

        /// The values at which the slices after the first begin, ascending.
        public final List<ByteSlice> cuts;

        private SlicedGroup(ColocationGroup group, List<ByteSlice> cuts) {
            this.group = group;
            this.cuts = cuts;
        }
    }

    private record SlicedMember(SlicedGroup sliced, int number, KeyRange range) {}

    /// Keys of one member, which reach from one of its group's slices to the same or a later one.
    public record Part(SlicedGroup sliced, int firstSlice, int lastSlice) {}

    /// @param group null unless the keys are in exactly one
    /// @param slice a range of values, such as `[10,20)` or `[20,)`; null unless the keys are in exactly one
    public record Label(@Nullable String group, @Nullable String slice) {}

    /// @param borders the first keys of the regions, at least of those that hold members
    public RegionSlices(Collection<ColocationGroup> groups, NavigableSet<ByteSlice> borders) {
        for (ColocationGroup group : groups) {
            SlicedGroup sliced = new SlicedGroup(group, cutsOf(group, borders));
            for (int i = 0; i < group.members().size(); i++) {
                KeyRange range = group.members().get(i).range();
                members.put(range.start(), new SlicedMember(sliced, i, range));
            }
        }
    }

    /// Asks the regions of all members.
    public static RegionSlices read(Collection<ColocationGroup> groups, RegionClient client) {
        NavigableSet<ByteSlice> borders = new TreeSet<>();
        for (ColocationGroup group : groups) {
            for (Member member : group.members()) {
                client.describe(member.range())
                        .forEach(status -> borders.add(status.region().range().start()));
            }
        }
        return new RegionSlices(groups, borders);
    }

    private static List<ByteSlice> cutsOf(ColocationGroup group, NavigableSet<ByteSlice> borders) {
        Colocation keys = group.keys();
        Map<ByteSlice, Integer> counts = new TreeMap<>();
        for (int i = 0; i < keys.members().size(); i++) {
            KeySpan span = keys.members().get(i);
            for (ByteSlice border : borders.tailSet(span.start(), false)) {
                if (!span.endsAfter(border)) {
                    break;
                }
                ByteSlice value = keys.valueOf(i, border);
                if (value != null && keys.keyOf(i, value).equals(border)) {
                    counts.merge(value, 1, Integer::sum);
                }
            }
        }
        counts.values().removeIf(count -> 2 * count < keys.members().size());
        return List.copyOf(counts.keySet());
    }

    /// One for each member that has any of these keys, in key order.
    public List<Part> partsOf(KeyRange keys) {
        List<Part> parts = new ArrayList<>();
        ByteSlice from = Objects.requireNonNullElse(members.floorKey(keys.start()), keys.start());
        ByteSlice to = keys.end();
        for (SlicedMember member :
                (to == null ? members.tailMap(from) : members.subMap(from, to)).values()) {
            KeyRange own = member.range().intersect(keys);
            if (!own.isEmpty()) {
                ByteSlice end = Check.present(own.end(), "a member has an end");
                parts.add(
                        new Part(
                                member.sliced(),
                                cutsBelow(own.start().successor(), member),
                                cutsBelow(end, member)));
            }
        }
        return parts;
    }

    private static int cutsBelow(ByteSlice key, SlicedMember member) {
        List<ByteSlice> cuts = member.sliced().cuts;
        Colocation keys = member.sliced().group.keys();
        int low = 0;
        int high = cuts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys.keyOf(member.number(), cuts.get(middle)).compareTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// How listings describe some keys of a region. Keys outside all groups do not count.
    public Label labelOf(List<KeyRange> keys, SessionFormat format) {
        List<Part> parts = keys.stream().flatMap(range -> partsOf(range).stream()).toList();
        return parts.stream().map(part -> part.sliced()).distinct().count() == 1
                ? new Label(parts.getFirst().sliced().group.name(), sliceText(parts, format))
                : new Label(null, null);
    }

    private static @Nullable String sliceText(List<Part> parts, SessionFormat format) {
        SlicedGroup sliced = parts.getFirst().sliced();
        int slice = parts.getFirst().firstSlice();
        if (parts.stream()
                .anyMatch(part -> part.firstSlice() != slice || part.lastSlice() != slice)) {
            return null;
        }
        List<ByteSlice> cuts = sliced.cuts;
        return (slice == 0 ? "(" : "[" + sliced.group.textOf(cuts.get(slice - 1), format))
                + ","
                + (slice == cuts.size() ? "" : sliced.group.textOf(cuts.get(slice), format))
                + ")";
    }
}
