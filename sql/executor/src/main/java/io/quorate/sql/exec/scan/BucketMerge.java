package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.row.Buckets;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Scans ranges in several buckets of a hash-sharded index, and merges their rows into the order of the index's columns.
///
/// It reads in rounds. When one range has no rows left in memory, a round fetches a page of each range that has at most
/// half a page left, so the number of round trips does not grow with the number of buckets. A range is opened no later than
/// when the merge reaches its first possible key.
final class BucketMerge implements RowCursor {
    /// Of all ranges together, unless a LIMIT says how many are wanted.
    private static final int FIRST_ROUND_ROWS = 1_024;

    private static final int FIRST_PAGE_ROWS_MIN = 16;

    /// Under a LIMIT, a page has twice its share of the rows and so many more: buckets differ by chance.
    private static final int SPARE_ROWS = 8;

    /// Below the size from which a cursor reads ahead.
    private static final int PAGE_ROWS_MAX = 4_000;

    private static final int OPENED_RANGES_MAX = 256;

    /// Of the pages of all open ranges. Each range holds at least one row, however large.
    private static final long PAGES_BYTES_MAX = Transaction.SCAN_EACH_BYTES_MAX / 2;

    private final StatementAccess statement;
    private final boolean reverse;

    private final Comparator<ByteSlice> order;

    /// In the order in which the merge reaches them.
    private final Deque<Part> unopened;

    /// The open ranges that have rows in memory, by their next row.
    private final PriorityQueue<Part> ready;

    /// The range whose last row in memory was just returned, if it may have more.
    private @Nullable Part drained;

    private int pageRows;
    private int openedRanges;

    /// The average in the last round that had rows.
    private long rowBytes = 1;

    private static final class Part {
        /// What is left to fetch; null for nothing.
        private @Nullable KeyRange rest;

        /// The key at which the scan of the range begins; null for the end of its bucket.
        private final @Nullable ByteSlice bound;

        private final Deque<KeyValue> rows = new ArrayDeque<>(0);

        Part(KeyRange range, boolean reverse) {
            rest = range;
            ByteSlice key = reverse ? range.end() : range.start();
            bound = key != null && Buckets.isSameBucket(range.start(), key) ? key : null;
        }

        KeyRange rest() {
            return Check.present(rest, "a range that has ended is not read");
        }
    }

    /// @param ranges disjoint and not empty, each within one bucket
    /// @param expectedRows sizes the first pages; 0 if unknown
    BucketMerge(
            StatementAccess statement,
            List<KeyRange> ranges,
            int buckets,
            boolean reverse,
            int expectedRows) {
        this.statement = statement;
        this.reverse = reverse;

        order = reverse ? Buckets.BY_COLUMNS.reversed() : Buckets.BY_COLUMNS;
        List<Part> parts = new ArrayList<>(ranges.size());
        ranges.forEach(range -> parts.add(new Part(range, reverse)));
        parts.sort(this::compareBounds);
        unopened = new ArrayDeque<>(parts);
        ready =
                new PriorityQueue<>(
                        Comparator.comparing(part -> part.rows.getFirst().key(), order));
        int sharers = Math.min(buckets, ranges.size());
        pageRows =
                expectedRows == 0
                        ? Math.max(FIRST_PAGE_ROWS_MIN, FIRST_ROUND_ROWS / sharers)
                        : Math.clamp(2L * expectedRows / sharers + SPARE_ROWS, 1, expectedRows);
        openedRanges = expectedRows == 0 ? OPENED_RANGES_MAX : buckets;
    }

    private int compareBounds(Part one, Part other) {
        return one.bound == null || other.bound == null
                ? Boolean.compare(other.bound == null, one.bound == null)
                : order.compare(one.bound, other.bound);
    }

    @Override
    public @Nullable KeyValue next() {
        Cancellation.step();
        while (drained != null || hasReachedUnopened()) {
            fetchRound();
        }
        Part first = ready.poll();
        if (first == null) {
            return null;
        }
        KeyValue row = first.rows.removeFirst();
        if (!first.rows.isEmpty()) {
            ready.add(first);
        } else if (first.rest != null) {
            drained = first;
        }
        return row;
    }

    private boolean hasReachedUnopened() {
        Part next = unopened.peekFirst();
        Part first = ready.peek();
        return next != null
                && (first == null
                        || next.bound == null
                        || order.compare(next.bound, first.rows.getFirst().key()) <= 0);
    }

    private void fetchRound() {
        Cancellation.check();
        List<Part> due = new ArrayList<>();
        if (drained != null) {
            due.add(drained);
            drained = null;
            pageRows = Math.clamp(2L * pageRows, FIRST_PAGE_ROWS_MIN, PAGE_ROWS_MAX);
        } else {
            while (due.size() < openedRanges && !unopened.isEmpty()) {
                due.add(unopened.removeFirst());
            }
            openedRanges = Math.min(OPENED_RANGES_MAX, 2 * openedRanges);
        }
        long pageBytesMax = PAGES_BYTES_MAX / (ready.size() + due.size());
        int rows = Math.clamp(pageBytesMax / rowBytes, 1, Math.min(PAGE_ROWS_MAX, pageRows));
        for (Part part : ready) {
            if (part.rest != null && 2 * part.rows.size() <= rows) {
                due.add(part);
            }
        }
        due.sort(Comparator.comparing(part -> part.rest().start()));
        fetch(due, rows, pageBytesMax);
    }

    /// @param parts ascending
    private void fetch(List<Part> parts, int rows, long pageBytesMax) {
        List<KeyRange> ranges = parts.stream().map(Part::rest).toList();
        List<RowCursor> cursors = statement.scan(ranges, ScanOptions.first(rows, reverse));
        long bytes = 0;
        long count = 0;
        try {
            for (int i = 0; i < parts.size(); i++) {
                Part part = parts.get(i);
                count -= part.rows.size();
                bytes += takePage(part, cursors.get(i), rows, pageBytesMax);
                count += part.rows.size();
                cursors.get(i).close();
                StatementMemory.need(2 * bytes);
            }
        } finally {
            cursors.forEach(RowCursor::close);
        }
        rowBytes = count == 0 ? rowBytes : bytes / count;
    }

    /// Returns the bytes taken.
    private long takePage(Part part, RowCursor cursor, int rowsMax, long bytesMax) {
        KeyRange range = part.rest();
        boolean wasReady = !part.rows.isEmpty();
        long bytes = 0;
        for (int taken = 0; part.rest != null && taken < rowsMax && bytes < bytesMax; taken++) {
            KeyValue row = cursor.next();
            if (row == null) {
                part.rest = null;
            } else {
                part.rows.add(row);

                bytes += row.key().length() + row.value().length();
            }
        }
        if (part.rest != null) {
            ByteSlice last = part.rows.getLast().key();
            KeyRange rest =
                    reverse
                            ? new KeyRange(range.start(), last)
                            : new KeyRange(last.successor(), range.end());
            part.rest = rest.isEmpty() ? null : rest;
        }
        if (!wasReady && !part.rows.isEmpty()) {
            ready.add(part);
        }
        return bytes;
    }

    @Override
    public void close() {
        unopened.clear();
        ready.clear();
        drained = null;
    }
}
