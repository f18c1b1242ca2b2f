package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.internal.Transaction;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Finds the key below which a given fraction of a range's bytes lies, by bisecting the key space with size estimates.
/// The result never decreases with the fraction, and runs from the range's start to its end, however bad the estimates.
final class KeyQuantiles {
    private static final int STEPS_MAX = 256;

    /// After so many steps with an empty half, the search goes on from the first and last rows.
    private static final int EMPTY_STEPS_MAX = 3;

    private final KeyRange range;
    private final ToLongFunction<KeyRange> estimator;
    private final Transaction transaction;
    private final Map<KeyRange, Long> sizes = new HashMap<>();
    private final Map<KeyRange, List<ByteSlice>> outerKeys = new HashMap<>();

    /// @param range has an end
    KeyQuantiles(KeyRange range, ToLongFunction<KeyRange> estimator, Transaction transaction) {
        this.range = range;
        this.estimator = estimator;
        this.transaction = transaction;
    }

    /// Each step compares the two halves with each other, because the estimates of different ranges do not add up.
    ///
    /// @param tolerance a fraction too
    ByteSlice keyAt(double fraction, double tolerance) {
        ByteSlice low = range.start();
        ByteSlice high = Check.present(range.end(), "the range has an end");
        if (fraction <= 0 || fraction >= 1) {
            return fraction <= 0 ? low : high;
        }
        double from = 0;
        double to = 1;
        int emptySteps = 0;
        for (int step = 0; step < STEPS_MAX && to - from > tolerance; step++) {
            if (emptySteps >= EMPTY_STEPS_MAX) {
                List<ByteSlice> outer =
                        outerKeys.computeIfAbsent(new KeyRange(low, high), this::firstAndLast);
                if (outer.size() < 2) {
                    break;
                }
                low = outer.getFirst();
                high = outer.getLast().successor();
            }
            ByteSlice middle = middle(low, high);
            if (middle.compareTo(low) <= 0 || middle.compareTo(high) >= 0) {
                break;
            }
            long below = sizes.computeIfAbsent(new KeyRange(low, middle), estimator::applyAsLong);
            long above = sizes.computeIfAbsent(new KeyRange(middle, high), estimator::applyAsLong);
            emptySteps = below == 0 || above == 0 ? emptySteps + 1 : 0;
            double cut = from + (to - from) * (below + 1) / (below + above + 2);
            if (cut <= fraction) {
                low = middle;
                from = cut;
            } else {
                high = middle;
                to = cut;
            }
        }
        return fraction - from < to - fraction ? low : high;
    }

    /// Fewer than two keys if the part has fewer rows.
    private List<ByteSlice> firstAndLast(KeyRange part) {
        List<ByteSlice> keys = new ArrayList<>();
        for (boolean reverse : List.of(false, true)) {
            try (Transaction.RowCursor rows = transaction.statement().scan(part, reverse, 1)) {
                KeyValue row = rows.next();
                if (row != null && !keys.contains(row.key())) {
                    keys.add(ByteSlice.wrap(row.key().toByteArray()));
                }
            }
        }
        return keys;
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
