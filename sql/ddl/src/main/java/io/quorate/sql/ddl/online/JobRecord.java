package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.RecordTable;
import java.util.Objects;
import java.util.function.LongPredicate;

/// The stored progress of an index build, under `mj` and the index's oid.
///
/// @param replaces the oid of the index that REINDEX exchanges it for; 0 for a new index
/// @param nextKey rows below this key have their entries; empty at the start
record JobRecord(long replaces, ByteSlice nextKey, long rowsDone) {
    private static final RecordTable<JobRecord> TABLE =
            new RecordTable<>(ByteSlice.utf8("mj"), Codecs.versioned(1, JobRecord.class));

    static JobRecord begun(long replaces) {
        return new JobRecord(replaces, ByteSlice.EMPTY, 0);
    }

    /// A build without a record starts from the first row.
    static JobRecord read(InternalTransaction transaction, long index) {
        return Objects.requireNonNullElse(TABLE.row(index).read(transaction), begun(0));
    }

    void write(InternalTransaction transaction, long index) {
        TABLE.row(index).write(transaction, this);
    }

    /// Deletes the records of the indexes that are not being built.
    static void deleteUnless(InternalTransaction transaction, LongPredicate isBeingBuilt) {
        TABLE.deleteIf(transaction, (index, _) -> !isBeingBuilt.test(index.getLong(0)));
    }
}
