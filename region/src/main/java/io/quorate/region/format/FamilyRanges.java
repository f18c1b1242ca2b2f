package io.quorate.region.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import java.util.function.BiConsumer;

/// Where a range of user keys lies in the families that hold data.
public final class FamilyRanges {
    private FamilyRanges() {}

    public static KeyRange of(Family family, KeyRange range) {
        ByteSlice end = range.end();
        return family == Family.LOCK
                ? range
                : new KeyRange(
                        VersionKey.prefix(range.start()),
                        end == null ? null : VersionKey.prefix(end));
    }

    /// Visits the stored keys and values of a range, in order.
    public static void forEach(
            EngineSnapshot snapshot,
            Family family,
            KeyRange range,
            BiConsumer<ByteSlice, ByteSlice> visitor) {
        KeyRange stored = of(family, range);
        try (Cursor cursor = snapshot.cursor(family, stored.start(), stored.end())) {
            for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                visitor.accept(cursor.key(), cursor.value());
            }
        }
    }
}
