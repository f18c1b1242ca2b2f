package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;

/// Ranges of keys that are often written together, such as a table and its indexes. Automatic splits prefer the
/// boundaries between them, which keeps those commits one-phase.
public interface KeyGroups {
    /// Each key is a group of its own.
    KeyGroups NONE = key -> key;

    /// Where the key's group begins: at the key or before it. On any thread; must not block.
    ByteSlice startOf(ByteSlice key);
}
