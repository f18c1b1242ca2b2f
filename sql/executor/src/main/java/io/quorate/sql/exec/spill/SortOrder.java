package io.quorate.sql.exec.spill;

import io.quorate.common.codec.ByteWriter;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// An order of rows, which some orders can tell in bytes, too.
public interface SortOrder extends Comparator<@Nullable Object[]> {
    /// Whether [#writeKey] may be called.
    boolean hasKeys();

    /// Writes bytes whose unsigned order is this one. Keys of two rows are equal, or neither is the beginning
    /// of the other.
    void writeKey(@Nullable Object[] row, ByteWriter out);
}
