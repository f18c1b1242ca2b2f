package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Shows keys that are not converted as the newest section will: each user key with the entry of its newest change.
final class UnconvertedCursor implements Cursor {
    /// Steps among the records of one key before a seek.
    private static final int STEPS_MAX = 8;

    /// After a move forwards it is on the current record; after one backwards, before the records of the current key.
    private final Cursor records;

    private boolean isReverse;
    private ByteSlice prefix = ByteSlice.EMPTY;
    private @Nullable ByteSlice entry;

    /// @param records all of WRITE, by version keys
    UnconvertedCursor(Cursor records) {
        this.records = records;
    }

    @Override
    public boolean valid() {
        return entry != null;
    }

    @Override
    public boolean gaveUp() {
        return records.gaveUp();
    }

    @Override
    public void seek(ByteSlice key) {
        records.seek(VersionKey.prefix(key));
        findForwards();
    }

    @Override
    public void seekForPrevious(ByteSlice key) {
        records.seekForPrevious(VersionKey.encode(key, Timestamp.ZERO));
        findBackwards();
    }

    @Override
    public void seekToFirst() {
        records.seekToFirst();
        findForwards();
    }

    @Override
    public void seekToLast() {
        records.seekToLast();
        findBackwards();
    }

    @Override
    public void next() {
        for (int steps = 0; steps < STEPS_MAX && isOnKey(); steps++) {
            records.next();
        }
        if (isReverse || isOnKey()) {
            records.seek(VersionKey.withTimestamp(prefix, Timestamp.ZERO).successor());
        }
        findForwards();
    }

    @Override
    public void previous() {
        if (!isReverse) {
            records.seekForPrevious(prefix);
        }
        findBackwards();
    }

    @Override
    public ByteSlice key() {
        return VersionKey.userKeyOf(prefix);
    }

    @Override
    public ByteSlice value() {
        return Check.present(entry, "the cursor is valid");
    }

    @Override
    public void close() {
        records.close();
    }

    private void findForwards() {
        isReverse = false;
        entry = null;
        while (entry == null && records.valid()) {
            Cancellation.step();
            prefix = VersionKey.prefixOf(records.key());
            entry = KeyRecords.firstChange(records, prefix);
        }
    }

    private void findBackwards() {
        isReverse = true;
        entry = null;
        while (entry == null && records.valid()) {
            Cancellation.step();
            prefix = VersionKey.prefixOf(records.key());
            for (int steps = 0; steps < STEPS_MAX && isOnKey(); steps++) {
                ByteSlice record = records.value();
                if (WriteRecord.isChange(record)) {
                    entry = NewestSection.entry(VersionKey.timestamp(records.key()), record);
                }
                records.previous();
            }
            if (isOnKey()) {
                records.seek(prefix);
                entry = KeyRecords.firstChange(records, prefix);
                if (!records.gaveUp()) {
                    records.seekForPrevious(prefix);
                }
            }
        }
        if (records.gaveUp()) {
            entry = null;
        }
    }

    private boolean isOnKey() {
        return KeyRecords.isOn(records, prefix);
    }
}
