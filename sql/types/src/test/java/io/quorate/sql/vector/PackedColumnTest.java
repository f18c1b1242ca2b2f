package io.quorate.sql.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.util.Random;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PackedColumnTest {
    private static final int ROWS = 1_024;

    private final Random random = new Random(7);

    private static void isUnpacked(SqlType type, IntFunction<@Nullable Object> values) {
        Column column = new Column(type, ROWS);
        for (int row = 0; row < ROWS; row++) {
            column.set(row, values.apply(row));
        }
        PackedColumn packed = PackedColumn.of(column, ROWS);
        for (int from : new int[] {0, 1, 400, ROWS - 1}) {
            int count = Math.min(ROWS - from, 500);
            Column unpacked = new Column(type, 503);
            packed.unpack(from, count, unpacked, 3);
            for (int row = 0; row < count; row++) {
                assertThat(String.valueOf(unpacked.get(3 + row)))
                        .isEqualTo(String.valueOf(column.get(from + row)));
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
