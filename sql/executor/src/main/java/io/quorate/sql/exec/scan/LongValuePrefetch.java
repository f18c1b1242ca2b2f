package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.row.LongPieces;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValueReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes on the stored rows of a scan, and fetches the long values of several in one request.
///
/// It reads ahead only from a row whose long values are needed. Its batches grow, so that a scan
/// which ends early has fetched at most twice what it used.
final class LongValuePrefetch {
    private static final int BATCH_ROWS_MAX = 64;

    private final RowDecoder decoder;
    private final LongValueReader reader;
    private final Deque<KeyValue> ahead = new ArrayDeque<>(0);
    private int batchRows = 1;

    /// Whether reading ahead has met the end of the rows.
    private boolean isDrained;

    LongValuePrefetch(RowDecoder decoder, LongValueReader reader) {
        this.decoder = decoder;
        this.reader = reader;
    }

    /// Returns the next row of the source; null after the last.
    @Nullable KeyValue next(Supplier<@Nullable KeyValue> source) {
        if (hasReadAhead()) {
            return ahead.poll();
        }
        KeyValue first = source.get();
        if (first != null && !decoder.expectedReferences(first).isEmpty()) {
            int rowsMax = batchRows;
            batchRows = Math.min(BATCH_ROWS_MAX, 2 * batchRows);
            var _ =
                    StatementMemory.pages()
                            .read(
                                    rowsMax,
                                    LongValueReader.BATCH_BYTES_MAX,
                                    bytesMax -> fetch(first, source, rowsMax, bytesMax));
        }
        return first;
    }

    boolean hasReadAhead() {
        return isDrained || !ahead.isEmpty();
    }

    /// Returns the bytes of the values that it has fetched.
    private long fetch(
            KeyValue first, Supplier<@Nullable KeyValue> source, int rowsMax, long bytesMax) {
        List<ByteSlice> keys = new ArrayList<>();
        long bytes = 0;
        for (KeyValue row = first; row != null; ) {
            List<LongReference> references = decoder.expectedReferences(row);
            long rowBytes = row.value().length();
            for (LongReference each : references) {
                rowBytes += LongPieces.fetchedBytes(row.key(), each);
            }
            if (bytes + rowBytes > bytesMax) {
                break;
            }
            bytes += rowBytes;
            keys.addAll(LongPieces.keysOf(row.key(), references));
            row = ahead.size() + 1 < rowsMax ? readAhead(source) : null;
        }
        if (keys.size() > 1) {
            StatementMemory.need(bytes);
            reader.prefetch(keys);
        }
        return bytes;
    }

    private @Nullable KeyValue readAhead(Supplier<@Nullable KeyValue> source) {
        KeyValue row = source.get();
        if (row == null) {
            isDrained = true;
        } else {
            ahead.add(row);
        }
        return row;
    }

    /// Forgets the rows of a scan that has ended.
    void clear() {
        ahead.clear();
        isDrained = false;
    }
}
