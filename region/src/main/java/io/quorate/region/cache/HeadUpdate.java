package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import org.jspecify.annotations.Nullable;

/// What one write to the engine does to the cached head of one key. Applying it to a head that has it already changes
/// nothing.
public interface HeadUpdate {
    ByteSlice key();

    /// The head after the write; null if that cannot be told from the one before.
    ///
    /// @param before empty for a key with neither locks nor versions
    @Nullable ByteSlice apply(ByteSlice before);
}
