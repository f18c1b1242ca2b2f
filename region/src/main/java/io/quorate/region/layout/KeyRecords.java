package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.Version;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Looks up the write records of single keys, as [entries][NewestSection]. It opens a cursor on the history only for a
/// lookup that the newest section cannot answer. For one thread; close it before the snapshot.
public final class KeyRecords implements AutoCloseable {
    private final VersionSnapshot snapshot;
    private final KeyRange range;
    private @Nullable KeyHistory history;
    private @Nullable SectionLookup lookup;

    /// The last key that was looked up in the newest section, and its entry.
    private @Nullable ByteSlice lastKey;

    private @Nullable ByteSlice lastEntry;

    /// @param range contains all keys that will be looked up
    public KeyRecords(VersionSnapshot snapshot, KeyRange range) {
        this.snapshot = snapshot;
        this.range = range;
    }

    /// Announces how many keys will be looked up, mostly in ascending order.
    public void expect(int keys) {
        if (keys >= SectionLookup.KEYS_MIN && lookup == null) {
            lookup = new SectionLookup(snapshot.stored());
        }
    }

    /// The newest PUT or DELETE of each key; null where there is none.
    public List<@Nullable ByteSlice> newestChanges(List<ByteSlice> keys) {
        return snapshot.sectionEntries(keys);
    }

    /// The newest PUT or DELETE up to a timestamp.
    public @Nullable ByteSlice changeAt(ByteSlice key, Timestamp at) {
        ByteSlice entry = inSection(key, at);
        return entry != null || lastEntry == null
                ? entry
                : olderChangeAt(key, Timestamp.ZERO, at, lastEntry);
    }

    /// As [#changeAt], for a key whose newest change in the snapshot is after the timestamp.
    ///
    /// @param since at most `at`. A deletion before it may be reported as no change, which spares
    ///     the search in older generations
    /// @param newestChange the entry of that change
    public @Nullable ByteSlice olderChangeAt(
            ByteSlice key, Timestamp since, Timestamp at, ByteSlice newestChange) {
        return history()
                .changeAt(VersionKey.prefix(key), since, at, NewestSection.commit(newestChange));
    }

    /// The records of all kinds from the newest down to `oldest`, until one matches. Returns that one.
    ///
    /// @param newestChange the key's in this snapshot
    public @Nullable Version find(
            ByteSlice key,
            @Nullable ByteSlice newestChange,
            Timestamp oldest,
            Predicate<Version> matches) {
        Version apart = newestChange == null ? null : NewestSection.version(newestChange);
        ByteSlice prefix = VersionKey.prefix(key);
        Cursor cursor = historySince(prefix, oldest);
        for (cursor.seek(prefix); isOn(cursor, prefix); cursor.next()) {
            Timestamp at = VersionKey.timestamp(cursor.key());
            if (at.isBefore(oldest)) {
                break;
            }
            Version version = new Version(at, WriteRecord.decode(cursor.value()));
            if (apart != null && !apart.at().isBefore(at)) {
                if (apart.at().isAfter(at) && matches.test(apart)) {
                    return apart;
                }
                if (apart.at().equals(at) && !version.record().changesValue()) {
                    version = apart;
                }
                apart = null;
            }
            if (matches.test(version)) {
                return version;
            }
        }
        return apart != null && !apart.at().isBefore(oldest) && matches.test(apart) ? apart : null;
    }

    /// Returns a cursor over the history that has a key's records from a timestamp on. It has to be sought
    /// next, and must not be closed.
    public Cursor historySince(ByteSlice prefix, Timestamp oldest) {
        return history().recordsSince(prefix, oldest);
    }

    @Override
    public void close() {
        if (lookup != null) {
            lookup.close();
        }
        if (history != null) {
            history.close();
        }
    }

    /// The entry of a key's first change from the cursor on. The cursor is left on it, or after the key.
    public static @Nullable ByteSlice firstChange(Cursor cursor, ByteSlice prefix) {
        return firstChange(cursor, prefix, true);
    }

    /// As [#firstChange(Cursor, ByteSlice)], for a cursor that may show only a part of the history.
    ///
    /// A lock record says that its key never changed if the leader had collected the key's deletion.
    /// This store may still have that deletion, and in another generation the versions that it hides.
    /// So the search of a part steps on, and finds the deletion.
    static @Nullable ByteSlice firstChange(Cursor cursor, ByteSlice prefix, boolean showsAll) {
        while (isOn(cursor, prefix)) {
            ByteSlice record = cursor.value();
            if (WriteRecord.isChange(record)) {
                return NewestSection.entry(VersionKey.timestamp(cursor.key()), record);
            }
            Timestamp lastChange = WriteRecord.decode(record).lastChange();
            if (lastChange == null || (!showsAll && lastChange.equals(Timestamp.ZERO))) {
                cursor.next();
            } else {
                cursor.seek(VersionKey.withTimestamp(prefix, lastChange));
            }
        }
        return null;
    }

    /// Whether the cursor is on a record of the key with this version prefix.
    public static boolean isOn(Cursor cursor, ByteSlice prefix) {
        return cursor.valid() && VersionKey.isOf(cursor.key(), prefix);
    }

    private @Nullable ByteSlice inSection(ByteSlice key, Timestamp atMost) {
        if (!key.equals(lastKey)) {
            lastEntry =
                    lookup == null
                            ? snapshot.sectionEntry(key)
                            : lookup.entry(NewestSection.key(key));
            lastKey = key;
        }
        return lastEntry == null || NewestSection.commit(lastEntry).isAfter(atMost)
                ? null
                : lastEntry;
    }

    private KeyHistory history() {
        if (history == null) {
            history = new KeyHistory(snapshot, FamilyRanges.of(Family.WRITE, range));
        }
        return history;
    }
}
