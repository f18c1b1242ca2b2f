package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A view of the engine that no later write changes.
public interface EngineSnapshot extends AutoCloseable {
    @Nullable ByteSlice get(StorageEngine.Family family, ByteSlice key);

    /// The values of keys, one for each in their order; null where there is none. Meant for many keys at
    /// once, most of them in ascending order.
    default List<@Nullable ByteSlice> getAll(StorageEngine.Family family, List<ByteSlice> keys) {
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        keys.forEach(key -> values.add(get(family, key)));
        return values;
    }

    /// As [StorageEngine#readsSlowly]. [#getAll] then reads its keys in parallel.
    default boolean readsSlowly() {
        return false;
    }

    /// A cursor over keys from `lower` (inclusive) to `upper` (exclusive; null: no bound). It stands
    /// nowhere until it is sought. Close it before the snapshot.
    Cursor cursor(StorageEngine.Family family, ByteSlice lower, @Nullable ByteSlice upper);

    /// As [#cursor], but one that may [give up][Cursor#gaveUp] a move that passes more than `tombstonesMax` deleted keys.
    default Cursor impatientCursor(
            StorageEngine.Family family,
            ByteSlice lower,
            @Nullable ByteSlice upper,
            int tombstonesMax) {
        return cursor(family, lower, upper);
    }

    /// The bytes of the keys and values between two bounds. Stops counting once it has `limit`.
    default long countBytes(
            StorageEngine.Family family, ByteSlice lower, @Nullable ByteSlice upper, long limit) {
        long bytes = 0;
        try (Cursor cursor = cursor(family, lower, upper)) {
            for (cursor.seekToFirst(); cursor.valid() && bytes < limit; cursor.next()) {
                bytes += (long) cursor.key().length() + cursor.value().length();
            }
        }
        return bytes;
    }

    @Override
    void close();

    /// Stands on a key or nowhere. `key` and `value` may be asked only where it is valid.
    interface Cursor extends AutoCloseable {
        boolean valid();

        /// Whether it stands nowhere because it is [impatient][EngineSnapshot#impatientCursor]. It can be sought again.
        default boolean gaveUp() {
            return false;
        }

        /// To the first key at or after the given one.
        void seek(ByteSlice key);

        /// To the last key at or before the given one.
        void seekForPrevious(ByteSlice key);

        void seekToFirst();

        void seekToLast();

        void next();

        void previous();

        ByteSlice key();

        ByteSlice value();

        @Override
        void close();
    }
}
