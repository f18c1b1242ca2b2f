package io.quorate.sql.exec.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowOrderTest {
    private static final List<String> TEXTS =
            List.of("", "a", "a\0", "aa", "b", "größer", "\uffff");

    @Test
    void keysSortAsTheirRows() {
        Random random = new Random(3);
        for (int choice = 0; choice < 16; choice++) {
            RowOrder order =
                    new RowOrder(
                            List.of(
                                    new SortKey(
                                            1, SqlType.TEXT, (choice & 1) > 0, (choice & 2) > 0),
                                    new SortKey(
                                            0, SqlType.INT4, (choice & 4) > 0, (choice & 8) > 0)));
            assertThat(order.hasKeys()).isTrue();
            List<@Nullable Object[]> rows = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                Long number = random.nextInt(4) == 0 ? null : (long) random.nextInt(5) - 2;
                int text = random.nextInt(TEXTS.size() + 1);
                rows.add(new Object[] {number, text == TEXTS.size() ? null : TEXTS.get(text)});
            }
            for (@Nullable Object[] left : rows) {
                for (@Nullable Object[] right : rows) {
                    assertThat(Integer.signum(key(order, left).compareTo(key(order, right))))
                            .as("%s and %s, choice %d", left, right, choice)
                            .isEqualTo(Integer.signum(order.compare(left, right)));
                }
            }
        }
    }

    private static ByteSlice key(RowOrder order, @Nullable Object[] row) {
        ByteWriter out = new ByteWriter();
        order.writeKey(row, out);
        return out.toSlice();
    }
}
