package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.row.LongReference;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A scan that can look ahead, to tell a small table from a large one without another request.
final class PeekedRows {
    private static final int FIRST_PAGE_ROWS = 1_024;

    private final Transaction.RowCursor cursor;
    private final Deque<KeyValue> ahead = new ArrayDeque<>();
    private long rows;
    private long bytes;

    PeekedRows(Transaction reader, KeyRange range) {
        cursor = reader.statement().scan(range, false, FIRST_PAGE_ROWS);
    }

    /// Whether the range has more than so many bytes. Asked once, at first.
    boolean exceeds(long bytesMax) {
        for (long seen = 0; seen <= bytesMax; ) {
            KeyValue row = cursor.next();
            if (row == null) {
                return false;
            }
            ahead.add(row);
            seen += row.key().length() + LongReference.wholeBytes(row.value());
        }
        return true;
    }

    /// Hands over rows until so many rows or bytes have been read in all.
    void read(long rowsMax, long bytesMax, Consumer<KeyValue> reader) {
        while (rows < rowsMax && bytes < bytesMax) {
            KeyValue row = ahead.isEmpty() ? cursor.next() : ahead.remove();
            if (row == null) {
                return;
            }
            rows++;
            bytes += row.key().length() + LongReference.wholeBytes(row.value());
            reader.accept(row);
        }
    }

    /// The key of the first unread row; null at the end.
    @Nullable ByteSlice nextKey() {
        KeyValue row = ahead.isEmpty() ? cursor.next() : ahead.remove();
        if (row == null) {
            return null;
        }
        ahead.addFirst(row);
        return row.key();
    }

    long rows() {
        return rows;
    }

    long bytes() {
        return bytes;
    }

    void close() {
        ahead.clear();
        cursor.close();
    }
}
