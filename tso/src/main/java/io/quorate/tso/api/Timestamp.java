package io.quorate.tso.api;

import io.quorate.common.codec.Fixed;
import io.quorate.common.internal.TimestampLayout;
import org.jspecify.annotations.Nullable;

/// A moment in the one order of the cluster: 46 bits of milliseconds since 1970, then 18 logical
/// bits. The oracle hands out even values only; a commit timestamp that a region computes by itself is
/// odd, so the two never meet.
public record Timestamp(@Fixed long value) implements Comparable<Timestamp> {
    public static final int LOGICAL_BITS = TimestampLayout.LOGICAL_BITS;

    /// How far [#ordinal] advances in a millisecond.
    public static final int ORDINALS_PER_MILLI = TimestampLayout.ORDINALS_PER_MILLI;

    public static final Timestamp ZERO = new Timestamp(0);
    public static final Timestamp MAX = new Timestamp(Long.MAX_VALUE - 1);

    public static Timestamp of(long millis, long logical) {
        return new Timestamp((millis << LOGICAL_BITS) | logical);
    }

    /// Milliseconds since 1970 as the oracle counts them.
    public long millis() {
        return value >>> LOGICAL_BITS;
    }

    /// A denser number for a timestamp from the oracle, for identifiers with few bits. It grows strictly while the oracle
    /// hands out at most [#ORDINALS_PER_MILLI] timestamps a millisecond on average.
    public long ordinal() {
        return TimestampLayout.ordinal(value);
    }

    public boolean isAfter(Timestamp other) {
        return value > other.value;
    }

    public boolean isBefore(Timestamp other) {
        return value < other.value;
    }

    public static Timestamp max(Timestamp a, Timestamp b) {
        return a.value >= b.value ? a : b;
    }

    public static Timestamp min(Timestamp a, Timestamp b) {
        return a.value <= b.value ? a : b;
    }

    @Override
    public int compareTo(Timestamp other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return "@" + value;
    }

    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Timestamp that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
