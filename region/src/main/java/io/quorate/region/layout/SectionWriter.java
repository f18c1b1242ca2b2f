package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Translates one batch of writes by version keys into writes to the two sections. A new change moves the one before it to
/// the history, and takes its value out of DEFAULT. Nobody else may write these keys meanwhile.
final class SectionWriter {
    /// Replaced versions are written ahead of the batch in pieces of this size. A record in both sections shows once.
    private static final int COPIED_BYTES_MAX = 4 << 20;

    /// The limit on the values that one batch reads from DEFAULT. Further ones stay there.
    private static final int FETCHED_BYTES_MAX = 32 << 20;

    private final StorageEngine stored;
    private final Frontier frontier;
    private final Map<ByteSlice, ByteSlice> replaced;
    private final List<EngineBatch.Write> writes = new ArrayList<>();
    private final EngineBatch batch = new EngineBatch();

    /// The writes to the newest section so far, by its keys; null for a deletion.
    private final Map<ByteSlice, @Nullable ByteSlice> entries;

    /// The same for DEFAULT.
    private final Map<ByteSlice, @Nullable ByteSlice> values = new LinkedHashMap<>();

    /// Set while a large batch is translated.
    private @Nullable SectionLookup lookup;

    private EngineBatch copies = new EngineBatch();
    private long movedBytes;
    private long copiedBytes;
    private long fetchedBytes;

    /// @param replaced see [VersionEngine#write(EngineBatch, Map)]
    SectionWriter(StorageEngine stored, Frontier frontier, Map<ByteSlice, ByteSlice> replaced) {
        this.replaced = replaced;
        this.stored = stored;
        this.frontier = frontier;
        entries = LinkedHashMap.newLinkedHashMap(replaced.size());
    }

    /// Takes effect in [#finish], after all promotions.
    void add(EngineBatch.Write write) {
        writes.add(write);
    }

    private void translateAll() {
        if (writes.size() < replaced.size() + SectionLookup.KEYS_MIN
                || writes.stream().filter(write -> write.family() == Family.WRITE).count()
                        < replaced.size() + SectionLookup.KEYS_MIN) {
            writes.forEach(this::translate);
            return;
        }
        try (EngineSnapshot before = stored.snapshot();
                SectionLookup sorted = new SectionLookup(before)) {
            lookup = sorted;
            writes.forEach(this::translate);
        } finally {
            lookup = null;
        }
    }

    private void translate(EngineBatch.Write write) {
        ByteSlice value = write.value();
        if (write.family() == Family.DEFAULT) {
            values.put(write.key(), value);
        } else if (write.family() != Family.WRITE) {
            batch.add(write);
        } else if (value == null) {
            delete(write.key());
        } else if (WriteRecord.isChange(value)) {
            putChange(write.key(), value);
        } else {
            batch.add(write);
        }
    }

    /// Moves the newest change in a key's history to the newest section, unless that has a later one.
    void promote(ByteSlice key, ByteSlice entry) {
        ByteSlice versionKey = VersionKey.encode(key, NewestSection.commit(entry));
        ByteSlice record = NewestSection.record(entry);
        ByteSlice twin =
                WriteRecord.refersToValue(record)
                        ? recordIn(entry(NewestSection.key(key)), versionKey)
                        : null;
        if (twin != null) {
            record = NewestSection.prevailing(versionKey, record, twin, stored::get);
        }
        batch.delete(Family.WRITE, versionKey);
        place(
                key,
                versionKey,
                WriteRecord.refersToValue(record) && !hasOwnLock(key, record)
                        ? inlined(key, record)
                        : record);
    }

    /// The bytes of the values that were moved out of DEFAULT.
    long fetchedBytes() {
        return fetchedBytes;
    }

    void finish() {
        translateAll();
        copies.writes().addAll(batch.writes());
        entries.forEach(
                (key, entry) -> copies.add(new EngineBatch.Write(Family.WRITE, key, entry)));
        values.forEach(
                (key, value) -> copies.add(new EngineBatch.Write(Family.DEFAULT, key, value)));
        stored.write(copies);
    }

    private void putChange(ByteSlice versionKey, ByteSlice written) {
        ByteSlice key = VersionKey.userKey(versionKey);
        ByteSlice record =
                WriteRecord.isShared(written) ? withLocalValue(key, versionKey, written) : written;
        if (frontier.covers(key)) {
            place(
                    key,
                    versionKey,
                    WriteRecord.refersToValue(record) ? inlined(key, record) : record);
        } else {
            if (frontier.isStarted() && WriteRecord.isDeletion(record)) {
                copyDeletedEntry(key, VersionKey.timestamp(versionKey));
            }
            batch.put(Family.WRITE, versionKey, record);
        }
    }

    /// Copies an unconverted key's entry to the history if its value is in DEFAULT. An ingested file may replace the entry of a
    /// deleted row, and garbage collection finds a value only through its record.
    private void copyDeletedEntry(ByteSlice key, Timestamp deletion) {
        ByteSlice entry = entry(NewestSection.key(key));
        if (entry != null
                && NewestSection.commit(entry).isBefore(deletion)
                && WriteRecord.refersToValue(NewestSection.record(entry))) {
            moveToHistory(key, entry, false);
        }
    }

    private void place(ByteSlice key, ByteSlice versionKey, ByteSlice record) {
        Timestamp commit = VersionKey.timestamp(versionKey);
        ByteSlice sectionKey = NewestSection.key(key);
        boolean isOfBatch = entries.containsKey(sectionKey);
        ByteSlice told = isOfBatch ? null : replaced.get(versionKey);
        ByteSlice before = told == null ? entry(sectionKey) : told.isEmpty() ? null : told;
        int order = before == null ? 1 : commit.compareTo(NewestSection.commit(before));
        // After a crash, older entries are replayed below the files that were ingested.
        if (order < 0 || WriteRecord.isDeletion(record)) {
            batch.put(Family.WRITE, versionKey, record);
        } else if (order == 0 || WriteRecord.isShared(record)) {
            // The sharer's own record may be there.
            batch.delete(Family.WRITE, versionKey);
        }
        if (order > 0 && before != null && WriteRecord.isPut(NewestSection.record(before))) {
            moveToHistory(key, before, isOfBatch);
        }
        if (order >= 0) {
            entries.put(sectionKey, NewestSection.entry(commit, record));
        }
    }

    private void moveToHistory(ByteSlice key, ByteSlice entry, boolean isOfBatch) {
        ByteSlice versionKey = VersionKey.encode(key, NewestSection.commit(entry));
        movedBytes += entry.length();
        // Right after the copy of a DELETE, the memtable inserts it without a search.
        if (isOfBatch || (movedBytes < COPIED_BYTES_MAX && frontier.covers(key))) {
            batch.put(Family.WRITE, versionKey, NewestSection.record(entry));
        } else if (frontier.covers(key)
                || !prevailsInHistory(versionKey, NewestSection.record(entry))) {
            copies.put(Family.WRITE, versionKey, NewestSection.record(entry));
            copiedBytes += entry.length();
            if (copiedBytes >= COPIED_BYTES_MAX) {
                stored.write(copies);
                copies = new EngineBatch();
                copiedBytes = 0;
            }
        }
    }

    private boolean prevailsInHistory(ByteSlice versionKey, ByteSlice ofSection) {
        ByteSlice twin = stored.get(Family.WRITE, versionKey);
        return twin != null
                && NewestSection.prevailing(versionKey, twin, ofSection, stored::get).equals(twin);
    }

    private void delete(ByteSlice versionKey) {
        batch.delete(Family.WRITE, versionKey);
        ByteSlice sectionKey = NewestSection.key(VersionKey.userKey(versionKey));
        if (recordIn(entry(sectionKey), versionKey) != null) {
            entries.put(sectionKey, null);
        }
    }

    /// A PUT with its value from DEFAULT inside, if that is small enough.
    private ByteSlice inlined(ByteSlice key, ByteSlice bytes) {
        WriteRecord record = WriteRecord.decode(bytes);
        ByteSlice valueKey = VersionKey.encode(key, record.start());
        ByteSlice ofBatch = values.get(valueKey);
        ByteSlice value =
                ofBatch != null || fetchedBytes >= FETCHED_BYTES_MAX
                        ? ofBatch
                        : stored.get(Family.DEFAULT, valueKey);
        // Checksums tell a value that a log entry had inline by its length.
        if (value == null
                || ShortValue.fits(value)
                || value.length() > ShortValue.STORED_BYTES_MAX) {
            return bytes;
        }
        if (ofBatch == null) {
            fetchedBytes += value.length();
            values.put(valueKey, null);
        } else {
            values.remove(valueKey);
        }
        return record.withValue(value).encode();
    }

    /// A shared record replaces the one at its timestamp. The leader made it from its own copy, which may have the value inline
    /// where this store has it in DEFAULT, or the other way round.
    private ByteSlice withLocalValue(ByteSlice key, ByteSlice versionKey, ByteSlice bytes) {
        ByteSlice local = recordIn(entry(NewestSection.key(key)), versionKey);
        if (local == null) {
            local = inHistory(versionKey);
        }
        return local == null || !WriteRecord.isPut(local)
                ? bytes
                : WriteRecord.decode(bytes).withValue(WriteRecord.inlineValue(local, 0)).encode();
    }

    private @Nullable ByteSlice inHistory(ByteSlice versionKey) {
        for (EngineBatch pending : List.of(batch, copies)) {
            for (EngineBatch.Write write : pending.writes().reversed()) {
                if (write.family() == Family.WRITE && write.key().equals(versionKey)) {
                    return write.value();
                }
            }
        }
        return stored.get(Family.WRITE, versionKey);
    }

    /// A commit by files removes its locks after it adds its records, and a lock refers to the value too.
    private boolean hasOwnLock(ByteSlice key, ByteSlice record) {
        ByteSlice locks = stored.get(Family.LOCK, key);
        return locks != null
                && LockRecord.decode(locks).belongsTo(WriteRecord.decode(record).start());
    }

    private @Nullable ByteSlice entry(ByteSlice sectionKey) {
        if (entries.containsKey(sectionKey)) {
            return entries.get(sectionKey);
        }
        return lookup == null ? stored.get(Family.WRITE, sectionKey) : lookup.entry(sectionKey);
    }

    private static @Nullable ByteSlice recordIn(@Nullable ByteSlice entry, ByteSlice versionKey) {
        return entry != null && NewestSection.commit(entry).equals(VersionKey.timestamp(versionKey))
                ? NewestSection.record(entry)
                : null;
    }
}
