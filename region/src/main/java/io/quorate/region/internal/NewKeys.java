package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Encodes which mutations of a prewrite put a *new key*: one that has no value, provided that the
/// whole transaction commits. The commit of such a key does not look for a version to replace.
///
/// Each mutation has a bit, from the lowest bit of the first byte on. Missing bits are zero.
public final class NewKeys {
    private NewKeys() {}

    /// Returns null if no position is set.
    public static @Nullable ByteSlice encode(BitSet positions) {
        return positions.isEmpty() ? null : ByteSlice.wrap(positions.toByteArray());
    }

    public static BitSet decode(@Nullable ByteSlice bits) {
        return bits == null ? new BitSet(0) : BitSet.valueOf(bits.asReadOnlyArray());
    }
}
