package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;
import java.util.List;

/// A backup's limit on garbage collection, stored under `bh` and the backup's id. The record outlives the limit by a
/// week, as proof that the backup was taken from this cluster. It stays if it is older than the
/// [ClusterIdentity], since retention has no other proof for such a backup.
///
/// @param at the safe point stays at or below it
/// @param untilMillis in the oracle's time
record Hold(Timestamp at, long untilMillis) {
    private static final RecordTable<Hold> TABLE =
            new RecordTable<>(ByteSlice.utf8("bh"), Codecs.versioned(1, Hold.class));
    private static final long REMEMBERED_MILLIS = 7 * 24 * 3_600_000L;

    static StoredRecord<Hold> row(long backup) {
        return TABLE.row(backup);
    }

    /// Returns those of the backups that still have a record.
    static List<Long> recorded(Transaction transaction, List<Long> backups) {
        return backups.stream().filter(backup -> row(backup).read(transaction) != null).toList();
    }

    /// The lowest timestamp that is held at that time.
    static Timestamp lowest(Transaction transaction, long nowMillis) {
        return TABLE.readAll(transaction).values().stream()
                .filter(hold -> hold.untilMillis > nowMillis)
                .map(Hold::at)
                .reduce(Timestamp.MAX, Timestamp::min);
    }

    static void forgetOld(Transaction transaction) {
        long oldestMillis = transaction.start().millis() - REMEMBERED_MILLIS;
        Timestamp named = ClusterIdentity.namedSince(transaction);
        TABLE.deleteIf(
                transaction,
                (_, hold) -> hold.untilMillis < oldestMillis && hold.at.isAfter(named));
    }
}
