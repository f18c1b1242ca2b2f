package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.cache.HeadUpdate;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All writes of a batch to one key. They change its head in one step, so that no reader sees a lock gone before its
/// version is there.
public final class HeadUpdates implements HeadUpdate {
    private final List<EngineBatch.Write> writes = new ArrayList<>(2);

    private HeadUpdates() {}

    public static Map<ByteSlice, HeadUpdates> of(EngineBatch batch) {
        Map<ByteSlice, HeadUpdates> byKey = LinkedHashMap.newLinkedHashMap(batch.writes().size());
        for (EngineBatch.Write write : batch.writes()) {
            if (concernsHead(write)) {
                ByteSlice key =
                        write.family() == Family.LOCK
                                ? write.key()
                                : VersionKey.userKey(write.key());
                byKey.computeIfAbsent(key, _ -> new HeadUpdates()).writes.add(write);
            }
        }
        return byKey;
    }

    private static boolean concernsHead(EngineBatch.Write write) {
        ByteSlice value = write.value();
        return write.family() != Family.STATE
                && (write.family() != Family.WRITE || value == null || WriteRecord.isChange(value));
    }

    @Override
    public @Nullable ByteSlice apply(ByteSlice before) {
        KeyHead head = KeyHead.decode(before);
        for (EngineBatch.Write write : writes) {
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
