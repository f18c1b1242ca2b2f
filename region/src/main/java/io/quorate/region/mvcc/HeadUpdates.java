package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.HeadUpdate;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.KeyedWrites;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All writes of a batch to one key. They change its head in one step, so that no reader sees a lock gone before its
/// version is there.
public final class HeadUpdates implements HeadUpdate {
    private final KeyedWrites.Write first;

    private HeadUpdates(KeyedWrites.Write first) {
        this.first = first;
    }

    /// Returns the updates of the keys whose heads a batch changes, in ascending order of the keys.
    public static List<HeadUpdate> of(KeyedWrites batch) {
        List<HeadUpdate> updates = new ArrayList<>(batch.keys().size());
        for (KeyedWrites.Write first : batch.keys()) {
            for (KeyedWrites.Write keyed = first; keyed != null; keyed = keyed.next()) {
                if (concernsHead(keyed.stored())) {
                    updates.add(new HeadUpdates(keyed));
                    break;
                }
            }
        }
        return updates;
    }

    private static boolean concernsHead(EngineBatch.Write write) {
        ByteSlice value = write.value();
        return write.family() != Family.WRITE || value == null || WriteRecord.isChange(value);
    }

    @Override
    public ByteSlice key() {
        return first.key();
    }

    @Override
    public @Nullable ByteSlice apply(ByteSlice before) {
        KeyHead head = KeyHead.decode(before);
        for (KeyedWrites.Write keyed = first; keyed != null; keyed = keyed.next()) {
            EngineBatch.Write write = keyed.stored();
            if (!concernsHead(write)) {
                continue;
            }
            ByteSlice value = write.value();
            if (write.family() == Family.LOCK) {
                head = head.withLocks(value);
            } else if (write.family() == Family.WRITE) {
                Timestamp at = VersionKey.timestamp(write.key());
                if (value != null) {
                    head = head.withChange(at, value);
                } else if (head.hasRecordAt(at)) {
                    return null;
                }
            } else if (value != null) {
                // A value that is deleted has no record that names it.
                head = head.withLongValue(VersionKey.timestamp(write.key()), value);
            }
        }
        return head.encode();
    }
}
