package io.quorate.common.internal;

/// The layout of the oracle's timestamps: milliseconds since 1970, and then logical bits.
public final class TimestampLayout {
    public static final int LOGICAL_BITS = 18;

    /// How far [#ordinal] advances in a millisecond.
    public static final int ORDINALS_PER_MILLI = 128;

    private TimestampLayout() {}

    /// Returns a denser number for a timestamp, for identifiers with few bits.
    public static long ordinal(long timestamp) {
        return (timestamp >>> LOGICAL_BITS) * ORDINALS_PER_MILLI
                + (timestamp & ((1L << LOGICAL_BITS) - 1)) / 2;
    }
}
