package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;

/// A restore of one database or table, stored under `bi` and its id. It is remembered for a week.
///
/// @param start the rows are committed just after it, however often they are sent
/// @param firstStorage the tables have this storage number and those that follow, in order of their old oids
/// @param tables how many numbers that are; a database's large objects count as its last table
record PartialRestoreState(Timestamp start, long firstStorage, int tables, boolean isFinished) {
    private static final RecordTable<PartialRestoreState> TABLE =
            new RecordTable<>(ByteSlice.utf8("bi"), Codecs.versioned(1, PartialRestoreState.class));
    private static final long REMEMBERED_MILLIS = 7 * 24 * 3_600_000L;

    static StoredRecord<PartialRestoreState> row(long id) {
        return TABLE.row(id);
    }

    static void forgetOld(Transaction transaction) {
        long oldestMillis = transaction.start().millis() - REMEMBERED_MILLIS;
        TABLE.deleteIf(transaction, (_, state) -> state.start.millis() < oldestMillis);
    }

    PartialRestoreState finished() {
        return new PartialRestoreState(start, firstStorage, tables, true);
    }

    /// Whether a key lies in the storage of its tables.
    boolean covers(ByteSlice key) {
        if (!key.startsWith(Keys.ROWS) || key.length() < Keys.INDEX_PREFIX_BYTES) {
            return false;
        }
        long storage =
                Integer.toUnsignedLong(new ByteReader(key.slice(Keys.ROWS.length())).getInt());
        return storage >= firstStorage && storage < firstStorage + tables;
    }
}
