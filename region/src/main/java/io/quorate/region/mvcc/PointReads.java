package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.cache.CachedRows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads rows by their keys: from the cache, or else from a snapshot, and then into the cache.
public final class PointReads {
    private PointReads() {}

    /// What is seen at some keys.
    ///
    /// @param blocking a lock in the way; then there are no values
    /// @param values of the first keys, one at least; null where there is none
    public record Found(@Nullable LockInfo blocking, List<@Nullable ByteSlice> values) {}

    /// @param region where the keys lie
    /// @param bytesMax no further value is added once there are so many bytes
    /// @param cache taken before the snapshot
    public static Found read(
            EngineSnapshot snapshot,
            KeyRange region,
            List<ByteSlice> keys,
            int bytesMax,
            ReadView view,
            CachedRows.Reader cache) {
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        List<MvccReader.@Nullable Seen> cached = new ArrayList<>(keys.size());
        List<ByteSlice> unknown = new ArrayList<>(0);
        for (ByteSlice key : keys) {
            // The head may be newer than the snapshot, so a key is judged by one of them alone.
            ByteSlice head = cache.get(key);
            MvccReader.Seen seen = head == null ? null : KeyHead.decode(head).seenBy(key, view);
            cached.add(seen);
            if (seen == null) {
                unknown.add(key);
            }
        }
        long bytes = 0;
        try (MvccReader reader = new MvccReader(snapshot, region)) {
            if (!unknown.isEmpty()) {
                reader.expectLocksOf(unknown);
            }
            while (values.size() < keys.size() && (values.isEmpty() || bytes < bytesMax)) {
                MvccReader.Seen seen = cached.get(values.size());
                if (seen == null) {
                    seen = reader.lookAndCache(keys.get(values.size()), view, cache);
                }
                if (seen.blocking() != null) {
                    return new Found(seen.blocking(), List.of());
                }
                ByteSlice value = seen.value();
                values.add(value);
                bytes += value == null ? 0 : value.length();
            }
        }
        return new Found(null, values);
    }
}
