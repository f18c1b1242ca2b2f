package io.quorate.txn.reference;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.MemoryPool;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.api.Transaction.RowCursor;
import io.quorate.txn.internal.ReferenceTable;
import java.util.concurrent.atomic.AtomicLong;

/// Holds one node's writers of a reference table to [ReferenceTable#BYTES_MAX]. Measuring reads the whole table, so small writes
/// share a measurement.
public final class SizeLimit {
    /// Other nodes write too, so a table can exceed its limit by this much for each node.
    private static final long UNMEASURED_BYTES_MAX = 256 << 10;

    /// What may be written before the next measurement.
    private final AtomicLong allowanceBytes = new AtomicLong();

    /// Counts written rows. False if the table has to be measured.
    public boolean allows(long bytes) {
        return bytes == 0 || allowanceBytes.addAndGet(-bytes) >= 0;
    }

    /// Throws 54000 if the rows exceed the limit.
    public void measure(ReferenceTable table, RowCursor rows) {
        long roomBytes = ReferenceTable.BYTES_MAX;
        for (KeyValue row = rows.next(); row != null; row = rows.next()) {
            Cancellation.step();
            roomBytes -= row.key().length() + row.value().length();
            if (roomBytes < 0) {
                throw MemoryPool.exceeded(
                                "table \"" + table.name() + "\"",
                                "reference table size",
                                ReferenceTable.BYTES_MAX)
                        .withHint(
                                "Delete rows, or make it an ordinary table with ALTER TABLE ... RESET (reference).");
            }
        }
        allowanceBytes.set(Math.min(roomBytes, UNMEASURED_BYTES_MAX));
    }
}
