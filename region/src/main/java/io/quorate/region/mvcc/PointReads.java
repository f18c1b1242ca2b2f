package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.known.CachedRows;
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
    /// @param look taken before the snapshot
    public static Found read(
            EngineSnapshot snapshot,
            KeyRange region,
            List<ByteSlice> keys,
            int bytesMax,
            ReadView view,
            CachedRows.Look look) {
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        List<ByteSlice> unknown = new ArrayList<>();
        for (ByteSlice key : keys) {
            ByteSlice cached = look.get(key, view.read());
            values.add(cached);
            if (cached == null) {
                unknown.add(key);
            }
        }
        int read = 0;
        long bytes = 0;
        try (MvccReader reader = new MvccReader(snapshot, region)) {
            if (!unknown.isEmpty()) {
                reader.expectLocksOf(unknown);
            }
            while (read < keys.size() && (read == 0 || bytes < bytesMax)) {
                ByteSlice value = values.get(read);
                if (value == null) {
                    MvccReader.Seen seen = reader.look(keys.get(read), view);
                    if (seen.blocking() != null) {
                        return new Found(seen.blocking(), List.of());
                    }
                    value = seen.value();
                    values.set(read, value);
                    if (value != null && !seen.isLocked()) {
                        look.keep(keys.get(read), value, view.read());
                    }
                }
                bytes += value == null ? 0 : value.length();
                read++;
            }
        }
        return new Found(null, values.subList(0, read));
    }
}
