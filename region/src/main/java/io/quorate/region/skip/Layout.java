package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.region.layout.VersionSnapshot;

/// What a span of user keys is empty of.
enum Layout {
    VERSIONS,
    LOCKS;

    /// Returns whether the writes to one key may add a row or a lock.
    boolean isAddedBy(KeyedWrites.Write first) {
        for (KeyedWrites.Write keyed = first; keyed != null; keyed = keyed.next()) {
            Family family = keyed.stored().family();
            ByteSlice value = keyed.stored().value();
            if (value != null
                    && (this == LOCKS
                            ? family == Family.LOCK
                            : family == Family.WRITE && WriteRecord.isChange(value))) {
                return true;
            }
        }
        return false;
    }

    /// @param tombstonesMax 0 for a cursor that never gives up
    Cursor open(VersionSnapshot snapshot, KeyRange range, int tombstonesMax) {
        return this == LOCKS
                ? snapshot.impatientCursor(Family.LOCK, range.start(), range.end(), tombstonesMax)
                : snapshot.newestChanges(range, tombstonesMax);
    }
}
