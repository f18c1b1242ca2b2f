package io.quorate.sql.exclusion;

import static io.quorate.sql.type.datetime.DateTimes.MICROS_PER_MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.RangeBound;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class GuardKeysTest {
    private static final ByteSlice GROUP = ByteSlice.utf8("group");
    private static final int PAIRS = 1_500;

    @Test
    void overlappingRangesLockAKeyInConflictingModes() {
        check(RangeTypes.INT4RANGE, random -> number(random, 30));
        check(RangeTypes.INT8RANGE, random -> number(random, 62));
        check(RangeTypes.DATERANGE, random -> number(random, 20));
        check(
                RangeTypes.TSTZRANGE,
                random ->
                        switch (random.nextInt(20)) {
                            case 0 -> Long.MIN_VALUE;
                            case 1 -> Long.MAX_VALUE;
                            default -> number(random, 57);
                        });
        check(
                RangeTypes.NUMRANGE,
                random ->
                        switch (random.nextInt(20)) {
                            case 0 -> Numeric.NAN;
                            case 1 -> Numeric.POSITIVE_INFINITY;
                            case 2 -> Numeric.NEGATIVE_INFINITY;
                            default ->
                                    Numeric.of(
                                            BigDecimal.valueOf(
                                                    number(random, 62), random.nextInt(7)));
                        });
    }

    @Test
    void adjacentBookingsInQuartersOfAnHourShareNoExclusiveKey() {
        long quarter = 15 * MICROS_PER_MINUTE;
        for (long start = -50; start < 50; start++) {
            for (long length = 1; length < 24; length++) {
                long middle = (start + length) * quarter;
                Range first = halfOpen(start * quarter, middle);
                Range second = halfOpen(middle, middle + (24 - length) * quarter);
                assertThat(conflict(keys(first), keys(second))).as("%s", first).isFalse();
            }
        }
    }

    private static void check(SqlType type, Function<Random, Object> values) {
        Random random = new Random(type.oid());
        int overlapping = 0;
        for (int i = 0; i < PAIRS; i++) {
            // Three values for four bounds, so that ranges often touch.
            List<Object> bounds =
                    new ArrayList<>(
                            List.of(
                                    values.apply(random),
                                    values.apply(random),
                                    values.apply(random)));
            bounds.sort((left, right) -> Datums.compare(RangeTypes.elementOf(type), left, right));
            Range left = range(type, bounds, random);
            Range right = range(type, bounds, random);
            if (left.overlaps(right)) {
                overlapping++;
                GuardKeys keys = keys(left);
                assertThat(conflict(keys, keys(right))).as("%s and %s", left, right).isTrue();
                assertThat(keys.exclusive()).hasSizeLessThanOrEqualTo(24);
            }
        }
        assertThat(overlapping).isGreaterThan(PAIRS / 10);
    }

    /// Of any magnitude, and often round.
    private static long number(Random random, int bitsMax) {
        long value = random.nextLong() >> (63 - random.nextInt(bitsMax + 1));
        return random.nextBoolean() ? value : value / 1_000 * 1_000;
    }

    private static Range range(SqlType type, List<Object> bounds, Random random) {
        int low = random.nextInt(bounds.size());
        int high = random.nextInt(low, bounds.size());
        return Range.of(
                type,
                new RangeBound(
                        random.nextInt(10) == 0 ? null : bounds.get(low),
                        random.nextBoolean(),
                        true),
                new RangeBound(
                        random.nextInt(10) == 0 ? null : bounds.get(high),
                        random.nextBoolean(),
                        false));
    }

    private static Range halfOpen(long from, long to) {
        return Range.of(
                RangeTypes.TSRANGE,
                new RangeBound(from, true, true),
                new RangeBound(to, false, false));
    }

    private static GuardKeys keys(Range range) {
        GuardKeys keys = new GuardKeys();
        keys.add(GROUP, List.of(range));
        return keys;
    }

    private static boolean conflict(GuardKeys one, GuardKeys other) {
        return !Collections.disjoint(one.exclusive(), other.exclusive())
                || !Collections.disjoint(one.exclusive(), other.shared())
                || !Collections.disjoint(one.shared(), other.exclusive());
    }
}
