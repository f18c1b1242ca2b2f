package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import org.jspecify.annotations.Nullable;

/// The memory and the temporary files that a query lends to a [PostingScan].
public interface PostingMemory extends AutoCloseable {
    /// Takes memory, and throws 53200 if there is none.
    void take(long bytes);

    /// Returns how much the query may hold before it spills.
    long quotaBytes();

    Sort newSort();

    /// Releases the memory, and ends all sorts.
    @Override
    void close();

    /// A sort of row references that can spill. All are added before the first is read.
    interface Sort {
        void add(ByteSlice reference);

        /// Ends the input.
        void finish();

        /// Returns the next reference in ascending order, or null after the last.
        @Nullable ByteSlice next();
    }
}
