package io.quorate.region.internal.inspect;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.replica.RegionEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an entry of a region's log does to one key, in the terms of two-phase commit.
///
/// @param value the key's new value, if the lock or version contains it
public record LoggedChange(Kind kind, ByteSlice key, @Nullable ByteSlice value) {
    public enum Kind {
        LOCK,
        PREWRITE,
        COMMIT,
        ROLLBACK
    }

    /// Lists the locks and versions that an entry stores. Other entries, such as a split, have none.
    public static List<LoggedChange> in(ByteSlice entry) {
        List<LoggedChange> changes = new ArrayList<>();
        if (RegionEntry.decode(entry) instanceof RegionEntry.Write logged) {
            for (EngineBatch.Write write : logged.writes().writes()) {
                ByteSlice record = write.value();
                if (record != null && write.family() == Family.LOCK) {
                    changes.add(of(write.key(), newestOf(LockRecord.decodeAll(record))));
                } else if (record != null && write.family() == Family.WRITE) {
                    changes.add(of(VersionKey.userKey(write.key()), WriteRecord.decode(record)));
                }
            }
        }
        return changes;
    }

    /// Returns the last lock of a key's queue. The entry only repeats those ahead of it.
    private static LockRecord newestOf(List<LockRecord> locks) {
        return locks.reversed().stream()
                .filter(LockRecord::isQueued)
                .findFirst()
                .orElse(locks.getFirst());
    }

    private static LoggedChange of(ByteSlice key, LockRecord lock) {
        return new LoggedChange(
                lock.isPessimistic() ? Kind.LOCK : Kind.PREWRITE,
                key,
                lock.kind() == LockKind.PUT ? lock.shortValue() : null);
    }

    private static LoggedChange of(ByteSlice key, WriteRecord version) {
        return new LoggedChange(
                version.kind() == WriteRecord.Kind.ROLLBACK ? Kind.ROLLBACK : Kind.COMMIT,
                key,
                version.kind() == WriteRecord.Kind.PUT ? version.shortValue() : null);
    }
}
