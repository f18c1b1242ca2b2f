package io.quorate.txn.reference;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.MemoryPool;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.Transaction.RowCursor;

/// Counts the rows of a table against [ReferenceTable#BYTES_MAX].
public final class SizeLimit {
    private long bytes;

    SizeLimit() {}

    /// Throws 54000 if the rows exceed the limit.
    public static void check(ReferenceTable table, RowCursor rows) {
        SizeLimit size = new SizeLimit();
        for (KeyValue row = rows.next(); row != null; row = rows.next()) {
            Cancellation.step();
            if (!size.add(row)) {
                throw MemoryPool.exceeded(
                                "table \"" + table.name() + "\"",
                                "reference table size",
                                ReferenceTable.BYTES_MAX)
                        .withHint("Delete rows first, or leave it an ordinary table.");
            }
        }
    }

    /// Returns whether the rows so far are within the limit.
    boolean add(KeyValue row) {
        bytes += row.key().length() + row.value().length();
        return bytes <= ReferenceTable.BYTES_MAX;
    }
}
