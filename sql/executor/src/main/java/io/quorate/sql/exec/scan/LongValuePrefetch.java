package io.quorate.sql.exec.scan;

import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes on stored or decoded rows, and fetches the long values of several in one request.
///
/// It reads ahead only from a row whose long values are needed. Its batches grow, so that a reader
/// who ends early has fetched at most twice what it used.
final class LongValuePrefetch<R> {
    private static final int BATCH_ROWS_MAX = 64;

    /// Describes the rows that are passed on.
    interface Rows<R> {
        /// Returns the long values of a row that are worth fetching ahead.
        List<LongValue> expectedValues(R row);

        /// Returns about the bytes of a row without its long values.
        long bytesOf(R row);
    }

    private final Rows<R> rows;
    private final LongValueReader reader;
    private final Deque<R> ahead = new ArrayDeque<>(0);
    private int batchRows = 1;

    /// Whether reading ahead has met the end of the rows.
    private boolean isDrained;

    LongValuePrefetch(Rows<R> rows, LongValueReader reader) {
        this.rows = rows;
        this.reader = reader;
    }

    /// Returns the next row of the source; null after the last.
    @Nullable R next(Supplier<@Nullable R> source) {
        if (hasReadAhead()) {
            return poll();
        }
        R first = source.get();
        if (first != null && !rows.expectedValues(first).isEmpty()) {
            fetchFrom(first, source, 0);
        }
        return first;
    }

    boolean hasReadAhead() {
        return isDrained || !ahead.isEmpty();
    }

    /// Returns the next row that was read ahead; null at the end of the source.
    @Nullable R poll() {
        return ahead.poll();
    }

    /// Fetches the values of a row, and of the rows that it reads ahead from the source.
    ///
    /// @param wantedRows how many rows will be used, with the first; 0 or less if that is unknown
    void fetchFrom(R first, Supplier<@Nullable R> source, long wantedRows) {
        int rowsMax = (int) Math.min(BATCH_ROWS_MAX, wantedRows > 0 ? wantedRows : batchRows);
        batchRows = Math.min(BATCH_ROWS_MAX, 2 * rowsMax);
        var _ =
                StatementMemory.pages()
                        .read(
                                rowsMax,
                                LongValueReader.BATCH_BYTES_MAX,
                                bytesMax -> fetch(first, source, rowsMax, bytesMax));
    }

    /// Returns the bytes of the values that it has fetched.
    private long fetch(R first, Supplier<@Nullable R> source, int rowsMax, long bytesMax) {
        List<LongValue> values = new ArrayList<>();
        long bytes = 0;
        for (R row = first; row != null; ) {
            List<LongValue> expected = rows.expectedValues(row);
            long rowBytes = rows.bytesOf(row);
            for (LongValue each : expected) {
                rowBytes += each.fetchedBytes();
            }
            if (bytes + rowBytes > bytesMax) {
                break;
            }
            bytes += rowBytes;
            values.addAll(expected);
            row = ahead.size() + 1 < rowsMax ? readAhead(source) : null;
        }
        StatementMemory.need(bytes);
        if (values.size() > 1) {
            reader.prefetch(values);
        }
        return bytes;
    }

    private @Nullable R readAhead(Supplier<@Nullable R> source) {
        R row = source.get();
        if (row == null) {
            isDrained = true;
        } else {
            ahead.add(row);
        }
        return row;
    }

    /// Forgets the rows of a source that has ended.
    void clear() {
        ahead.clear();
        isDrained = false;
    }
}
