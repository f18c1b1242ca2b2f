package io.quorate.sql.exec.spill;

import org.jspecify.annotations.Nullable;

/// Rows one after the other.
public interface RowSource extends AutoCloseable {
    /// Null after the last.
    @Nullable Object @Nullable [] next();

    /// Allows [#next] to return the same array each time.
    default void reuseRows() {}

    /// May be called again.
    @Override
    void close();
}
