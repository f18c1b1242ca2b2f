package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.Buckets;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Scans disjoint ranges one after the other. It opens them in batches that grow, whose first rows take one request to each
/// region.
final class RangeCursor implements RowCursor {
    private static final int BATCH_RANGES_MAX = 256;

    /// How many rows of each range come with its batch.
    private static final int FRONT_ROWS = 64;

    /// The same for a caller that reads all rows: a full page.
    private static final int PAGE_ROWS = 4_096;

    /// Under a LIMIT, the first batch supposes so many rows in each range.
    private static final int SUPPOSED_RANGE_ROWS = 16;

    private final StatementAccess statement;

    private final boolean reverse;
    private final int frontRows;
    private int expectedRows;
    private int batchRanges;
    private List<KeyRange> unopened;
    private Iterator<RowCursor> opened = Collections.emptyIterator();
    private @Nullable RowCursor cursor;

    /// Scans ranges of an index in the order of its columns.
    ///
    /// @param ranges as from [KeyRanges#ranges]
    /// @param expectedRows sizes the first pages; 0 if unknown
    static RowCursor of(
            StatementAccess statement,
            IndexDescriptor index,
            List<KeyRange> ranges,
            boolean reverse,
            int expectedRows) {
        return needsMerge(index, ranges)
                ? new BucketMerge(statement, ranges, index.hashBuckets(), reverse, expectedRows)
                : new RangeCursor(statement, ranges, reverse, expectedRows, FRONT_ROWS);
    }

    /// Scans ranges forwards for a caller that reads them to their ends, so that long ones share their requests too.
    static RowCursor ofAll(
            StatementAccess statement, IndexDescriptor index, List<KeyRange> ranges) {
        return needsMerge(index, ranges)
                ? new BucketMerge(statement, ranges, index.hashBuckets(), false, 0)
                : new RangeCursor(statement, ranges, false, 0, PAGE_ROWS);
    }

    private static boolean needsMerge(IndexDescriptor index, List<KeyRange> ranges) {
        return index.hashBuckets() != 0
                && !ranges.isEmpty()
                && !Buckets.isSameBucket(ranges.getFirst().start(), ranges.getLast().start());
    }

    private RangeCursor(
            StatementAccess statement,
            List<KeyRange> ranges,
            boolean reverse,
            int expectedRows,
            int frontRows) {
        this.frontRows = frontRows;
        this.statement = statement;
        this.unopened = ranges;
        this.batchRanges =
                expectedRows == 0
                        ? BATCH_RANGES_MAX
                        : Math.clamp(expectedRows / SUPPOSED_RANGE_ROWS, 1, BATCH_RANGES_MAX);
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
            closeCurrent();
            if (!opened.hasNext()) {
                if (unopened.isEmpty()) {
                    return null;
                }
                opened = openBatch().iterator();
            }
            cursor = opened.next();
        }
    }

    private List<RowCursor> openBatch() {
        int size = unopened.size();
        int count = Math.min(batchRanges, size);
        List<KeyRange> batch =
                reverse ? unopened.subList(size - count, size) : unopened.subList(0, count);
        unopened = reverse ? unopened.subList(0, size - count) : unopened.subList(count, size);
        batchRanges = Math.min(BATCH_RANGES_MAX, 2 * batchRanges);
        if (count == 1) {
            return List.of(statement.scan(batch.getFirst(), reverse, expectedRows));
        }
        int firstRows = expectedRows == 0 ? frontRows : Math.min(expectedRows, frontRows);
        List<RowCursor> cursors =
                statement.scan(batch, ScanOptions.ofShortRanges(reverse, expectedRows, firstRows));
        return reverse ? cursors.reversed() : cursors;
    }

    @Override
    public void close() {
        closeCurrent();
        opened.forEachRemaining(RowCursor::close);
    }

    private void closeCurrent() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
