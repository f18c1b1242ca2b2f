package io.quorate.sql.exec.join;

import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rows that a lookup join has found in short index ranges, so that a key that comes again in a later batch is not read
/// again. It keeps the first ranges until it is full.
final class RangeCache {
    private static final long BYTES_MAX = 1 << 20;

    /// What a range or row takes besides its bytes.
    private static final int ENTRY_BYTES = 128;

    private final Map<KeyRange, List<KeyValue>> byRange = new HashMap<>();
    private long bytes;

    @Nullable List<KeyValue> get(KeyRange range) {
        return byRange.get(range);
    }

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    void put(KeyRange range, List<KeyValue> rows) {
        bytes += ENTRY_BYTES + 2L * range.start().length();
        for (KeyValue row : rows) {
            bytes += ENTRY_BYTES + row.key().length() + row.value().length();
        }
        if (!isFull()) {
            byRange.put(range, rows);
        }
    }

    void clear() {
        byRange.clear();
        bytes = 0;
    }
}
