package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A co-location group: key spans, its *members*, that are each ordered by the same *value*, such as a tenant. Placement cuts
/// all members at the same values, and keeps the regions between two cuts, a *slice*, on the same nodes.
///
/// Values are in one encoding for the whole group, and compare as unsigned bytes. Implementations are immutable.
public interface Colocation {
    /// At least one, disjoint and in key order. Each has an end.
    List<KeySpan> members();

    /// The value that a key of a member begins with; null if the key holds no whole value, or NULL.
    @Nullable ByteSlice valueOf(int member, ByteSlice key);

    /// The least key of a member whose value is at least `value`. That is the member's start or end if its type has no
    /// smaller or no such value.
    ByteSlice keyOf(int member, ByteSlice value);
}
