package io.quorate.raftstore.api;

import io.quorate.common.bytes.ByteSlice;
import org.jspecify.annotations.Nullable;

/// The keys from `start` up to, but without, `end`.
///
/// @param end null for no bound
public record KeySpan(ByteSlice start, @Nullable ByteSlice end) {
    /// Whether the span has keys at or above `key`.
    public boolean endsAfter(ByteSlice key) {
        return end == null || end.compareTo(key) > 0;
    }
}
