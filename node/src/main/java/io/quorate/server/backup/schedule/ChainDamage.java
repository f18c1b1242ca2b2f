package io.quorate.server.backup.schedule;

import io.quorate.common.codec.Codecs;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.Transaction;
import java.util.Objects;

/// Whether a schedule has found that its newest backups cannot be restored. Until a full backup has
/// replaced their chain, the [renewal][Duty#RENEWAL] is due, and there is no recovery point. Both
/// timestamps only grow, so the duties may report them in any order.
///
/// @param found the newest backup whose chain was found damaged
/// @param repaired the newest chain is known to begin at or after this timestamp
record ChainDamage(Timestamp found, Timestamp repaired) {
    static final ChainDamage NONE = new ChainDamage(Timestamp.ZERO, Timestamp.ZERO);

    private static final RecordTable<ChainDamage> TABLE =
            new RecordTable<>(ScheduleState.TABLE.prefix(), Codecs.versioned(1, ChainDamage.class));

    boolean needsRepair() {
        return found.isAfter(repaired);
    }

    ChainDamage foundAt(Timestamp at) {
        return new ChainDamage(Timestamp.max(found, at), repaired);
    }

    ChainDamage asRepaired() {
        return new ChainDamage(found, found);
    }

    /// Adds this state to the schedule's row, and returns the row's new state.
    ChainDamage mergeInto(Transaction transaction, BackupSchedule schedule) {
        StoredRecord<ChainDamage> row = TABLE.row(schedule.name() + "\0damage");
        ChainDamage stored = Objects.requireNonNullElse(row.read(transaction), NONE);
        ChainDamage merged =
                new ChainDamage(
                        Timestamp.max(found, stored.found),
                        Timestamp.max(repaired, stored.repaired));
        if (!merged.equals(stored)) {
            row.write(transaction, merged);
        }
        return merged;
    }
}
