package io.quorate.sql.exclusion;

import static io.quorate.sql.type.datetime.DateTimes.MICROS_PER_DAY;
import static io.quorate.sql.type.datetime.DateTimes.MICROS_PER_HOUR;
import static io.quorate.sql.type.datetime.DateTimes.MICROS_PER_MINUTE;
import static io.quorate.sql.type.datetime.DateTimes.MICROS_PER_SECOND;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.RangeBound;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The keys that the writer of some rows locks: multiple-granularity locking over the values of a range type.
///
/// Each level divides the values into cells of one width. Level 0 is the whole group. A range takes exclusive locks on
/// the cells of one level that it touches, and shared locks on those of all coarser levels. Two ranges with a common value
/// therefore both lock its cell at the coarser of their levels, one of them exclusively. The widths are round numbers
/// and times, so that adjacent ranges with round bounds share no exclusive cell.
///
/// All nodes must compute the same cells: changing the widths or the keys needs a cluster version.
final class GuardKeys {
    /// A range goes down the levels until its cells fit it exactly, or would be more than this.
    private static final int CELLS_MAX = 24;

    /// A multirange with more ranges is locked from its first value to its last.
    private static final int RANGES_MAX = 8;

    /// Sorts before the marker of every column value, so that guard keys lie outside the group's entries.
    private static final int MARKER = 0x00;

    private static final List<Long> TIME_WIDTHS =
            List.of(
                    512 * MICROS_PER_DAY,
                    64 * MICROS_PER_DAY,
                    8 * MICROS_PER_DAY,
                    MICROS_PER_DAY,
                    6 * MICROS_PER_HOUR,
                    MICROS_PER_HOUR,
                    15 * MICROS_PER_MINUTE,
                    5 * MICROS_PER_MINUTE,
                    MICROS_PER_MINUTE,
                    10 * MICROS_PER_SECOND,
                    MICROS_PER_SECOND,
                    MICROS_PER_SECOND / 10,
                    MICROS_PER_SECOND / 100,
                    MICROS_PER_SECOND / 1_000);

    private static final List<Long> DATE_WIDTHS = List.of(512L, 64L, 8L, 1L);
    private static final List<Long> INT4_WIDTHS = powersOfTenFrom(100_000_000L);
    private static final List<Long> INT8_WIDTHS = powersOfTenFrom(1_000_000_000_000L);

    /// A `numeric` is counted in thousandths.
    private static final int NUMERIC_DIGITS = 3;

    private final SortedSet<ByteSlice> shared = new TreeSet<>();
    private final SortedSet<ByteSlice> exclusive = new TreeSet<>();

    private static List<Long> powersOfTenFrom(long largest) {
        return Stream.iterate(largest, width -> width > 0, width -> width / 10).toList();
    }

    /// Excludes every other writer of the group.
    void addGroup(ByteSlice group) {
        exclusive.add(key(group, 0, 0));
    }

    /// @param ranges disjoint, in order, and not empty
    void add(ByteSlice group, List<Range> ranges) {
        if (ranges.size() > RANGES_MAX) {
            add(group, ranges.getFirst().merged(ranges.getLast()));
        } else {
            ranges.forEach(range -> add(group, range));
        }
    }

    /// In key order. They are locked before the exclusive ones, which for one range is key order too.
    List<ByteSlice> shared() {
        return shared.stream().filter(key -> !exclusive.contains(key)).toList();
    }

    List<ByteSlice> exclusive() {
        return List.copyOf(exclusive);
    }

    private void add(ByteSlice group, Range range) {
        List<Long> widths = widths(range);
        if (widths.isEmpty()) {
            addGroup(group);
            return;
        }
        long low = ordinal(range.lower());
        long high = ordinal(range.upper());
        List<ByteSlice> cells = List.of(key(group, 0, 0));
        int level = 0;
        for (long width : widths) {
            long first = Math.floorDiv(low, width);
            long more = Math.floorDiv(high, width) - first;
            if (Long.compareUnsigned(more, CELLS_MAX) >= 0) {
                break;
            }
            shared.addAll(cells);
            level++;
            ByteSlice[] finer = new ByteSlice[(int) more + 1];
            for (int i = 0; i < finer.length; i++) {
                finer[i] = key(group, level, first + i);
            }
            cells = List.of(finer);
            if (Math.floorMod(low, width) == 0 && Math.floorMod(high, width) == width - 1) {
                break;
            }
        }
        exclusive.addAll(cells);
    }

    /// Empty for subtypes that have no cells, such as text.
    private static List<Long> widths(Range range) {
        return switch (RangeTypes.elementOf(range.type()).kind()) {
            case TIME, TIMESTAMP, TIMESTAMPTZ -> TIME_WIDTHS;
            case DATE -> DATE_WIDTHS;
            case INT2, INT4 -> INT4_WIDTHS;
            case INT8, NUMERIC -> INT8_WIDTHS;
            default -> List.of();
        };
    }

    /// The unit that holds the range's first or last values. Unit `n` holds the values from `n` up to `n + 1`.
    private static long ordinal(RangeBound bound) {
        boolean endsBelow = !bound.lower() && !bound.inclusive();
        return switch (bound.value()) {
            case null -> bound.lower() ? Long.MIN_VALUE : Long.MAX_VALUE;
            case Long value -> endsBelow && value > Long.MIN_VALUE ? value - 1 : value;
            case Numeric value -> ordinal(value, endsBelow);
            default -> throw Check.unreachable("a bound is a whole number or a numeric");
        };
    }

    private static long ordinal(Numeric value, boolean endsBelow) {
        if (!value.isFinite()) {
            return value.compareTo(Numeric.ZERO) < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        BigDecimal units = value.toBigDecimal().movePointRight(NUMERIC_DIGITS);
        BigDecimal whole =
                endsBelow
                        ? units.setScale(0, RoundingMode.CEILING).subtract(BigDecimal.ONE)
                        : units.setScale(0, RoundingMode.FLOOR);
        return whole.max(BigDecimal.valueOf(Long.MIN_VALUE))
                .min(BigDecimal.valueOf(Long.MAX_VALUE))
                .longValueExact();
    }

    private static ByteSlice key(ByteSlice group, int level, long cell) {
        ByteWriter out = new ByteWriter(group.length() + 2 + Long.BYTES);
        out.putRaw(group);
        out.putByte(MARKER);
        out.putByte(level);
        if (level > 0) {
            out.putLong(cell ^ Long.MIN_VALUE);
        }
        return out.intoSlice();
    }
}
