package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineBatch.Write;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.ShortValue;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates one batch of writes by version keys into writes to the sections, a user key at a time.
/// A new change moves the one before it to the history, and takes its value out of DEFAULT. Nobody
/// else may write these keys meanwhile, and each is added once.
final class SectionWriter {
    /// Replaced versions are written ahead of the batch in pieces of this size. A record in both sections shows once.
    private static final int COPIED_BYTES_MAX = 4 << 20;

    /// The limit on the values that one batch reads from DEFAULT. Further ones stay there.
    private static final int FETCHED_BYTES_MAX = 32 << 20;

    private final StorageEngine stored;

    private final Generations generations;

    // The translated writes. Each list ascends by user key, which shortens the memtable's searches.
    private final List<Write> values = new ArrayList<>();
    private final List<Write> locks = new ArrayList<>();
    private final List<Write> entries = new ArrayList<>();
    private final List<Write> history = new ArrayList<>();

    /// Set while a large batch is translated.
    private @Nullable SectionLookup lookup;

    private EngineBatch copies = new EngineBatch();
    private long movedBytes;
    private long copiedBytes;
    private long fetchedBytes;

    // Of the key that is being translated.
    private ByteSlice key = ByteSlice.EMPTY;
    private @Nullable ByteSlice knownSectionKey;
    private int firstValue;
    private int firstInHistory;
    private boolean isEntryWritten;
    private @Nullable ByteSlice writtenEntry;

    SectionWriter(StorageEngine stored, Generations generations) {
        this.stored = stored;

        this.generations = generations;
    }

    void addAll(KeyedWrites writes) {
        if (writes.lookups() < SectionLookup.KEYS_MIN) {
            writes.keys().forEach(this::translate);
            return;
        }
        try (EngineSnapshot before = stored.snapshot();
                SectionLookup sorted = new SectionLookup(before)) {
            lookup = sorted;
            writes.keys().forEach(this::translate);
        } finally {
            lookup = null;
        }
    }

    /// Moves a key's newest change from the first generation to the newest section, unless that has
    /// a later one.
    void promote(ByteSlice userKey, ByteSlice entry) {
        beginKey(userKey);
        ByteSlice versionKey = VersionKey.encode(key, NewestSection.commit(entry));
        ByteSlice record = NewestSection.record(entry);
        ByteSlice twin = WriteRecord.refersToValue(record) ? recordIn(entry(), versionKey) : null;
        if (twin != null) {
            record = NewestSection.prevailing(versionKey, record, twin, stored::get);
        }
        history.add(new Write(Family.WRITE, Generation.FIRST.storedKey(versionKey), null));
        place(
                versionKey,
                WriteRecord.refersToValue(record) && !hasOwnLock(record) ? inlined(record) : record,
                isEntryOutdatedInHistory(versionKey) ? ByteSlice.EMPTY : null);
        endKey();
    }

    /// The bytes of the values that were moved out of DEFAULT.
    long fetchedBytes() {
        return fetchedBytes;
    }

    /// Writes the batch, together with these writes to STATE.
    void finish(List<Write> state) {
        for (List<Write> part : List.of(values, locks, entries, history, state)) {
            copies.writes().addAll(part);
        }
        stored.write(copies);
    }

    private void translate(KeyedWrites.Write first) {
        beginKey(first.key());
        Write lastLock = null;
        for (KeyedWrites.Write keyed = first; keyed != null; keyed = keyed.next()) {
            knownSectionKey = knownSectionKey == null ? keyed.sectionKey() : knownSectionKey;
            Write write = keyed.stored();
            ByteSlice value = write.value();
            if (write.family() == Family.DEFAULT) {
                values.add(write);
            } else if (write.family() == Family.LOCK) {
                lastLock = write;
            } else if (value == null) {
                delete(write.key());
            } else if (WriteRecord.isChange(value)) {
                putChange(write.key(), value, keyed.replaced());
            } else {
                putInHistory(write.key(), value);
            }
        }
        // A batch is atomic, so no reader could see the key's earlier locks.
        if (lastLock != null) {
            locks.add(lastLock);
        }
        endKey();
    }

    private void beginKey(ByteSlice userKey) {
        key = userKey;
        knownSectionKey = null;
        firstValue = values.size();
        firstInHistory = history.size();
        isEntryWritten = false;
    }

    private void endKey() {
        if (isEntryWritten) {
            entries.add(new Write(Family.WRITE, sectionKey(), writtenEntry));
        }
    }

    private void putChange(ByteSlice versionKey, ByteSlice written, @Nullable ByteSlice replaced) {
        ByteSlice record =
                WriteRecord.isShared(written) ? withLocalValue(versionKey, written) : written;
        place(versionKey, WriteRecord.refersToValue(record) ? inlined(record) : record, replaced);
    }

    private void place(ByteSlice versionKey, ByteSlice record, @Nullable ByteSlice replaced) {
        Timestamp commit = VersionKey.timestamp(versionKey);
        boolean isOfBatch = isEntryWritten;
        ByteSlice before =
                isOfBatch || replaced == null ? entry() : replaced.isEmpty() ? null : replaced;
        int order = before == null ? 1 : commit.compareTo(NewestSection.commit(before));
        // An older change gains a sharer, or is replayed below a file that was ingested.
        if (order < 0) {
            history.add(holderOf(versionKey).put(versionKey, record, Timestamp.ZERO));
        } else if (WriteRecord.isDeletion(record)) {
            putInHistory(versionKey, record);
        } else if (order == 0 || WriteRecord.isShared(record)) {
            // The sharer's own record may be there.
            deleteInHistory(versionKey);
        }
        if (order > 0 && before != null && WriteRecord.isPut(NewestSection.record(before))) {
            moveToHistory(before, commit, isOfBatch);
        }
        if (order >= 0) {
            writeEntry(NewestSection.entry(commit, record));
        }
    }

    private void moveToHistory(ByteSlice entry, Timestamp replacedAt, boolean isOfBatch) {
        ByteSlice versionKey = VersionKey.encode(key, NewestSection.commit(entry));
        ByteSlice record = NewestSection.record(entry);
        Write put = generations.open().put(versionKey, record, replacedAt);
        movedBytes += entry.length();
        // Right after the copy of a DELETE, the memtable inserts it without a search.
        if (isOfBatch || movedBytes < COPIED_BYTES_MAX) {
            history.add(put);
        } else {
            copies.add(put);
            copiedBytes += entry.length();
            if (copiedBytes >= COPIED_BYTES_MAX) {
                stored.write(copies);
                copies = new EngineBatch();
                copiedBytes = 0;
            }
        }
    }

    /// Returns whether the key's entry precedes a change, and the history has a later form of that
    /// entry, which moving it would overwrite. Only a key that is not converted can have one.
    private boolean isEntryOutdatedInHistory(ByteSlice change) {
        ByteSlice entry = generations.isStarted() ? null : entry();
        if (entry == null || !NewestSection.commit(entry).isBefore(VersionKey.timestamp(change))) {
            return false;
        }
        ByteSlice versionKey = VersionKey.encode(key, NewestSection.commit(entry));
        ByteSlice twin = storedInHistory(versionKey);
        return twin != null
                && NewestSection.prevailing(
                                versionKey, twin, NewestSection.record(entry), stored::get)
                        .equals(twin);
    }

    private void delete(ByteSlice versionKey) {
        deleteInHistory(versionKey);
        if (recordIn(entry(), versionKey) != null) {
            writeEntry(null);
        }
    }

    private void putInHistory(ByteSlice versionKey, ByteSlice record) {
        history.add(generations.open().put(versionKey, record, Timestamp.ZERO));
    }

    /// Returns the generation in which a record of the history is rewritten. In a later one than
    /// before, it could outlive a deletion that hides it.
    private Generation holderOf(ByteSlice versionKey) {
        if (generations.isStarted() && pendingInHistory(versionKey) == null) {
            for (Generation generation :
                    generations.since(VersionKey.timestamp(versionKey)).reversed()) {
                if (stored.get(Family.WRITE, generation.storedKey(versionKey)) != null) {
                    return generation;
                }
            }
        }
        return generations.open();
    }

    private void deleteInHistory(ByteSlice versionKey) {
        for (Generation generation : generations.since(VersionKey.timestamp(versionKey))) {
            history.add(new Write(Family.WRITE, generation.storedKey(versionKey), null));
        }
    }

    /// A PUT with its value from DEFAULT inside, if that is small enough.
    private ByteSlice inlined(ByteSlice bytes) {
        if (WriteRecord.isKeptApart(bytes)) {
            return bytes;
        }
        WriteRecord record = WriteRecord.decode(bytes);
        ByteSlice valueKey = VersionKey.encode(key, record.start());
        List<Write> ofKey = values.subList(firstValue, values.size());
        Write pending = lastTo(valueKey, ofKey);
        ByteSlice ofBatch = pending == null ? null : pending.value();
        ByteSlice value =
                ofBatch != null || fetchedBytes >= FETCHED_BYTES_MAX
                        ? ofBatch
                        : stored.get(Family.DEFAULT, valueKey);
        // Checksums tell a value that a log entry had inline by its length.
        if (value == null || !ShortValue.mayBeInEitherPlace(value)) {
            return bytes;
        }
        if (ofBatch == null) {
            fetchedBytes += value.length();
            values.add(new Write(Family.DEFAULT, valueKey, null));
        } else {
            ofKey.removeIf(write -> write.key().equals(valueKey));
        }
        return record.withValue(value).encode();
    }

    /// A shared record replaces the one at its timestamp. The leader made it from its own copy, which may have the value inline
    /// where this store has it in DEFAULT, or the other way round.
    private ByteSlice withLocalValue(ByteSlice versionKey, ByteSlice bytes) {
        ByteSlice local = recordIn(entry(), versionKey);
        if (local == null) {
            local = inHistory(versionKey);
        }
        return local == null || !WriteRecord.isPut(local)
                ? bytes
                : WriteRecord.decode(bytes).withValue(WriteRecord.inlineValue(local, 0)).encode();
    }

    /// Returns a record of the history as it is after the writes so far.
    private @Nullable ByteSlice inHistory(ByteSlice versionKey) {
        Write pending = pendingInHistory(versionKey);
        return pending == null
                ? storedInHistory(versionKey)
                : generations.open().recordIn(pending.value());
    }

    /// Returns the batch's last write of a record to the open generation.
    private @Nullable Write pendingInHistory(ByteSlice versionKey) {
        ByteSlice storedKey = generations.open().storedKey(versionKey);
        Write pending = lastTo(storedKey, history.subList(firstInHistory, history.size()));
        return pending == null ? lastTo(storedKey, copies.writes()) : pending;
    }

    private @Nullable ByteSlice storedInHistory(ByteSlice versionKey) {
        return generations.get(versionKey, stored::get);
    }

    /// A commit by files removes its locks after it adds its records, and a lock refers to the value too.
    private boolean hasOwnLock(ByteSlice record) {
        return LockRecord.hasLockOf(
                stored.get(Family.LOCK, key), WriteRecord.decode(record).start());
    }

    /// Returns the key's entry as it is after the writes so far.
    private @Nullable ByteSlice entry() {
        if (isEntryWritten) {
            return writtenEntry;
        }
        ByteSlice sectionKey = sectionKey();
        return lookup == null ? stored.get(Family.WRITE, sectionKey) : lookup.entry(sectionKey);
    }

    private ByteSlice sectionKey() {
        return knownSectionKey == null ? NewestSection.key(key) : knownSectionKey;
    }

    private void writeEntry(@Nullable ByteSlice entry) {
        isEntryWritten = true;
        writtenEntry = entry;
    }

    private static @Nullable Write lastTo(ByteSlice storedKey, List<Write> writes) {
        for (Write write : writes.reversed()) {
            if (write.key().equals(storedKey)) {
                return write;
            }
        }
        return null;
    }

    private static @Nullable ByteSlice recordIn(@Nullable ByteSlice entry, ByteSlice versionKey) {
        return entry != null && NewestSection.isAt(entry, versionKey)
                ? NewestSection.record(entry)
                : null;
    }
}
