package io.quorate.sql.internal.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.txn.internal.RecordTable;
import io.quorate.txn.internal.Transaction;
import java.util.List;

/// The end of the chain that a schedule extends, stored under `bc` and the name of its location. A
/// command recognizes the location by this backup, since it may reach it under another name.
///
/// @param backup the id of the schedule's last backup
/// @param untilMillis the oracle's time until which the schedule needs the history after that backup
public record ScheduledChain(@Fixed long backup, long untilMillis) {
    private static final RecordTable<ScheduledChain> TABLE =
            new RecordTable<>(ByteSlice.utf8("bc"), Codecs.versioned(1, ScheduledChain.class));

    /// Lists the chains whose time has not ended.
    public static List<JobControl.Scheduled> current(Transaction transaction) {
        long nowMillis = transaction.start().millis();
        return TABLE.readAll(transaction).values().stream()
                .filter(chain -> chain.untilMillis > nowMillis)
                .map(chain -> new JobControl.Scheduled(chain.backup, chain.untilMillis - nowMillis))
                .toList();
    }

    public void write(Transaction transaction, String location) {
        TABLE.row(location).write(transaction, this);
    }
}
