package io.quorate.sql.ddl.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Finds the key below which a given fraction of a range's bytes lies, by bisecting the key space with size estimates.
/// The result never decreases with the fraction, and runs from the range's start to its end, however bad the estimates.
final class KeyQuantiles {
    /// Keys that agree in so many bits beyond the range's bounds are not told apart.
    private static final int STEPS_MAX = 2_048;

    private final KeyRange range;
    private final ToLongFunction<KeyRange> estimator;
    private final Map<ByteSlice, Long> bytesBelow = new HashMap<>();

    /// @param range has an end
    KeyQuantiles(KeyRange range, ToLongFunction<KeyRange> estimator) {
        this.range = range;
        this.estimator = estimator;
    }

    /// @param tolerance a fraction too
    ByteSlice keyAt(double fraction, double tolerance) {
        ByteSlice low = range.start();
        ByteSlice high = Check.present(range.end(), "the range has an end");
        if (fraction <= 0 || fraction >= 1) {
            return fraction <= 0 ? low : high;
        }
        long total = bytesBelow(high);
        double target = fraction * total;
        long lowBytes = 0;
        long highBytes = total;
        for (int step = 0; step < STEPS_MAX && highBytes - lowBytes > tolerance * total; step++) {
            ByteSlice middle = middle(low, high);
            if (middle.compareTo(low) <= 0 || middle.compareTo(high) >= 0) {
                break;
            }
            long bytes = Math.clamp(bytesBelow(middle), lowBytes, highBytes);
            if (bytes <= target) {
                low = middle;
                lowBytes = bytes;
            } else {
                high = middle;
                highBytes = bytes;
            }
        }
        return target - lowBytes < highBytes - target ? low : high;
    }

    private long bytesBelow(ByteSlice key) {
        return bytesBelow.computeIfAbsent(
                key, _ -> estimator.applyAsLong(new KeyRange(range.start(), key)));
    }

    /// The mean of two keys, taken as fractions in base 256.
    private static ByteSlice middle(ByteSlice low, ByteSlice high) {
        int length = Math.max(low.length(), high.length()) + 1;
        BigInteger mean = number(low, length).add(number(high, length)).shiftRight(1);
        // The extra bit keeps leading zeros.
        byte[] bytes = mean.setBit(Byte.SIZE * length).toByteArray();
        return ByteSlice.wrap(
                Arrays.copyOfRange(bytes, 1, bytes[length] == 0 ? length : length + 1));
    }

    private static BigInteger number(ByteSlice key, int length) {
        return new BigInteger(1, Arrays.copyOf(key.toByteArray(), length));
    }
}
