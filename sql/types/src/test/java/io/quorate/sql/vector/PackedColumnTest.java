package io.quorate.sql.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PackedColumnTest {
    private static final int ROWS = 1_024;

    private final Random random = new Random(7);

    /// Returns the packed bytes for each row.
    private static double isUnpacked(SqlType type, IntFunction<@Nullable Object> values) {
        Column column = new Column(type, ROWS);
        for (int row = 0; row < ROWS; row++) {
            column.set(row, values.apply(row));
        }
        PackedColumn packed = PackedColumn.of(column, ROWS);
        for (int from : new int[] {0, 1, 400, ROWS - 1}) {
            int count = Math.min(ROWS - from, 500);
            Column unpacked = new Column(type, 503);
            packed.unpack(from, count, unpacked, 3);
            if (!column.isNumber()) {
                assertThat(encoded(unpacked, 3, count)).isEqualTo(encoded(column, from, count));
            }
            for (int row = 0; row < count; row++) {
                assertThat(String.valueOf(unpacked.get(3 + row)))
                        .isEqualTo(String.valueOf(column.get(from + row)));
            }
        }
        return (double) packed.bytes() / ROWS;
    }

    private static ByteSlice encoded(Column column, int from, int count) {
        return ColumnCodec.encodeObjects(
                column, IntStream.range(from, from + count).toArray(), count);
    }

    private static Numeric decimal(long unscaled, int scale) {
        return Numeric.of(BigDecimal.valueOf(unscaled, scale));
    }

    @Test
    void aNumberTakesTheBitsOfItsRange() {
        for (int bits = 1; bits < Long.SIZE; bits++) {
            int unused = Long.SIZE - bits;
            double bytes =
                    isUnpacked(
                            SqlType.INT8,
                            row -> row % 50 == 1 ? null : (Object) (random.nextLong() >> unused));
            assertThat(bytes).isLessThan((bits > 56 ? 64 : bits) / 8.0 + 0.25);
        }
    }

    @Test
    void decimalsOfOneScaleTakeTheBitsOfTheirRange() {
        assertThat(
                        isUnpacked(
                                SqlType.NUMERIC,
                                row ->
                                        row % 9 == 0
                                                ? null
                                                : decimal(random.nextInt(-30_000, 30_000), 2)))
                .isLessThan(2.25);
        assertThat(isUnpacked(SqlType.NUMERIC, row -> decimal(row % 5 == 0 ? row : 0, 2)))
                .isLessThan(1.5);
        for (int bits = 1; bits <= Long.SIZE; bits++) {
            int unused = Long.SIZE - bits;
            for (int scale : new int[] {0, 127, 128}) {
                isUnpacked(SqlType.NUMERIC, _ -> decimal(random.nextLong() >> unused, scale));
            }
        }
    }

    @Test
    void oneOtherDecimalKeepsItsValue() {
        for (Numeric other : List.of(Numeric.NAN, Numeric.NEGATIVE_INFINITY, decimal(7, 3))) {
            isUnpacked(SqlType.NUMERIC, row -> row == 420 ? other : decimal(row, 2));
        }
    }

    @Test
    void aBatchTakesDecimalsInAnyFormOverAnyOther() {
        List<IntFunction<@Nullable Object>> forms =
                List.of(
                        row -> decimal(row, 2),
                        row -> decimal(row, row % 3),
                        row -> decimal(row % 2, 1),
                        row -> row % 2 == 0 ? null : decimal(-row, 4));
        Column batch = new Column(SqlType.NUMERIC, ROWS);
        String[] expected = new String[ROWS];
        Arrays.fill(expected, "null");
        for (int step = 0; step < 100; step++) {
            IntFunction<@Nullable Object> form = forms.get(random.nextInt(forms.size()));
            Column column = new Column(SqlType.NUMERIC, ROWS);
            IntStream.range(0, ROWS).forEach(row -> column.set(row, form.apply(row)));
            int at = random.nextInt(ROWS);
            int count = random.nextInt(ROWS - at);
            PackedColumn.of(column, ROWS).unpack(0, count, batch, at);
            IntStream.range(0, count)
                    .forEach(row -> expected[at + row] = String.valueOf(form.apply(row)));
            for (int row = step % 7; row < ROWS; row += 7) {
                assertThat(String.valueOf(batch.get(row))).isEqualTo(expected[row]);
            }
        }
    }

    @Test
    void numbersOfAnyRange() {
        for (long range : new long[] {1, 2, 0xff, 0x100, 0x101, 1L << 32, (1L << 32) + 1}) {
            long first = random.nextLong() >> 2;
            isUnpacked(SqlType.INT8, row -> first + (row == 3 ? range : random.nextLong(range)));
        }
        isUnpacked(SqlType.INT8, row -> row == 3 ? Long.MIN_VALUE : Long.MAX_VALUE);
        isUnpacked(SqlType.INT8, row -> random.nextLong());
    }

    @Test
    void nulls() {
        isUnpacked(SqlType.INT8, row -> row % 3 == 0 ? null : (Object) 5L);
        isUnpacked(SqlType.INT8, row -> null);
        isUnpacked(SqlType.BOOL, row -> row % 3 == 0 ? null : (Object) (row % 2 == 0));
        isUnpacked(SqlType.TEXT, row -> row % 3 == 0 ? null : "");
        isUnpacked(SqlType.TEXT, row -> row % 3 == 0 ? null : "row " + row);
    }

    @Test
    void fewAndManyDifferentObjects() {
        for (int different : new int[] {1, 2, 253, 254, 255, 256, 257, ROWS}) {
            isUnpacked(SqlType.TEXT, row -> "text " + row % different);
        }
    }

    @Test
    void equalNumbersWithOtherDigitsStayApart() {
        isUnpacked(
                SqlType.NUMERIC, row -> Numeric.of(new BigDecimal(row % 2 == 0 ? "1.0" : "1.00")));
    }
}
