package io.quorate.sql.type.value;

import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A set of values as the fewest ranges that hold them: in order, none empty, and with a gap after each.
///
/// @param type the multirange type
public record Multirange(SqlType type, List<Range> ranges)
        implements TypedValue, Comparable<Multirange> {
    public Multirange {
        ranges = List.copyOf(ranges);
    }

    /// Of any ranges in any order.
    public static Multirange of(SqlType type, List<Range> ranges) {
        List<Range> sorted = new ArrayList<>(ranges);
        sorted.removeIf(Range::isEmpty);
        Collections.sort(sorted);
        List<Range> joined = new ArrayList<>();
        for (Range range : sorted) {
            Range last = joined.isEmpty() ? null : joined.getLast();
            if (last != null && (last.overlaps(range) || last.isAdjacentTo(range))) {
                joined.set(joined.size() - 1, last.merged(range));
            } else {
                joined.add(range);
            }
        }
        return new Multirange(type, joined);
    }

    /// From the first value to the last.
    public Range span() {
        return ranges.isEmpty()
                ? Range.empty(RangeTypes.elementOf(type))
                : new Range(
                        RangeTypes.elementOf(type),
                        false,
                        ranges.getFirst().lower(),
                        ranges.getLast().upper());
    }

    /// Range by range; the one that ends first is before the other.
    @Override
    public int compareTo(Multirange other) {
        int common = Math.min(ranges.size(), other.ranges.size());
        for (int i = 0; i < common; i++) {
            int order = ranges.get(i).compareTo(other.ranges.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(ranges.size(), other.ranges.size());
    }

    int hash() {
        int hash = 1;
        for (Range range : ranges) {
            hash = 31 * hash + range.hash();
        }
        return hash;
    }

    public boolean holds(Object value) {
        return ranges.stream().anyMatch(each -> each.holds(value));
    }

    public boolean contains(Range range) {
        return range.isEmpty() || ranges.stream().anyMatch(each -> each.contains(range));
    }

    public boolean contains(Multirange other) {
        return other.ranges.stream().allMatch(this::contains);
    }

    public boolean overlaps(Range range) {
        return ranges.stream().anyMatch(each -> each.overlaps(range));
    }

    public boolean overlaps(Multirange other) {
        return other.ranges.stream().anyMatch(this::overlaps);
    }

    public Multirange union(Multirange other) {
        List<Range> all = new ArrayList<>(ranges);
        all.addAll(other.ranges);
        return of(type, all);
    }

    public Multirange intersection(Multirange other) {
        List<Range> common = new ArrayList<>();
        for (Range range : ranges) {
            for (Range each : other.ranges) {
                common.add(range.intersection(each));
            }
        }
        return of(type, common);
    }

    public Multirange minus(Multirange other) {
        List<Range> left = new ArrayList<>();
        for (Range range : ranges) {
            Range rest = range;
            for (Range each : other.ranges) {
                if (rest.overlaps(each)) {
                    left.add(rest.before(each));
                    rest = rest.after(each);
                }
            }
            left.add(rest);
        }
        return of(type, left);
    }
}
