package io.quorate.sql.exec.coprocessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.vector.Column;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A refilled cache entry keeps the columns of other scans, unless the rows no longer have their types.
class CachedColumnsTest {
    private static final int ROWS = 8;
    private static final int ROW_VERSION = 1;

    @Test
    void keepsAColumnOfTheSameType() {
        assertThat(refilledWithText(SqlType.TEXT).columns()).hasSize(1);
    }

    /// After ADD COLUMN is rolled back, the next column gets the same id.
    @Test
    void dropsAColumnWhoseIdHasAnotherType() {
        for (SqlType type :
                List.of(SqlType.JSONB, SqlType.INT4, SqlType.BOOL, SqlType.NUMERIC, SqlType.UUID)) {
            assertThat(refilledWithText(type).columns()).as("%s", type).isEmpty();
        }
    }

    private static CachedColumns refilledWithText(SqlType cachedType) {
        int columnId = 2;
        CachedColumns earlier =
                CachedColumns.of(
                        List.of(),
                        List.of(new ColumnSource.Stored(columnId, cachedType, null)),
                        new Column[] {new Column(cachedType, ROWS)},
                        ROWS);
        ByteSlice[] keys = new ByteSlice[ROWS];
        Arrays.fill(keys, ByteSlice.EMPTY);
        ByteSlice[] values = new ByteSlice[ROWS];
        Arrays.fill(values, ByteSlice.of(ROW_VERSION, columnId << 1, 2, 'h', 'i'));
        return CachedColumns.of(List.of(), List.of(), new Column[0], ROWS)
                .withColumnsOf(earlier, keys, values);
    }
}
