package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionSnapshot;

/// Produces the row layout from before cluster version 4.
public final class OldLayout {
    private OldLayout() {}

    /// Rewrites an idle store, so that all records lie under version keys and
    /// only short values inside them.
    public static void rewrite(StorageEngine stored) {
        EngineBatch batch = new EngineBatch();
        try (VersionSnapshot now = VersionSnapshot.of(stored.snapshot())) {
            FamilyRanges.forEach(
                    now, Family.WRITE, KeyRange.ALL, (key, record) -> add(key, record, batch));
        }
        batch.delete(Family.STATE, ByteSlice.of('f'));
        batch.delete(Family.STATE, ByteSlice.of('h'));
        stored.deleteRange(Family.WRITE, ByteSlice.EMPTY, null);
        stored.write(batch);
        stored.flush();
    }

    private static void add(ByteSlice versionKey, ByteSlice bytes, EngineBatch batch) {
        WriteRecord record = WriteRecord.decode(bytes);
        ByteSlice value = WriteRecord.isPut(bytes) ? record.shortValue() : null;
        if (value == null || ShortValue.fits(value)) {
            batch.put(Family.WRITE, versionKey, bytes);
        } else {
            ByteSlice valueKey = VersionKey.encode(VersionKey.userKey(versionKey), record.start());
            batch.put(Family.DEFAULT, valueKey, value);
            batch.put(Family.WRITE, versionKey, record.withValue(null).encode());
        }
    }
}
