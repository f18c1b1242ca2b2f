package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.api.Transaction.RowCursor;
import io.quorate.txn.internal.InternalTransaction;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans disjoint ranges one after the other, opening each only when it is reached.
final class RangeCursor implements RowCursor {
    private final InternalTransaction transaction;
    private final Iterator<KeyRange> ranges;
    private final boolean reverse;
    private int expectedRows;
    private @Nullable RowCursor cursor;

    /// @param ranges ascending
    /// @param expectedRows sizes the first pages; 0 if unknown
    RangeCursor(
            InternalTransaction transaction,
            List<KeyRange> ranges,
            boolean reverse,
            int expectedRows) {
        this.transaction = transaction;
        this.ranges = (reverse ? ranges.reversed() : ranges).iterator();
        this.reverse = reverse;
        this.expectedRows = expectedRows;
    }

    @Override
    public @Nullable KeyValue next() {
        while (true) {
            Cancellation.step();
            KeyValue found = cursor == null ? null : cursor.next();
            if (found != null) {
                expectedRows = Math.max(0, expectedRows - 1);
                return found;
            }
            close();
            if (!ranges.hasNext()) {
                return null;
            }
            cursor = transaction.scan(ranges.next(), reverse, expectedRows);
        }
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
