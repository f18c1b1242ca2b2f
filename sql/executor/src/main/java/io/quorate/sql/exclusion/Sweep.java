package io.quorate.sql.exclusion;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exclusion.ExclusionIndex.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds a conflict among index entries that arrive in key order. It keeps those whose first range column has not ended
/// yet: one entry if the index [is disjoint][ExclusionIndex#isDisjoint].
final class Sweep {
    /// An estimate of an entry's heap size for each byte of its key.
    private static final int HEAP_BYTES_PER_KEY_BYTE = 16;

    private final ExclusionIndex index;
    private final List<Entry> open = new ArrayList<>();

    Sweep(ExclusionIndex index) {
        this.index = index;
    }

    /// Null if the entry conflicts with no earlier one.
    @Nullable Conflict add(KeyValue stored) {
        Entry next = index.entryOf(stored);
        if (next == null) {
            return null;
        }
        open.removeIf(earlier -> earlier.values().endsBefore(next.values()));
        long keyBytes = next.key().length();
        for (Entry earlier : open) {
            Cancellation.step();
            // A row shows twice if an optimistic transaction has changed an outdated version of it.
            // Its commit will fail for that.
            if (earlier.values().conflictsWith(next.values())
                    && !earlier.rowKey().equals(next.rowKey())) {
                return new Conflict(index, earlier, next);
            }
            keyBytes += earlier.key().length();
        }
        StatementMemory.need(keyBytes * HEAP_BYTES_PER_KEY_BYTE);
        open.add(next);
        return null;
    }
}
