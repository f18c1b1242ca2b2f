package io.quorate.sql.exec.spill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowBlocksTest {
    private static final int ROWS = 30_000;

    private final Random random = new Random(7);

    @Test
    void rowsComeBackAsTheyWere() {
        RowBlocks held = new RowBlocks();
        for (int turn = 0; turn < 2; turn++) {
            List<@Nullable Object[]> rows = new ArrayList<>();
            for (int i = 0; i < ROWS; i++) {
                @Nullable Object[] row = {
                    random.nextLong(),
                    random.nextInt(3) == 0 ? null : (long) i,
                    "t" + i,
                    // A number or nothing for long, and then something else for a while.
                    i % 3 == 0 ? null : i / 5_000 == 4 ? i % 5 == 0 : (Object) (long) i,
                    null,
                    // What stands for NULL.
                    i < 25_000 ? (Object) (long) i : 0xB5AD_4ECE_DA1C_E2A9L
                };
                rows.add(row.clone());
                held.add(row);
            }
            assertThat(held.size()).isEqualTo(ROWS);
            @Nullable Object[] others = {"a", null};
            for (int i = 0; i < ROWS; i++) {
                assertThat(held.get(i)).isEqualTo(rows.get(i));
                assertThat(held.behind(others, i)).startsWith(others).endsWith(rows.get(i));
            }
            held.clear();
            assertThat(held.isEmpty()).isTrue();
        }
    }

    @Test
    void aNumberAmongManyTakesItsBytes() {
        RowBlocks held = new RowBlocks();
        @Nullable Object[] row = {4_711L, -1_000_000L, null};
        long ofFirst = held.bytesOf(row);
        for (int i = 0; i < ROWS; i++) {
            held.add(row);
        }
        assertThat(held.bytesOf(row)).isEqualTo(16).isLessThan(ofFirst / 2);
    }
}
