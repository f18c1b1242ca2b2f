package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codecs;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.Transaction;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The stored progress of an index build, under `mj` and the index's oid.
///
/// @param replaces the oid of the index that REINDEX exchanges it for; 0 for a new index
/// @param nextKey rows below this key have their entries; empty at the start
/// @param resumptions how often a node has taken the job over since this checkpoint; null for never
record JobRecord(
        long replaces, ByteSlice nextKey, long rowsDone, @Added(1) @Nullable Integer resumptions) {
    private static final RecordTable<JobRecord> TABLE =
            new RecordTable<>(ByteSlice.utf8("mj"), Codecs.versioned(1, JobRecord.class));

    static JobRecord begun(long replaces) {
        return new JobRecord(replaces, ByteSlice.EMPTY, 0, null);
    }

    /// A build without a record starts from the first row.
    static JobRecord read(Transaction transaction, long index) {
        return Objects.requireNonNullElse(TABLE.row(index).read(transaction), begun(0));
    }

    /// Counts one more resumption, and returns their number.
    static int countResumption(Transaction transaction, long index) {
        JobRecord record = read(transaction, index);
        int count = Objects.requireNonNullElse(record.resumptions, 0) + 1;
        new JobRecord(record.replaces, record.nextKey, record.rowsDone, count)
                .write(transaction, index);
        return count;
    }

    void write(Transaction transaction, long index) {
        TABLE.row(index).write(transaction, this);
    }

    /// Deletes the records of the indexes that are not being built.
    static void deleteUnless(Transaction transaction, LongPredicate isBeingBuilt) {
        TABLE.deleteIf(transaction, (index, _) -> !isBeingBuilt.test(index.getLong(0)));
    }
}
