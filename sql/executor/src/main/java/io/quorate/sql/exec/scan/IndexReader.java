package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.index.inverted.PostingScan;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.TermCondition;
import io.quorate.sql.row.Buckets;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the rows that an index leads to, for one row of values at a time: keys, ranges and the rows behind
/// secondary entries, all in batches that grow.
public final class IndexReader {
    private static final int FIRST_BATCH_ROWS = 128;
    private static final int FIRST_BATCH_POINTS = 512;
    private static final int BATCH_ROWS_MAX = 2_048;

    /// Of the keys of a batch. [KeyReader] bounds the values.
    private static final long BATCH_BYTES_MAX = 1 << 20;

    private final TableRows rows;
    private final IndexAccess access;

    /// Whether the entries themselves are read instead of the rows.
    private final boolean entriesOnly;

    private final Frame frame;
    private final StatementAccess statement;
    private final KeyReader batch;
    private Iterator<ByteSlice> points = List.<ByteSlice>of().iterator();
    private @Nullable IndexUnion union;
    private @Nullable PostingScan postings;

    private @Nullable RowCursor cursor;
    private @Nullable Predicate<KeyValue> entryTest;

    /// Null unless the present read [checks entries][IndexAccess#checksEntries], and has met one.
    private @Nullable CurrentEntries current;

    private int batchRows = FIRST_BATCH_ROWS;

    /// How many of the expected rows are still to be fetched.
    private int wantedRows;

    /// How many more entries may fail their test before a batch ends early, so that its rows need not wait for a long search.
    private int rejectionsLeft;

    public IndexReader(TableRows rows, IndexAccess access, boolean entriesOnly, Frame frame) {
        this.rows = rows;
        this.access = access;
        this.entriesOnly = entriesOnly;
        this.frame = frame;
        this.statement = frame.context().statement();
        this.batch = new KeyReader(statement);
    }

    /// Begins to read for an outer row.
    ///
    /// @param expectedRows as in [io.quorate.sql.exec.runtime.Operator#expect]; 0 if unknown
    public void start(@Nullable Object[] row, int expectedRows) {
        close();
        int usualRows = access.isPoint() ? FIRST_BATCH_POINTS : FIRST_BATCH_ROWS;
        batchRows = expectedRows == 0 ? usualRows : Math.min(expectedRows, usualRows);
        wantedRows = expectedRows;
        switch (access.kind()) {
            case POINTS -> {
                List<ByteSlice> keys = KeyRanges.points(rows, access, frame, row);
                frame.context().countIndexScans(rows.table(), access.index(), keys.size());
                points = (access.reverse() ? keys.reversed() : keys).iterator();
            }
            case RANGES -> {
                List<KeyRange> ranges = KeyRanges.ranges(rows, access, access.index(), frame, row);
                ScanCounts.ofRanges(rows, access, access.index(), ranges.size(), frame);
                IndexAccess.Span skipTo = access.skipTo();
                cursor =
                        skipTo == null || ranges.isEmpty()
                                ? RangeCursor.of(
                                        statement,
                                        access.index(),
                                        ranges,
                                        access.reverse(),
                                        expectedRows)
                                : new SkipCursor(
                                        statement,
                                        rows,
                                        skipTo,
                                        ranges,
                                        KeyRanges.withinGroup(rows, skipTo, frame, row),
                                        access.reverse(),
                                        expectedRows);
            }
            case UNION, TERMS -> startSearch(row, expectedRows);
            case NEAREST -> throw Check.unreachable("a vector index has its own operator");
        }
    }

    /// Begins to read the keys or ranges of several invocations, each once. Two ranges must be the same or disjoint.
    void startAll(List<Frame> invocations) {
        close();
        batchRows = BATCH_ROWS_MAX;
        wantedRows = 0;
        if (access.isPoint()) {
            SortedSet<ByteSlice> keys = new TreeSet<>();
            for (Frame each : invocations) {
                Cancellation.step();
                keys.addAll(KeyRanges.points(rows, access, each, Evaluator.NO_ROW));
            }
            frame.context().countIndexScans(rows.table(), access.index(), keys.size());
            points = keys.iterator();
            return;
        }
        SortedSet<KeyRange> ranges = new TreeSet<>(Comparator.comparing(KeyRange::start));
        for (Frame each : invocations) {
            Cancellation.step();
            ranges.addAll(KeyRanges.ranges(rows, access, access.index(), each, Evaluator.NO_ROW));
        }
        ScanCounts.ofRanges(rows, access, access.index(), ranges.size(), frame);
        cursor = RangeCursor.ofAll(statement, access.index(), List.copyOf(ranges));
    }

    private void startSearch(@Nullable Object[] row, int expectedRows) {
        TermCondition<Scalar> condition = access.search();
        TermSearch search = TermSearch.NOTHING;
        if (condition != null && frame.admits(access.guard(), row)) {
            ScanCounts.ofSearch(rows, condition, frame);
            search = TermSearches.of(rows.table(), condition, frame, row);
        }
        if (search.query() instanceof TermQuery.All) {
            List<KeyRange> table =
                    Buckets.prefixesOf(rows.table(), access.index()).stream()
                            .map(KeyRange::prefix)
                            .toList();
            cursor =
                    RangeCursor.of(
                            statement, access.index(), table, access.reverse(), expectedRows);
            return;
        }
        if (!(search.query() instanceof TermQuery.None)) {

            postings =
                    new PostingScan(
                            search,
                            statement,
                            new PostingWorkspace(frame.run().workspace()),
                            expectedRows);
        }
        if (access.kind() == IndexAccess.Kind.UNION) {
            union = new IndexUnion(rows, access, this::nextPosting, frame, row);
        }
    }

    /// What the row that was read last must still satisfy; null if the index has decided.
    public IndexAccess.@Nullable Recheck recheck() {
        IndexAccess.Recheck recheck = access.recheck();
        if (recheck == null || entriesOnly) {
            return null;
        }
        return postings != null && postings.isExact() && !recheck.mayBeStale() ? null : recheck;
    }

    /// The next row of the table, or entry, as key and value; null after the last.
    public @Nullable KeyValue next() {
        if (cursor != null && !needsRows()) {
            return cursor.next();
        }
        do {
            for (KeyValue found = batch.next(); found != null; found = batch.next()) {
                if (current == null || current.admits(found)) {
                    return found;
                }
            }
        } while (fill());
        return null;
    }

    /// Returns the key of the row to fetch for an entry.
    private ByteSlice follow(KeyValue entry) {
        ByteSlice rowKey = rows.rowKeyOf(access.index(), entry.key(), entry.value());
        if (access.checksEntries()) {
            if (current == null) {
                current =
                        new CurrentEntries(rows.table(), access.index(), frame.run().longValues());
            }
            current.add(entry.key(), rowKey);
        }
        return rowKey;
    }

    /// Passes over the first entries of ranges without fetching their rows, and returns their number.
    long skipEntries(long count) {
        RowCursor entries = Check.present(cursor, "ranges are read by a cursor");
        long skipped = 0;
        while (skipped < count && entries.next() != null) {
            skipped++;
        }
        wantedRows = (int) Math.max(0, wantedRows - skipped);
        return skipped;
    }

    /// Leaves out the rows of ranges whose entries fail a test; null for no test.
    void fetchOnly(@Nullable Predicate<KeyValue> test) {
        entryTest = test;
    }

    boolean needsRows() {
        return !access.index().primary() && !entriesOnly;
    }

    private boolean fill() {
        int count = wantedRows > 0 ? Math.min(wantedRows, batchRows) : batchRows;
        List<ByteSlice> keys = new ArrayList<>();
        rejectionsLeft = batchRows;
        for (long bytes = 0; keys.size() < count && bytes < BATCH_BYTES_MAX; ) {
            ByteSlice key = nextKey(keys.isEmpty());
            if (key == null) {
                break;
            }
            keys.add(key);
            bytes += key.length();
        }
        if (keys.isEmpty()) {
            return false;
        }
        wantedRows = Math.max(0, wantedRows - keys.size());
        batchRows = Math.min(2 * batchRows, BATCH_ROWS_MAX);
        batch.start(keys);
        if (access.isPoint() && needsRows()) {
            List<ByteSlice> rowKeys = new ArrayList<>(keys.size());
            for (KeyValue entry = batch.next(); entry != null; entry = batch.next()) {
                rowKeys.add(follow(entry));
            }
            batch.start(rowKeys);
        }
        return true;
    }

    private @Nullable ByteSlice nextKey(boolean isFirstOfBatch) {
        if (union != null) {
            return union.next();
        }
        if (postings != null) {
            return nextPosting();
        }
        if (cursor == null) {
            return points.hasNext() ? points.next() : null;
        }
        KeyValue entry = cursor.next();
        while (entry != null && entryTest != null && !entryTest.test(entry)) {
            if (!isFirstOfBatch && --rejectionsLeft <= 0) {
                return null;
            }
            entry = cursor.next();
        }
        return entry == null ? null : follow(entry);
    }

    private @Nullable ByteSlice nextPosting() {
        ByteSlice reference = postings == null ? null : postings.next();
        return reference == null ? null : rows.rowKeyOf(reference);
    }

    public void close() {
        RowCursor open = cursor;
        cursor = null;
        if (open != null) {
            open.close();
        }
        batch.start(List.of());
        current = null;
        points = List.<ByteSlice>of().iterator();
        if (union != null) {
            union.close();
            union = null;
        }
        if (postings != null) {
            postings.close();
            postings = null;
        }
    }
}
