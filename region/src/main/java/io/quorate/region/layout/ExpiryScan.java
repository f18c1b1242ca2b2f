package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import java.util.ArrayList;
import java.util.List;

/// Finds what has to be deleted outside the oldest generation before that is dropped: the deletion
/// markers that are still their keys' newest versions, and the long values of its records. It makes
/// no lookup for any other record.
final class ExpiryScan {
    private static final int RECORDS_MAX = 4_096;

    /// The appliers wait while the markers of a page are deleted.
    private static final int DELETIONS_MAX = 256;

    /// The installation of a snapshot and a shutdown wait for the end of a page.
    private static final long BYTES_MAX = 4 << 20;

    private final VersionSnapshot snapshot;
    private final Generation generation;
    private final Cursor values;
    private final List<ByteSlice> deletions = new ArrayList<>();
    private final EngineBatch garbage = new EngineBatch();
    private int records;
    private long readBytes;
    private long rowBytes;
    private long valueBytes;

    /// The version prefix of the last PUT.
    private ByteSlice lastRow = ByteSlice.EMPTY;

    /// @param markers the version keys of the deletion markers
    /// @param values the deletions of long values, and of the records that refer to them
    record Found(ExpiredPage page, List<ByteSlice> markers, EngineBatch values) {}

    private ExpiryScan(VersionSnapshot snapshot, Generation generation, Cursor values) {
        this.snapshot = snapshot;
        this.generation = generation;
        this.values = values;
    }

    /// Reads the first page of the oldest generation in a range of version keys.
    static Found page(VersionSnapshot snapshot, KeyRange versionKeys) {
        Generation oldest = snapshot.generations().closed().getFirst();
        try (Cursor history = snapshot.cursorOf(oldest, versionKeys, 0);
                Cursor values =
                        snapshot.cursor(Family.DEFAULT, versionKeys.start(), versionKeys.end())) {
            return new ExpiryScan(snapshot, oldest, values).scan(history);
        }
    }

    private Found scan(Cursor history) {
        ByteSlice first = null;
        ByteSlice last = null;
        history.seekToFirst();
        while (history.valid() && !isFull()) {
            last = history.key();
            first = first == null ? last : first;
            examine(last, history.value());
            history.next();
        }
        KeyRange keys =
                first == null || last == null
                        ? null
                        : new KeyRange(
                                VersionKey.userKey(first), VersionKey.userKey(last).successor());
        ByteSlice resumeAt = history.valid() ? history.key() : null;
        return new Found(
                new ExpiredPage(records, keys, readBytes, rowBytes, valueBytes, resumeAt),
                // This also fills the engine's cache, before the appliers wait for a second look.
                markersAmong(deletions, snapshot.stored()),
                garbage);
    }

    private boolean isFull() {
        return records >= RECORDS_MAX
                || deletions.size() >= DELETIONS_MAX
                || readBytes >= BYTES_MAX;
    }

    private void examine(ByteSlice versionKey, ByteSlice record) {
        records++;
        readBytes += (long) versionKey.length() + record.length();
        if (WriteRecord.isDeletion(record)) {
            deletions.add(versionKey);
        } else if (WriteRecord.isPut(record)) {
            if (!VersionKey.isOf(versionKey, lastRow)) {
                lastRow = VersionKey.prefixOf(versionKey);
                rowBytes += (long) versionKey.length() + record.length();
            }
            if (mayHaveLongValue(record)) {
                examineValue(versionKey, record);
            }
        }
    }

    private static boolean mayHaveLongValue(ByteSlice put) {
        ByteSlice inline = WriteRecord.inlineValue(put, 0);
        return inline == null || ShortValue.mayBeInEitherPlace(inline);
    }

    private void examineValue(ByteSlice versionKey, ByteSlice put) {
        ByteSlice valueKey = VersionKey.withTimestamp(lastRow, WriteRecord.decode(put).start());
        values.seek(valueKey);
        if (!values.valid() || !values.key().equals(valueKey) || isStillReferredTo(versionKey)) {
            return;
        }
        garbage.delete(Family.DEFAULT, valueKey);
        garbage.delete(Family.WRITE, generation.storedKey(versionKey));
        long bytes = (long) valueKey.length() + values.value().length();
        valueBytes += bytes;
        readBytes += bytes;
    }

    /// Returns whether a copy of the record outlives the generation, and needs the value. A crash
    /// or a sharer can leave such a copy.
    private boolean isStillReferredTo(ByteSlice versionKey) {
        ByteSlice copy = snapshot.withoutOldestGeneration().get(Family.WRITE, versionKey);
        return copy != null && WriteRecord.refersToValue(copy);
    }

    /// Returns the deletions that no later change has replaced in a snapshot of the stored engine.
    ///
    /// @param deletions version keys, in ascending order
    static List<ByteSlice> markersAmong(List<ByteSlice> deletions, EngineSnapshot stored) {
        List<ByteSlice> markers = new ArrayList<>();
        try (SectionLookup section = SectionLookup.ofPresentKeys(stored)) {
            for (ByteSlice deletion : deletions) {
                ByteSlice sectionKey = NewestSection.key(VersionKey.userKey(deletion));
                if (NewestSection.isAt(section.entry(sectionKey), deletion)) {
                    markers.add(deletion);
                }
            }
        }
        return markers;
    }
}
