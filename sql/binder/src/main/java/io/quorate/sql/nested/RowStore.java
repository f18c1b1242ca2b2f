package io.quorate.sql.nested;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Rows that are first all added and then read once.

public interface RowStore {
    void add(@Nullable Object[] row);

    /// The store is freed after the last row.
    Iterator<@Nullable Object[]> read();
}
