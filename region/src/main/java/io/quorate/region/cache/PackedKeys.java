package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorted keys without their common prefix. Immutable.
final class PackedKeys {
    private final int count;
    private final ByteSlice prefix;
    private final byte[] suffixes;

    /// Where each suffix starts, and where the last one ends; null if all have the same length.
    private final int @Nullable [] offsets;

    /// @param keys ascending
    PackedKeys(List<ByteSlice> keys) {
        count = keys.size();
        byte[] first = count == 0 ? new byte[0] : keys.getFirst().toByteArray();
        int common =
                count < 2 ? first.length : Arrays.mismatch(first, keys.getLast().asReadOnlyArray());
        prefix = ByteSlice.wrap(first, 0, common);
        int[] starts = new int[count + 1];
        boolean isUniform = true;
        for (int i = 0; i < count; i++) {
            int length = keys.get(i).length();
            starts[i + 1] = starts[i] + length - common;
            isUniform &= length == first.length;
        }
        suffixes = new byte[starts[count]];
        for (int i = 0; i < count; i++) {
            keys.get(i).slice(common).copyTo(suffixes, starts[i]);
        }
        offsets = isUniform ? null : starts;
    }

    int count() {
        return count;
    }

    long bytes() {
        return (long) prefix.length()
                + suffixes.length
                + (offsets == null ? 0 : (long) Integer.BYTES * offsets.length);
    }

    ByteSlice get(int position) {
        return prefix.concat(
                ByteSlice.wrap(suffixes).slice(0, start(position + 1)).slice(start(position)));
    }

    /// How many of the keys are smaller than this one.
    int countBefore(ByteSlice key) {
        if (!key.startsWith(prefix)) {
            return key.compareTo(prefix) < 0 ? 0 : count;
        }
        byte[] wanted = key.asReadOnlyArray();
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order =
                    Arrays.compareUnsigned(
                            suffixes,
                            start(middle),
                            start(middle + 1),
                            wanted,
                            prefix.length(),
                            wanted.length);

            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private int start(int position) {
        return offsets == null ? suffixes.length / count * position : offsets[position];
    }
}
