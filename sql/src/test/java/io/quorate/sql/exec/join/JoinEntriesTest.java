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
