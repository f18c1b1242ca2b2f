package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Finds the versions that no read at or after a timestamp sees, where no lock of a transaction is left
/// that started before it.
///
/// Of each key stays what is newer than the timestamp, and the newest change up to it, unless that is a
/// deletion. What was garbage once is so for ever: nothing is written below a safe point. So replicas
/// may forget at their own pace, whatever is applied meanwhile.
///
/// It walks the history section, and looks up the newest version only for the keys that it meets there.
public final class GarbageScan {
    /// Records that are too new are stepped over up to so many in a row; then the cursor seeks.
    private static final int STEPS_MAX = 8;

    /// A page ends once it has read so many bytes of long values. Snapshot installs and shutdown wait for the end of a page.
    private static final long VALUE_BYTES_MAX = 4 << 20;

    private final VersionSnapshot snapshot;
    private final Timestamp safePoint;
    private final EngineBatch garbage = new EngineBatch();

    /// The deletion that hides the older versions of the key being looked at. It goes last.
    private @Nullable ByteSlice hiding;

    private ByteSlice prefix = ByteSlice.EMPTY;

    /// Whether the version of the key was met that reads at the safe point see.
    private boolean seen;

    /// Whether the key's entry in the newest section was looked up, and the entry until it is judged.
    private boolean hasLookedUp;

    private @Nullable ByteSlice entry;

    /// The size of the oldest PUT among the key's garbage so far.
    private long oldestPutBytes;

    private long historyBytes;
    private long newestBytes;
    private long valueBytes;
    private long records;

    /// @param garbage what to delete, in one step
    /// @param records how many records were looked at
    /// @param resumeAt where to go on; null at the end of the range
    /// @param unjudged the first record that was not looked at, if the page ends among the versions of a key
    public record Page(
            EngineBatch garbage,
            long records,
            Sizes sizes,
            @Nullable ByteSlice resumeAt,
            @Nullable ByteSlice unjudged) {}

    /// The bytes that garbage takes in each part of the engine.
    ///
    /// @param newest in older files of the newest section. One PUT counts for each key, since flushes have dropped most others
    /// @param values in DEFAULT
    public record Sizes(long history, long newest, long values) {
        public static final Sizes NONE = new Sizes(0, 0, 0);

        public Sizes plus(Sizes other) {
            return new Sizes(history + other.history, newest + other.newest, values + other.values);
        }
    }

    private GarbageScan(EngineSnapshot snapshot, Timestamp safePoint) {
        this.snapshot = VersionSnapshot.of(snapshot);
        this.safePoint = safePoint;
    }

    /// Looks at about `recordsMax` records, or fewer with long values. A page may end among the versions of a key; write its
    /// deletes before asking for the next one, or it will find them again.
    ///
    /// @param unjudged of the page before. It spares the walk over the tombstones that earlier pages left in a hot key
    public static Page page(
            EngineSnapshot snapshot,
            KeyRange range,
            Timestamp safePoint,
            int recordsMax,
            @Nullable ByteSlice unjudged) {
        return new GarbageScan(snapshot, safePoint).scan(range, recordsMax, unjudged);
    }

    private Page scan(KeyRange range, int recordsMax, @Nullable ByteSlice unjudged) {
        try (Cursor cursor = snapshot.history(range)) {
            int tooNew = 0;
            cursor.seekToFirst();
            while (cursor.valid()) {
                ByteSlice key = cursor.key();
                boolean sameKey = VersionKey.isOf(key, prefix);
                if (!sameKey) {
                    endKey();
                    prefix = VersionKey.prefixOf(key);
                    tooNew = 0;
                }
                long work = sameKey ? garbage.writes().size() : records;
                if (work >= recordsMax || valueBytes >= VALUE_BYTES_MAX) {
                    return new Page(
                            garbage,
                            records,
                            sizes(),
                            VersionKey.userKey(key),
                            sameKey ? key : null);
                }
                records++;
                if (VersionKey.timestamp(key).isAfter(safePoint)) {
                    if (++tooNew == STEPS_MAX) {
                        cursor.seek(VersionKey.withTimestamp(prefix, safePoint));
                        continue;
                    }
                } else {
                    if (isHistory(key)) {
                        judge(key, cursor.value());
                    }
                    // A deletion may go only once this very walk has found nothing left behind it.
                    if (seen
                            && hiding == null
                            && unjudged != null
                            && VersionKey.isOf(unjudged, prefix)
                            && key.compareTo(unjudged) < 0) {
                        cursor.seek(unjudged);
                        continue;
                    }
                }
                cursor.next();
            }
        }
        endKey();
        return new Page(garbage, records, sizes(), null, null);
    }

    private Sizes sizes() {
        return new Sizes(historyBytes, newestBytes, valueBytes);
    }

    /// Judges the key's entry once the walk reaches its timestamp. False for a copy of the entry, which shares its verdict.
    private boolean isHistory(ByteSlice key) {
        if (!hasLookedUp) {
            entry = snapshot.sectionEntry(VersionKey.userKeyOf(prefix));
            hasLookedUp = true;
        }
        int order =
                entry == null
                        ? -1
                        : NewestSection.commit(entry).compareTo(VersionKey.timestamp(key));
        if (order >= 0) {
            judgeEntry();
        }
        return order != 0;
    }

    private void judgeEntry() {
        if (entry != null && !NewestSection.commit(entry).isAfter(safePoint)) {
            judge(
                    VersionKey.withTimestamp(prefix, NewestSection.commit(entry)),
                    NewestSection.record(entry));
        }
        entry = null;
    }

    private void judge(ByteSlice key, ByteSlice value) {
        Timestamp at = VersionKey.timestamp(key);

        WriteRecord record = WriteRecord.decode(value);
        switch (record.kind()) {
            case ROLLBACK -> {
                // One of the transaction that started right then may still be asked for.
                if (at.isBefore(safePoint)) {
                    deleteRecord(key, value);
                }
            }
            case LOCK -> deleteRecord(key, value);
            case DELETE -> {
                if (seen) {
                    deleteRecord(key, value);
                } else {
                    hiding = key;
                }
                seen = true;
            }
            case PUT -> {
                if (seen) {
                    deleteRecord(key, value);
                    oldestPutBytes = (long) key.length() + value.length();
                    if (mayHaveLongValue(record.shortValue())) {
                        deleteValue(VersionKey.withTimestamp(prefix, record.start()));
                    }
                }
                seen = true;
            }
        }
    }

    private static boolean mayHaveLongValue(@Nullable ByteSlice inline) {
        return inline == null || ShortValue.mayBeInEitherPlace(inline);
    }

    private void deleteRecord(ByteSlice key, ByteSlice record) {
        garbage.delete(Family.WRITE, key);
        historyBytes += (long) key.length() + record.length();
    }

    /// Reads the value for its size, which no record has.
    private void deleteValue(ByteSlice key) {
        garbage.delete(Family.DEFAULT, key);
        ByteSlice value = snapshot.get(Family.DEFAULT, key);
        valueBytes += value == null ? 0 : (long) key.length() + value.length();
    }

    private void endKey() {
        judgeEntry();
        newestBytes += oldestPutBytes;
        oldestPutBytes = 0;
        hasLookedUp = false;
        if (hiding != null) {
            deleteRecord(hiding, ByteSlice.EMPTY);
            hiding = null;
        }
        seen = false;
    }
}
