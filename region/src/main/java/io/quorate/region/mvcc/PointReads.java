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
    /// Keys that are read together: about a megabyte of inline values at most.
    private static final int BATCH_KEYS = 128;

    /// For more keys, a snapshot costs less than looking them up again after a miss.
    private static final int CACHED_KEYS_MAX = 16;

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
        long bytes = 0;
        try (MvccReader reader = new MvccReader(snapshot, region)) {
            for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
                List<ByteSlice> batch =
                        keys.subList(from, Math.min(from + BATCH_KEYS, keys.size()));
                for (MvccReader.Seen ofHead : fromHeads(reader, batch, view, cache)) {
                    MvccReader.Seen seen =
                            ofHead == null ? reader.look(keys.get(values.size()), view) : ofHead;
                    if (seen.blocking() != null) {
                        return new Found(seen.blocking(), List.of());
                    }
                    ByteSlice value = seen.value();
                    values.add(value);
                    bytes += value == null ? 0 : value.length();
                    if (bytes >= bytesMax) {
                        return new Found(null, values);
                    }
                }
            }
        }
        return new Found(null, values);
    }

    /// As [#read], from the cache alone; null if any key needs the engine.
    public static @Nullable Found readCached(
            List<ByteSlice> keys, int bytesMax, ReadView view, CachedRows.Reader cache) {
        if (keys.size() > CACHED_KEYS_MAX) {
            return null;
        }
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        long bytes = 0;
        for (ByteSlice key : keys) {
            ByteSlice head = cache.get(key);
            MvccReader.Seen seen = head == null ? null : KeyHead.decode(head).seenBy(key, view);
            if (seen == null) {
                return null;
            }
            if (seen.blocking() != null) {
                return new Found(seen.blocking(), List.of());
            }
            ByteSlice value = seen.value();
            values.add(value);
            bytes += value == null ? 0 : value.length();
            if (bytes >= bytesMax) {
                break;
            }
        }
        return new Found(null, values);
    }

    /// What the heads of some keys show; null for a key that needs an older version or a long value.
    private static List<MvccReader.@Nullable Seen> fromHeads(
            MvccReader reader, List<ByteSlice> keys, ReadView view, CachedRows.Reader cache) {
        List<MvccReader.@Nullable Seen> seen = new ArrayList<>(keys.size());
        List<ByteSlice> missed = new ArrayList<>(0);
        for (ByteSlice key : keys) {
            // The head may be newer than the snapshot, so a key is judged by one of them alone.
            ByteSlice head = cache.get(key);
            seen.add(head == null ? null : KeyHead.decode(head).seenBy(key, view));
            if (seen.getLast() == null) {
                missed.add(key);
            }
        }
        if (!missed.isEmpty()) {
            List<MvccReader.@Nullable Seen> stored = reader.lookAndCache(missed, view, cache);
            int next = 0;
            for (int i = 0; i < seen.size(); i++) {
                if (seen.get(i) == null) {
                    seen.set(i, stored.get(next++));
                }
            }
        }
        return seen;
    }
}
