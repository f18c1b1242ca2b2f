package io.quorate.sql.type.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.json.Json;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.testing.DefaultTier;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What rows are charged for, beside what the heap really holds.
@DefaultTier
class HeapSizeTest {
    private static final int ROWS = 100_000;
    private static final int MEASUREMENTS = 5;
    private static final double RATIO_MIN = 0.9;
    private static final double RATIO_MAX = 1.25;

    @Test
    void numbersAndTextAreChargedAsTheyAre() {
        judge("numbers", i -> new Object[] {i + 1000L, i * 1000L, i / 3.0, null});
        judge("short text", i -> new Object[] {i + 1000L, "name " + i, "Ort " + i});
        judge("long text", i -> new Object[] {i + 1000L, "x".repeat(300) + i});
        judge("text beyond Latin", i -> new Object[] {"Κόσμε " + i, "мир ".repeat(10) + i});
        judge("long text beyond Latin", i -> new Object[] {"мир ".repeat(20 + i % 60) + i});
        judge("numeric", i -> new Object[] {Numeric.of(new BigDecimal(i + ".25"))});
        judge(
                "long numeric",
                i -> new Object[] {Numeric.of(new BigDecimal("12345678901234567890123456." + i))});
    }

    @Test
    void otherTypesAreChargedAsTheyAre() {
        judge("uuid, interval", i -> new Object[] {new UUID(i, i), new Interval(1, 2, i)});
        judge("ranges", i -> new Object[] {aRange(i)});
        judge(
                "sets of ranges",
                i ->
                        new Object[] {
                            new Multirange(
                                    RangeTypes.multirangeOf(RangeTypes.INT4RANGE),
                                    List.of(aRange(i), aRange(i + 1000)))
                        });
        judge("bytes", i -> new Object[] {ByteSlice.wrap(new byte[50 + i % 50])});
        judge(
                "arrays",
                i -> new Object[] {SqlArray.of(SqlType.INT8, List.of(i + 1000L, i + 1001L))});
        judge(
                "json",
                i ->
                        new Object[] {
                            Json.of(List.of(new Json.Text("a" + i), new Json.Text("b" + i)))
                        });
    }

    private static Range aRange(int from) {
        return Range.of(
                RangeTypes.INT4RANGE,
                new RangeBound(from + 1000L, true, true),
                new RangeBound(from + 1010L, false, false));
    }

    /// Other threads of this process hold and drop things meanwhile: the middle one of several counts.
    private static void judge(String what, IntFunction<@Nullable Object[]> maker) {
        double[] ratios = new double[MEASUREMENTS];
        int within = 0;
        for (int i = 0; i < MEASUREMENTS && within <= MEASUREMENTS / 2; i++) {
            ratios[i] = chargedToUsed(maker);
            within += ratios[i] >= RATIO_MIN && ratios[i] <= RATIO_MAX ? 1 : 0;
        }
        // Once most are within the bounds, so is the median, whatever the others would be.
        Arrays.sort(ratios);
        assertThat(ratios[MEASUREMENTS / 2]).as(what).isBetween(RATIO_MIN, RATIO_MAX);
    }

    private static double chargedToUsed(IntFunction<@Nullable Object[]> maker) {
        long before = usedBytes();
        @Nullable Object[][] rows = new Object[ROWS][];
        long charged = HeapSize.ofArray(ROWS);
        for (int i = 0; i < ROWS; i++) {
            rows[i] = maker.apply(i);
            charged += HeapSize.of(rows[i]);
        }
        long with = usedBytes();
        assertThat(rows[ROWS - 1]).isNotNull();
        rows = new Object[0][];
        // What the others came to hold since is half of it there when the rows are, more or less.
        long others = (usedBytes() - before) / 2;
        assertThat(rows).isEmpty();
        return (double) charged / (with - before - others);
    }

    /// As the collection left it. The current usage includes each thread's whole allocation buffer, which grows with the heap.
    private static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
