package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Where a column of a table stands in its rows.
public sealed interface ColumnSource {
    SqlType type();

    /// @param position among the parts of the key, of which a bucket is the first. A sort key counts as a part
    record Key(int position, SqlType type) implements ColumnSource {}

    /// Computed from the whole key and value.
    record Derived(VersionColumn column) implements ColumnSource {
        @Override
        public SqlType type() {
            return column.descriptor().type();
        }
    }

    /// @param missing the value in rows that are older than the column; null for NULL
    record Stored(int columnId, SqlType type, @Nullable ByteSlice missing)
            implements ColumnSource {}
}
