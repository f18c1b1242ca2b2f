package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/// Passes over the stale entries in one read of an ordered index that
/// [has its entries checked][io.quorate.sql.plan.IndexAccess#checksEntries].
///
/// An entry is stale if its row is gone or has other values in the index's plain columns. Of a
/// row's remaining entries, which differ only in expressions, the first counts. No expression is
/// evaluated, because the reader's settings may not be those of the row's writer.
final class CurrentEntries {
    private final IndexDescriptor index;
    private final TableRows plainColumns;
    private final LongValueReader longValues;
    private final boolean hasExpression;

    /// The entries whose rows are being fetched, in their order.
    private final Deque<Entry> fetching = new ArrayDeque<>();

    /// The keys of the rows that have been returned. Looked up by key only.
    private final Set<ByteSlice> returned = new HashSet<>();

    private long returnedBytes;

    private record Entry(ByteSlice key, ByteSlice rowKey) {}

    CurrentEntries(TableDescriptor table, IndexDescriptor index, LongValueReader longValues) {
        this.longValues = longValues;
        this.index = index;
        BitSet plain = new BitSet();
        boolean anyHidden = false;
        for (int position : table.positionsOf(index)) {
            boolean isHidden = table.columns().get(position).isHidden();
            plain.set(position, !isHidden);
            anyHidden |= isHidden;
        }
        hasExpression = anyHidden;
        plainColumns = new TableRows(table, plain);
    }

    /// Notes the next entry whose row is fetched.
    void add(ByteSlice entryKey, ByteSlice rowKey) {
        fetching.add(new Entry(entryKey, rowKey));
    }

    /// Returns whether the next fetched row belongs at the position of its entry.
    boolean admits(KeyValue row) {
        Entry entry = fetching.remove();
        while (!entry.rowKey().equals(row.key())) {
            entry = fetching.remove();
        }
        if (!plainColumns.hasPlainColumnsOf(
                index, entry.key(), plainColumns.decode(row.key(), row.value(), longValues))) {
            return false;
        }
        if (!hasExpression) {
            return true;
        }
        returnedBytes += HeapSize.MAP_ENTRY + HeapSize.of(row.key());
        StatementMemory.need(returnedBytes);
        return returned.add(row.key());
    }
}
