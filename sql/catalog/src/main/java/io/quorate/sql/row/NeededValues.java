package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Says for each slot of a row how much of a long value its consumer needs. A value that is not
/// [included][#includes] may stay a [LongValue]. Immutable.
public final class NeededValues {
    public static final NeededValues ALL = new NeededValues(true, new BitSet(), new BitSet());
    public static final NeededValues NONE = new Builder().build();

    /// How much of a long value is needed, from the least to the most.
    public enum Need {
        /// The value is passed on, or only its presence or size matters.
        REFERENCE,
        /// A range is needed. A value of one piece is loaded, and a longer one is left to the
        /// expression that knows the range.
        RANGE,
        WHOLE
    }

    private final boolean isAll;
    private final BitSet whole;
    private final BitSet ranges;

    private NeededValues(boolean isAll, BitSet whole, BitSet ranges) {
        this.isAll = isAll;
        this.whole = whole;
        this.ranges = ranges;
    }

    /// Collects needs. The greatest need of each slot counts.
    public static final class Builder {
        private final BitSet whole = new BitSet();
        private final BitSet ranges = new BitSet(0);

        public Builder add(int slot, Need need) {
            if (need != Need.REFERENCE) {
                (need == Need.WHOLE ? whole : ranges).set(slot);
            }
            return this;
        }

        /// Ends the use of this builder.
        public NeededValues build() {
            return new NeededValues(false, whole, ranges);
        }
    }

    public boolean isAll() {
        return isAll;
    }

    public boolean isNone() {
        return !isAll && whole.isEmpty() && ranges.isEmpty();
    }

    public Need of(int slot) {
        if (isAll || whole.get(slot)) {
            return Need.WHOLE;
        }
        return ranges.get(slot) ? Need.RANGE : Need.REFERENCE;
    }

    /// Returns whether a long value in a slot has to be loaded.
    public boolean includes(int slot, LongValue value) {
        return switch (of(slot)) {
            case REFERENCE -> value.isShorterThanKey();
            case RANGE -> value.isOnePiece() || value.isShorterThanKey();
            case WHOLE -> true;
        };
    }

    /// Returns whether a row has a long value that has to be loaded.
    public boolean areUnreadIn(@Nullable Object[] row) {
        if (!isAll) {
            return isUnreadIn(row, whole) || isUnreadIn(row, ranges);
        }
        for (Object value : row) {
            if (value instanceof LongValue) {
                return true;
            }
        }
        return false;
    }

    /// Looks only at some slots, since each look may miss the processor's cache.
    private boolean isUnreadIn(@Nullable Object[] row, BitSet slots) {
        for (int slot = slots.nextSetBit(0);
                slot >= 0 && slot < row.length;
                slot = slots.nextSetBit(slot + 1)) {
            if (row[slot] instanceof LongValue value && includes(slot, value)) {
                return true;
            }
        }
        return false;
    }

    /// Returns the greater need of each slot.
    public NeededValues plus(NeededValues other) {
        if (isAll || other.isNone()) {
            return this;
        }
        return other.isAll || isNone()
                ? other
                : new NeededValues(false, union(whole, other.whole), union(ranges, other.ranges));
    }

    /// Returns these needs, with the whole value in place of each range.
    public NeededValues wholly() {
        return ranges.isEmpty()
                ? this
                : new NeededValues(false, union(whole, ranges), new BitSet());
    }

    /// Returns the needs of a row that begins at this slot, as the right side of a join does.
    public NeededValues from(int slot) {
        return isAll
                ? this
                : new NeededValues(
                        false,
                        whole.get(slot, Math.max(slot, whole.length())),
                        ranges.get(slot, Math.max(slot, ranges.length())));
    }

    /// Returns these needs without those of a range of slots. Needing all values stays as it is.
    public NeededValues without(int fromSlot, int toSlot) {
        BitSet fewerWhole = (BitSet) whole.clone();
        BitSet fewerRanges = (BitSet) ranges.clone();
        fewerWhole.clear(fromSlot, toSlot);
        fewerRanges.clear(fromSlot, toSlot);
        return new NeededValues(isAll, fewerWhole, fewerRanges);
    }

    private static BitSet union(BitSet one, BitSet other) {
        BitSet both = (BitSet) one.clone();
        both.or(other);
        return both;
    }

    public void write(ByteWriter out) {
        out.putBoolean(isAll);
        out.putBytes(ByteSlice.wrap(whole.toByteArray()));
        out.putBytes(ByteSlice.wrap(ranges.toByteArray()));
    }

    public static NeededValues read(ByteReader in) {
        return new NeededValues(
                in.getBoolean(),
                BitSet.valueOf(in.getBytes().toByteArray()),
                BitSet.valueOf(in.getBytes().toByteArray()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NeededValues that
                && isAll == that.isAll
                && whole.equals(that.whole)
                && ranges.equals(that.ranges);
    }

    @Override
    public int hashCode() {
        return Objects.hash(isAll, whole, ranges);
    }
}
