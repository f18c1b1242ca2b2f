package io.quorate.sql.exec.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinEntriesTest {
    private static final int ROWS = 5_000;

    private final Random random = new Random(3);

    private RowRings rings = new RowRings();

    @Test
    void eachNumberLeadsToItsRowsAsTheyCame() {
        for (int range : new int[] {1, 10, 1_000, 100_000}) {
            NumberedEntries table = new NumberedEntries();
            Map<Long, List<Integer>> expected = new HashMap<>();
            rings = new RowRings();
            for (int row = 0; row < ROWS; row++) {
                // Next to each other, and far apart.
                long number = (random.nextInt(range) - range / 2) * (1L << 32 * (row % 2));
                int before = table.add(number, row);
                if (before >= 0) {
                    rings.add(before, row);
                }
                expected.computeIfAbsent(number, _ -> new ArrayList<>()).add(row);
            }
            for (long number = -range; number <= range; number++) {
                assertThat(rows(table.last(number)))
                        .isEqualTo(expected.getOrDefault(number, List.of()));
            }
            List<Long> numbers = new ArrayList<>();
            table.forEach(numbers::add);
            assertThat(numbers).hasSize(table.count()).hasSameElementsAs(expected.keySet());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -50, 1, Long.MAX_VALUE - 98})
    void numbersThatLieCloseTogetherAreFoundAndNoOthers(long least) {
        NumberedEntries table = new NumberedEntries();
        for (int row = 0; row < 50; row++) {
            table.add(least + 2L * row, row);
        }
        for (int distance = -300; distance < 300; distance++) {
            boolean isThere = distance >= 0 && distance < 100 && distance % 2 == 0;
            assertThat(table.last(least + distance)).isEqualTo(isThere ? distance / 2 : -1);
        }
        assertThat(table.last(least + Long.MIN_VALUE)).isEqualTo(-1);
        assertThat(table.last(least + (1L << 32))).isEqualTo(-1);
        List<Long> numbers = new ArrayList<>();
        table.forEach(numbers::add);
        assertThat(numbers).hasSize(50).contains(least, least + 98);
    }

    @Test
    void theTwoExtremeNumbersAreNotCloseTogether() {
        NumberedEntries table = new NumberedEntries();
        assertThat(table.last(0)).isEqualTo(-1);
        table.add(Long.MIN_VALUE, 0);
        table.add(Long.MAX_VALUE, 1);
        assertThat(table.last(Long.MIN_VALUE)).isZero();
        assertThat(table.last(Long.MAX_VALUE)).isOne();
        assertThat(table.last(0)).isEqualTo(-1);
    }

    @Test
    void eachKeyLeadsToItsRowsAsTheyCame() {
        KeyedEntries table = new KeyedEntries(new SqlType[] {SqlType.TEXT, SqlType.INT8});
        Map<List<Object>, List<Integer>> expected = new HashMap<>();
        for (int row = 0; row < ROWS; row++) {
            List<Object> key = List.of("t" + random.nextInt(40), (long) random.nextInt(50));
            int before = table.add(key.toArray(), row);
            if (before >= 0) {
                rings.add(before, row);
            }
            expected.computeIfAbsent(key, _ -> new ArrayList<>()).add(row);
        }
        expected.forEach(
                (key, rows) -> assertThat(rows(table.last(key.toArray()))).isEqualTo(rows));
        @Nullable Object[] unknown = {"t1", 50L};
        assertThat(table.last(unknown)).isEqualTo(-1);
        List<Long> numbers = new ArrayList<>();
        table.numbers(1).forEach(numbers::add);
        assertThat(numbers).hasSize(expected.size()).contains(0L, 49L);
    }

    private List<Integer> rows(int last) {
        List<Integer> rows = new ArrayList<>();
        if (last >= 0) {
            int row = last;
            do {
                row = rings.after(row);
                rows.add(row);
            } while (row != last);
        }
        return rows;
    }
}
