package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;

/// The rows that the cluster's restore has written, stored under `bp` from cluster version 4.
///
/// @param start that of the [RestoreState] to which it belongs
record RestoreProgress(Timestamp start, JobControl.Restored restored) {
    private static final StoredRecord<RestoreProgress> ROW =
            new StoredRecord<>(ByteSlice.utf8("bp"), Codecs.versioned(1, RestoreProgress.class));

    /// Stores this unless the restore has come further, and returns the further of the two.
    JobControl.Restored advance(Transaction transaction) {
        RestoreProgress stored = ROW.read(transaction);
        if (stored != null
                && stored.start.equals(start)
                && stored.restored.end().compareTo(restored.end()) >= 0) {
            return stored.restored;
        }
        ROW.write(transaction, this);
        return restored;
    }
}
