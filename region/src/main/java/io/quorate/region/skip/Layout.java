package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionSnapshot;
import org.jspecify.annotations.Nullable;

/// What a span of user keys is empty of.
enum Layout {
    VERSIONS,
    LOCKS;

    /// The user key at which a write may add a row or a lock; null if there is none.
    @Nullable ByteSlice addedKey(EngineBatch.Write write) {
        ByteSlice value = write.value();
        if (value == null) {
            return null;
        }
        if (this == LOCKS) {
            return write.family() == Family.LOCK ? write.key() : null;
        }
        return write.family() == Family.WRITE && WriteRecord.isChange(value)
                ? VersionKey.userKey(write.key())
                : null;
    }

    /// @param tombstonesMax 0 for a cursor that never gives up
    Cursor open(VersionSnapshot snapshot, KeyRange range, int tombstonesMax) {
        return this == LOCKS
                ? snapshot.impatientCursor(Family.LOCK, range.start(), range.end(), tombstonesMax)
                : snapshot.newestChanges(range, tombstonesMax);
    }
}
