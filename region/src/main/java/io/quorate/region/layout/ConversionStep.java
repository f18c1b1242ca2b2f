package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import java.util.Collection;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The keys between the frontier and its next position.
final class ConversionStep {
    /// Values are read to learn their size, and one may be huge.
    private static final int VALUE_BYTES_MAX = 2 << 20;

    private final TreeSet<ByteSlice> keys = new TreeSet<>();
    private final KeyRange range;

    /// Finds the keys, and thereby loads their blocks into the engine's cache.
    ConversionStep(VersionSnapshot snapshot, ByteSlice from, int recordsMax) {
        try (Cursor history = snapshot.history(new KeyRange(from, null))) {
            long valueBytes = 0;
            history.seekToFirst();
            for (int left = recordsMax;
                    left > 0 && valueBytes < VALUE_BYTES_MAX && history.valid();
                    left--) {
                ByteSlice key = VersionKey.userKey(history.key());
                keys.add(key);
                valueBytes += valueBytes(snapshot, key, history.value());
                history.next();
            }
            range = new KeyRange(from, history.valid() ? keys.last().successor() : null);
        }
    }

    /// The frontier after this step; null at the end of all keys.
    @Nullable ByteSlice end() {
        return range.end();
    }

    /// Adds the conversion of the keys to a batch, and returns its bytes.
    ///
    /// @param now current until the batch is written
    /// @param written since the keys were found
    long promote(VersionSnapshot now, Collection<ByteSlice> written, SectionWriter writer) {
        written.stream().filter(range::contains).forEach(keys::add);
        long bytes = 0;
        try (KeyRecords records = new KeyRecords(now, range)) {
            for (ByteSlice key : keys) {
                ByteSlice entry = records.newestInHistory(key);
                if (entry != null) {
                    writer.promote(key, entry);
                    bytes += (long) key.length() + entry.length();
                }
            }
        }
        return bytes + writer.fetchedBytes();
    }

    private static int valueBytes(VersionSnapshot snapshot, ByteSlice key, ByteSlice record) {
        ByteSlice value =
                WriteRecord.refersToValue(record)
                        ? snapshot.get(
                                Family.DEFAULT,
                                VersionKey.encode(key, WriteRecord.decode(record).start()))
                        : null;
        return value == null ? record.length() : value.length();
    }
}
