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
/// [ClusterIdentity], since retention has no other proof for such a backup. Otherwise it goes an hour
/// after its release, because a schedule leaves one a minute, and each backup reads them all.
///
/// @param at the safe point stays at or below it; the highest timestamp once it is released
/// @param untilMillis in the oracle's time
record Hold(Timestamp at, long untilMillis) {
    private static final RecordTable<Hold> TABLE =
            new RecordTable<>(ByteSlice.utf8("bh"), Codecs.versioned(1, Hold.class));
    private static final long REMEMBERED_MILLIS = 7 * 24 * 3_600_000L;
    private static final long RELEASED_MILLIS = 3_600_000L;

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

    /// Ends the hold of a backup, if it has one.
    static void release(Transaction transaction, long backup) {
        Hold hold = row(backup).read(transaction);
        if (hold != null) {
            boolean isNamed = hold.at.isAfter(ClusterIdentity.namedSince(transaction));
            long endMillis = Math.min(hold.untilMillis, transaction.start().millis());
            Hold released = new Hold(isNamed ? Timestamp.MAX : hold.at, endMillis);
            if (!released.equals(hold)) {
                row(backup).write(transaction, released);
            }
        }
    }

    static void forgetOld(Transaction transaction) {
        long nowMillis = transaction.start().millis();
        Timestamp named = ClusterIdentity.namedSince(transaction);
        TABLE.deleteIf(
                transaction,
                (_, hold) ->
                        hold.at.isAfter(named)
                                && nowMillis - hold.untilMillis
                                        > (hold.at.equals(Timestamp.MAX)
                                                ? RELEASED_MILLIS
                                                : REMEMBERED_MILLIS));
    }
}
