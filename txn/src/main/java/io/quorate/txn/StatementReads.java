package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.RowCursors;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.read.PrefetchedRows;
import io.quorate.txn.read.ProgramBatches;
import io.quorate.txn.read.ReadSet;
import io.quorate.txn.read.SnapshotCursor;
import io.quorate.txn.read.SnapshotReader;
import io.quorate.txn.read.SortedKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reads of one statement: the committed rows of its view, which it may have prefetched, with the visible writes on top.
final class StatementReads {
    private final TransactionParts parts;
    private final TransactionLifetime lifetime;
    private final StatementView view;
    private final VisibleWrites visible;
    private final RestartableRun run;
    private @Nullable PrefetchedRows prefetched;

    StatementReads(
            TransactionParts parts, StatementView view, VisibleWrites visible, RestartableRun run) {
        this.run = run;
        this.parts = parts;
        this.view = view;
        this.visible = visible;
        lifetime = parts.lifetime();
    }

    @Nullable ByteSlice get(ByteSlice key) {
        lifetime.checkRunning();
        Write own = visible.get(key);
        if (own != null) {
            return own.value();
        }
        List<KeyValue> row = readKnown(key);
        return row == null ? view.get(key) : row.isEmpty() ? null : row.getFirst().value();
    }

    /// See [ConstraintReads#getUnvalidated].
    @Nullable ByteSlice getUnvalidated(ByteSlice key) {
        lifetime.checkRunning();
        Write own = parts.buffer().get(key);
        if (own != null) {
            return own.value();
        }
        List<KeyValue> row = prefetchedIn(rangeOf(key));
        if (row == null) {
            return view.unvalidatedReader().get(key);
        }
        return row.isEmpty() ? null : row.getFirst().value();
    }

    @Nullable List<@Nullable ByteSlice> get(List<ByteSlice> keys, long bytesMax) {
        ValueBudget budget = ValueBudget.stopping(bytesMax);
        lifetime.checkRunning();
        @Nullable ByteSlice[] values = new ByteSlice[keys.size()];
        List<ByteSlice> missing = new ArrayList<>(values.length);
        int[] missingAt = new int[values.length];
        for (int i = 0; i < values.length && !budget.isStopped(); i++) {
            ByteSlice key = keys.get(i);
            Write own = visible.get(key);
            if (own != null) {
                values[i] = budget.keep(own.value());
                continue;
            }
            List<KeyValue> row = readKnown(key);
            if (row == null) {
                missingAt[missing.size()] = i;
                missing.add(key);
            } else if (!row.isEmpty()) {
                values[i] = budget.keep(row.getFirst().value());
            }
        }
        if (!missing.isEmpty()) {
            SortedKeys sorted = new SortedKeys(missing);
            List<@Nullable ByteSlice> found = view.reader().valuesOf(sorted.distinct(), budget);
            for (int i = 0; i < missing.size(); i++) {
                values[missingAt[i]] = found.get(sorted.placeOf(i));
            }
        }
        return budget.isStopped() ? null : Arrays.<@Nullable ByteSlice>asList(values);
    }

    @Nullable List<List<KeyValue>> scan(List<KeyRange> ranges, int rowsMax, long bytesMax) {
        lifetime.checkRunning();
        if (ranges.stream().anyMatch(parts.buffer()::hasWritesIn)) {
            return RowCursors.takeEach(
                    scan(ranges, ScanOptions.first(rowsMax, false)), rowsMax, bytesMax);
        }
        ValueBudget budget = ValueBudget.stopping(bytesMax);
        List<List<KeyValue>> fronts =
                view.reader().scanFronts(ranges, rowsMax, ranges.size(), budget);
        return budget.isStopped() ? null : fronts;
    }

    List<RowCursor> scan(List<KeyRange> ranges, ScanOptions options) {
        List<RowCursor> cursors = new ArrayList<>(ranges.size());
        List<SnapshotCursor> waiting = new ArrayList<>(ranges.size());
        List<KeyRange> unread = new ArrayList<>(ranges.size());
        for (KeyRange range : ranges) {
            SnapshotCursor cursor = scan(range, options.reverse(), options.expectedRows());
            cursors.add(cursor);
            if (cursor.hasRowsToFetch()) {
                waiting.add(cursor);
                unread.add(range);
            }
        }
        ValueBudget budget = ValueBudget.stopping(Transaction.SCAN_EACH_BYTES_MAX);
        if (options.reverse() && !options.areShort()) {
            List<SnapshotReader.Page> pages =
                    view.reader().lastPages(unread, options.firstRows(), budget);
            for (int i = 0; i < pages.size(); i++) {
                waiting.get(i).beginWith(pages.get(i));
            }
            return cursors;
        }
        List<List<KeyValue>> fronts =
                view.reader()
                        .scanFronts(
                                unread, options.firstRows(), options.rangesPerRequest(), budget);
        for (int i = 0; i < fronts.size(); i++) {
            List<KeyValue> front = fronts.get(i);
            if (front.size() < options.firstRows()) {
                waiting.get(i).over(front);
            } else if (!options.reverse()) {
                waiting.get(i).beginWith(front);
            }
        }
        return cursors;
    }

    SnapshotCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        lifetime.checkRunning();
        SnapshotCursor cursor =
                new SnapshotCursor(
                        view.reader(), range, reverse, expectedRows, visible.scan(range, reverse));
        List<KeyValue> rows = prefetchedIn(range);
        if (rows == null) {
            return cursor;
        }
        ReadSet readSet = parts.readSet();
        if (readSet != null) {
            readSet.add(range);
        }
        return cursor.over(rows);
    }

    @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        lifetime.checkRunning();
        List<ByteSlice> sorted = new SortedKeys(keys).distinct();
        ValueBudget budget = ValueBudget.stopping(PrefetchedRows.BYTES_MAX / 2);
        List<@Nullable ByteSlice> values = view.unvalidatedReader().valuesOf(sorted, budget);
        if (budget.isStopped()) {
            return null;
        }
        List<KeyValue> found = new ArrayList<>(values.size());
        for (int i = 0; i < sorted.size(); i++) {
            ByteSlice key = sorted.get(i);
            ByteSlice value = values.get(i);
            List<KeyValue> row = value == null ? List.of() : List.of(new KeyValue(key, value));
            keepPrefetched(rangeOf(key), row);
            found.addAll(row);
        }
        return found;
    }

    List<@Nullable List<KeyValue>> prefetch(List<KeyRange> ranges, int rowsMax) {
        lifetime.checkRunning();
        List<@Nullable List<KeyValue>> found = view.unvalidatedReader().scanEach(ranges, rowsMax);
        for (int i = 0; i < ranges.size(); i++) {
            List<KeyValue> rows = found.get(i);
            if (rows != null) {
                keepPrefetched(ranges.get(i), rows);
            }
        }
        return found;
    }

    boolean hasPrefetched() {
        return prefetched != null;
    }

    /// Uses the prefetched rows of another statement, which count only at the same snapshot.
    void sharePrefetched(StatementReads other) {
        prefetched = other.prefetched;
    }

    void dropPrefetched() {
        prefetched = null;
    }

    private void keepPrefetched(KeyRange range, List<KeyValue> rows) {
        if (prefetched == null || !prefetched.snapshot().equals(view.timestamp())) {
            prefetched = new PrefetchedRows(view.timestamp());
        }
        prefetched.put(range, rows);
    }

    /// Returns the key's row or none, if it was kept or prefetched. Returns null otherwise.
    private @Nullable List<KeyValue> readKnown(ByteSlice key) {
        KeptRows kept = run.keptRows();
        ByteSlice value =
                kept != null
                                && kept.has(key)
                                && parts.locks().table().isSetAside(key, RowLock.SHARE)
                        ? kept.use(key, view.timestamp())
                        : null;
        return value == null ? readPrefetched(key) : List.of(new KeyValue(key, value));
    }

    /// Makes the run stale if it has used a [kept][KeptRows] value that its snapshot does not have.
    void checkKeptRows() {
        KeptRows kept = run.keptRows();
        if (kept != null
                && !run.isStale()
                && !kept.wereCurrent(at -> parts.snapshots().unvalidatedReader(at)::get)) {
            run.markStale();
        }
    }

    /// The key's row or none, which counts as read. Null if it was not prefetched.
    private @Nullable List<KeyValue> readPrefetched(ByteSlice key) {
        List<KeyValue> row = prefetched == null ? null : prefetchedIn(rangeOf(key));
        if (row != null) {
            parts.validation().countAsRead(key);
        }
        return row;
    }

    private @Nullable List<KeyValue> prefetchedIn(KeyRange range) {
        return prefetched != null && prefetched.snapshot().equals(view.timestampIfChosen())
                ? prefetched.get(range)
                : null;
    }

    private static KeyRange rangeOf(ByteSlice key) {
        return new KeyRange(key, key.successor());
    }

    @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        lifetime.checkRunning();
        return ranges.stream().anyMatch(parts.buffer()::hasWritesIn)
                        || view.reader().hasCopyOf(ranges)
                ? null
                : new ProgramBatches(parts.services().env(), view.reader(), ranges, program);
    }
}
