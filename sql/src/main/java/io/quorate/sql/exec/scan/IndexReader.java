package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the rows that an index leads to, for one row of values at a time: single keys together,
/// ranges one after the other, rows behind secondary entries in batches that grow.
public final class IndexReader {
    private static final int FIRST_BATCH_ROWS = 16;
    private static final int FIRST_BATCH_POINTS = 512;
    private static final int BATCH_ROWS_MAX = 2_048;

    /// About what a batch should hold: after a larger one, the next has fewer rows.
    private static final long BATCH_BYTES_MAX = 4 << 20;

    private final TableRows rows;
    private final IndexAccess access;

    /// Whether the entries themselves are read instead of the rows.
    private final boolean entriesOnly;

    private final Frame frame;
    private final Transaction transaction;
    private Iterator<KeyValue> batch = List.<KeyValue>of().iterator();
    private Iterator<ByteSlice> points = List.<ByteSlice>of().iterator();
    private @Nullable IndexUnion union;
    private @Nullable RowCursor cursor;
    private int batchRows = FIRST_BATCH_ROWS;

    /// How many of the expected rows are still to be fetched.
    private int wantedRows;

    public IndexReader(TableRows rows, IndexAccess access, boolean entriesOnly, Frame frame) {
        this.rows = rows;
        this.access = access;
        this.entriesOnly = entriesOnly;
        this.frame = frame;
        this.transaction = frame.context().transaction();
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
                points = (access.reverse() ? keys.reversed() : keys).iterator();
            }
            case RANGES ->
                    cursor =
                            new RangeCursor(
                                    transaction,
                                    KeyRanges.ranges(rows, access, access.index(), frame, row),
                                    access.reverse(),
                                    expectedRows);
            case UNION -> union = new IndexUnion(rows, access, frame, row);
        }
    }

    /// The next row of the table, or entry, as key and value; null after the last.
    public @Nullable KeyValue next() {
        if (cursor != null && !needsRows()) {
            return cursor.next();
        }
        while (!batch.hasNext()) {
            if (!fill()) {
                return null;
            }
        }
        Cancellation.step();
        return batch.next();
    }

    private boolean needsRows() {
        return !access.index().primary() && !entriesOnly;
    }

    private boolean fill() {
        int count = wantedRows > 0 ? Math.min(wantedRows, batchRows) : batchRows;
        List<ByteSlice> keys = new ArrayList<>();
        for (ByteSlice key = nextKey(); key != null; key = keys.size() < count ? nextKey() : null) {
            keys.add(key);
        }
        if (keys.isEmpty()) {
            return false;
        }
        wantedRows = Math.max(0, wantedRows - count);
        List<KeyValue> found = fetch(transaction, keys);
        take(
                access.isPoint() && needsRows()
                        ? fetch(transaction, rowKeys(rows, access.index(), found))
                        : found);
        return true;
    }

    private @Nullable ByteSlice nextKey() {
        if (union != null) {
            return union.next();
        }
        if (cursor == null) {
            return points.hasNext() ? points.next() : null;
        }
        KeyValue entry = cursor.next();
        return entry == null ? null : rows.rowKeyOf(access.index(), entry.key(), entry.value());
    }

    /// These rows are next. How many there are to be in the next batch follows from how long they are.
    private void take(List<KeyValue> found) {
        long bytes = 0;
        for (KeyValue row : found) {
            bytes += row.value().length();
        }
        batchRows =
                bytes > BATCH_BYTES_MAX
                        ? (int) Math.max(1, found.size() * BATCH_BYTES_MAX / bytes)
                        : Math.min(2 * batchRows, BATCH_ROWS_MAX);
        batch = found.iterator();
    }

    /// The keys of the rows behind entries.
    public static List<ByteSlice> rowKeys(
            TableRows rows, IndexDescriptor index, List<KeyValue> entries) {
        List<ByteSlice> keys = new ArrayList<>(entries.size());
        for (KeyValue entry : entries) {
            keys.add(rows.rowKeyOf(index, entry.key(), entry.value()));
        }
        return keys;
    }

    /// Those of the keys that have values, in the order given.
    public static List<KeyValue> fetch(Transaction transaction, List<ByteSlice> keys) {
        List<KeyValue> found = new ArrayList<>(keys.size());
        if (keys.size() == 1) {
            ByteSlice value = transaction.get(keys.getFirst());
            if (value != null) {
                found.add(new KeyValue(keys.getFirst(), value));
            }
        } else if (!keys.isEmpty()) {
            Map<ByteSlice, ByteSlice> values = transaction.getAll(keys);
            for (ByteSlice key : keys) {
                ByteSlice value = values.get(key);
                if (value != null) {
                    found.add(new KeyValue(key, value));
                }
            }
        }
        return found;
    }

    public void close() {
        RowCursor open = cursor;
        cursor = null;
        if (open != null) {
            open.close();
        }
        batch = List.<KeyValue>of().iterator();
        points = List.<ByteSlice>of().iterator();
        if (union != null) {
            union.close();
            union = null;
        }
    }
}
