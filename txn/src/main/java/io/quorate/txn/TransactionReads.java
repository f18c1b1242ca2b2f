package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.Program;
import io.quorate.txn.api.Transaction.ProgramCursor;
import io.quorate.txn.api.Transaction.RowCursor;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.PrefetchedRows;
import io.quorate.txn.read.ProgramBatches;
import io.quorate.txn.read.ReadSet;
import io.quorate.txn.read.SnapshotCursor;
import io.quorate.txn.read.SnapshotReader;
import io.quorate.txn.read.SortedKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The reads of a transaction: its statement's view with its own writes on top. A SERIALIZABLE transaction also records
/// them for its commit to validate.
final class TransactionReads {
    private final Services services;
    private final TransactionLifetime lifetime;
    private final Snapshots snapshots;
    private final MutationBuffer buffer;
    private final @Nullable ReadSet readSet;
    private @Nullable PrefetchedRows prefetched;

    /// Those of a suspended statement. Only one statement keeps its own, which bounds the memory of recursive triggers.
    private @Nullable PrefetchedRows suspended;

    /// @param readSet null unless the commit validates reads
    TransactionReads(
            Services services,
            TransactionLifetime lifetime,
            Snapshots snapshots,
            MutationBuffer buffer,
            @Nullable ReadSet readSet) {
        this.services = services;
        this.lifetime = lifetime;
        this.snapshots = snapshots;
        this.buffer = buffer;
        this.readSet = readSet;
    }

    @Nullable ByteSlice get(ByteSlice key) {
        lifetime.checkRunning();
        Write own = buffer.get(key);
        if (own != null) {
            return own.value();
        }
        List<KeyValue> row = readPrefetched(key);
        return row == null ? snapshots.get(key) : row.isEmpty() ? null : row.getFirst().value();
    }

    Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys, ValueBudget budget) {
        List<@Nullable ByteSlice> found = getEach(keys, budget);
        Map<ByteSlice, ByteSlice> values = LinkedHashMap.newLinkedHashMap(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice value = found.get(i);
            if (value != null) {
                values.put(keys.get(i), value);
            }
        }
        return values;
    }

    /// The value of each key, or null. Incomplete if the budget stops.
    List<@Nullable ByteSlice> getEach(List<ByteSlice> keys, ValueBudget budget) {
        lifetime.checkRunning();
        @Nullable ByteSlice[] values = new ByteSlice[keys.size()];
        List<ByteSlice> missing = new ArrayList<>(values.length);
        int[] missingAt = new int[values.length];
        for (int i = 0; i < values.length && !budget.isStopped(); i++) {
            ByteSlice key = keys.get(i);
            Write own = buffer.get(key);
            if (own != null) {
                values[i] = budget.keep(own.value());
                continue;
            }
            List<KeyValue> row = readPrefetched(key);
            if (row == null) {
                missingAt[missing.size()] = i;
                missing.add(key);
            } else if (!row.isEmpty()) {
                values[i] = budget.keep(row.getFirst().value());
            }
        }
        if (!missing.isEmpty()) {
            SortedKeys sorted = new SortedKeys(missing);
            List<@Nullable ByteSlice> found =
                    snapshots.reader().valuesOf(sorted.distinct(), budget);
            for (int i = 0; i < missing.size(); i++) {
                values[missingAt[i]] = found.get(sorted.placeOf(i));
            }
        }
        return Arrays.<@Nullable ByteSlice>asList(values);
    }

    List<RowCursor> scanAll(
            List<KeyRange> ranges, boolean reverse, int expectedRows, int frontRows) {
        List<RowCursor> cursors = new ArrayList<>(ranges.size());
        List<SnapshotCursor> waiting = new ArrayList<>(ranges.size());
        List<KeyRange> unread = new ArrayList<>(ranges.size());
        for (KeyRange range : ranges) {
            SnapshotCursor cursor = scan(range, reverse, expectedRows);
            cursors.add(cursor);
            if (cursor.hasRowsToFetch()) {
                waiting.add(cursor);
                unread.add(range);
            }
        }
        List<List<KeyValue>> fronts =
                snapshots
                        .reader()
                        .scanFronts(
                                unread,
                                frontRows,
                                ValueBudget.stopping(Transaction.SCAN_EACH_BYTES_MAX));
        for (int i = 0; i < fronts.size(); i++) {
            List<KeyValue> front = fronts.get(i);
            if (front.size() < frontRows) {
                waiting.get(i).over(front);
            } else if (!reverse) {
                waiting.get(i).beginWith(front);
            }
        }
        return cursors;
    }

    List<RowCursor> scanAllBackward(List<KeyRange> ranges, int rows) {
        List<RowCursor> cursors = new ArrayList<>(ranges.size());
        List<SnapshotCursor> waiting = new ArrayList<>(ranges.size());
        List<KeyRange> unread = new ArrayList<>(ranges.size());
        for (KeyRange range : ranges) {
            SnapshotCursor cursor = scan(range, true, rows);
            cursors.add(cursor);
            if (cursor.hasRowsToFetch()) {
                waiting.add(cursor);
                unread.add(range);
            }
        }
        List<SnapshotReader.Page> pages =
                snapshots
                        .reader()
                        .lastPages(
                                unread,
                                rows,
                                ValueBudget.stopping(Transaction.SCAN_EACH_BYTES_MAX));
        for (int i = 0; i < pages.size(); i++) {
            waiting.get(i).beginWith(pages.get(i));
        }
        return cursors;
    }

    SnapshotCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        lifetime.checkRunning();
        SnapshotCursor cursor =
                new SnapshotCursor(
                        snapshots.reader(),
                        range,
                        reverse,
                        expectedRows,
                        buffer.scan(range, reverse));
        List<KeyValue> rows = prefetchedIn(range);
        if (rows == null) {
            return cursor;
        }
        if (readSet != null) {
            readSet.add(range);
        }
        return cursor.over(rows);
    }

    @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        lifetime.checkRunning();
        List<ByteSlice> sorted = new SortedKeys(keys).distinct();
        ValueBudget budget = ValueBudget.stopping(PrefetchedRows.BYTES_MAX / 2);
        List<@Nullable ByteSlice> values = snapshots.unvalidatedReader().valuesOf(sorted, budget);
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

    List<@Nullable List<KeyValue>> prefetchEach(List<KeyRange> ranges, int rowsMax) {
        lifetime.checkRunning();
        List<@Nullable List<KeyValue>> found =
                snapshots.unvalidatedReader().scanEach(ranges, rowsMax);
        for (int i = 0; i < ranges.size(); i++) {
            List<KeyValue> rows = found.get(i);
            if (rows != null) {
                keepPrefetched(ranges.get(i), rows);
            }
        }
        return found;
    }

    /// Keeps the prefetched rows while other statements run inside this one; the result restores them.
    Runnable suspend() {
        if (prefetched == null || suspended != null) {
            return () -> {};
        }
        suspended = prefetched;
        return () -> {
            prefetched = suspended;
            suspended = null;
        };
    }

    void dropPrefetched() {
        prefetched = null;
    }

    private void keepPrefetched(KeyRange range, List<KeyValue> rows) {
        if (prefetched == null || !prefetched.snapshot().equals(snapshots.timestamp())) {
            prefetched = new PrefetchedRows(snapshots.timestamp());
        }
        prefetched.put(range, rows);
    }

    /// The key's row or none, which counts as read. Null if it was not prefetched.
    private @Nullable List<KeyValue> readPrefetched(ByteSlice key) {
        List<KeyValue> row = prefetched == null ? null : prefetchedIn(rangeOf(key));
        if (row != null) {
            countAsRead(key);
        }
        return row;
    }

    private @Nullable List<KeyValue> prefetchedIn(KeyRange range) {
        return prefetched != null && prefetched.snapshot().equals(snapshots.timestampIfChosen())
                ? prefetched.get(range)
                : null;
    }

    private static KeyRange rangeOf(ByteSlice key) {
        return new KeyRange(key, key.successor());
    }

    @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        lifetime.checkRunning();
        return ranges.stream().anyMatch(buffer::hasWritesIn)
                ? null
                : new ProgramBatches(services.env(), snapshots.reader(), ranges, program);
    }

    void countAsRead(KeyRange range) {
        if (readSet != null) {
            readSet.addDeclared(range);
        }
    }

    void countAsRead(ByteSlice key) {
        if (readSet != null) {
            readSet.add(key);
        }
    }

    /// A rollback to a savepoint released the key's lock. The client has seen the row, and nothing protects it any more.
    void countUnlocked(ByteSlice key) {
        if (readSet != null) {
            readSet.addUncounted(key);
        }
    }

    void excludeFromValidation(KeyRange range) {
        if (readSet != null) {
            readSet.exclude(range);
        }
    }

    /// The spans that the commit has to validate.
    List<KeyRange> toValidate(Predicate<ByteSlice> isProtected) {
        return readSet == null ? List.of() : readSet.without(isProtected);
    }

    /// The error for an inserted key that exists. That it exists is a read: if a SERIALIZABLE transaction has seen it
    /// absent, or has read anything else that is outdated now, no serial order may have both answers.
    QuorateException duplicateOf(ByteSlice key, boolean autocommit) {
        if (readSet != null
                && snapshots.unvalidatedReader().get(key) == null
                && (readSet.contains(key) || hasOutdatedReads())) {
            return Conflicts.readChanged(autocommit);
        }
        countAsRead(key);
        return Check.present(buffer.duplicateOf(key), "only an inserted key must not exist");
    }

    private boolean hasOutdatedReads() {
        List<KeyRange> spans = toValidate(_ -> false);
        return !spans.isEmpty()
                && services.committer()
                                .validate(
                                        lifetime.start(),
                                        spans,
                                        lifetime.transactionSnapshot(),
                                        services.oracle().next())
                        != null;
    }

    void release() {
        dropPrefetched();
        if (readSet != null) {
            readSet.release();
        }
    }
}
