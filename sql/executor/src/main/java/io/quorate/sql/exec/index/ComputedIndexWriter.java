package io.quorate.sql.exec.index;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Maintains an index with an expression or a predicate, together with its [records][IndexRecords].
///
/// An update that changes none of the index's inputs leaves the index alone. Any other update is
/// decided in its first half. That half also writes the new entries, unless another row of the
/// statement may still hold their keys. Then it removes all keys of the row, and the second half
/// adds the row as a new one. Either way a record and its entries come from one evaluation.
final class ComputedIndexWriter implements SecondaryIndexWriter {
    private final PlanNode.ChangedTable table;
    private final TableRows rows;
    private final IndexDescriptor index;
    private final @Nullable IndexDescriptor records;
    private final EntryWriter entries;
    private final StoredEntries stored;
    private final Frame frame;

    /// The updates between their halves that have changed entries, by old row key. The transaction
    /// holds the same keys, and limits their size.
    private final Map<ByteSlice, FirstHalf> begun = new HashMap<>();

    /// The positions of the stored columns that the entries depend on; null before the first
    /// update.
    private @Nullable BitSet inputs;

    /// @param isRemoved whether the second half has to add the row
    /// @param freedKeys the unique keys of a removed row
    private record FirstHalf(boolean isRemoved, List<ByteSlice> freedKeys) {
        static final FirstHalf COMPLETE = new FirstHalf(false, List.of());
    }

    ComputedIndexWriter(
            PlanNode.ChangedTable table, IndexDescriptor index, EntryWriter entries, Frame frame) {
        this.table = table;
        this.index = index;
        this.entries = entries;
        this.frame = frame;
        rows = table.rows();
        records = IndexRecords.of(rows.table(), index);
        stored = new StoredEntries(table, index, records, entries, frame);
    }

    @Override
    public void expect(List<StoredRow> next) {
        stored.expect(next);
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent) {
        entries.addAll(index, key, row, absent.contains(index));
        if (records != null) {
            entries.addAll(records, key, row, false);
        }
    }

    @Override
    public void delete(ByteSlice key, @Nullable Object[] row) {
        index.requireCurrent();
        remove(stored.find(key, row), key);
    }

    @Override
    public void prepareUpdate(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        if (!oldKey.equals(newKey) || !keepsInputs(oldRow, newRow)) {
            for (PlanNode.GeneratedColumn column : table.generated()) {
                if (column.hidden()
                        && index.isAbout(rows.table().columns().get(column.position()).id())) {
                    newRow[column.position()] = frame.evaluate(column.value(), newRow);
                }
            }
        }
    }

    @Override
    public void removeOld(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        index.requireCurrent();
        boolean keepsKey = oldKey.equals(newKey);
        if (keepsKey
                && (keepsInputs(oldRow, newRow)
                        || (index.isBeingBuilt() && stored.isBuiltFor(oldKey, oldRow, newRow)))) {
            return;
        }
        StoredEntries.Found old = stored.find(oldKey, oldRow);
        if (!keepsKey || index.isBeingBuilt() || !updateInPlace(old, oldKey, newRow)) {
            remove(old, oldKey);
            begun.put(oldKey, new FirstHalf(true, EntryWriter.uniqueKeys(old.entries())));
        }
    }

    @Override
    public boolean writeNew(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        FirstHalf first = begun.remove(oldKey);
        if (first != null && first.isRemoved()) {
            insert(newKey, newRow, List.of());
        }
        return first != null;
    }

    @Override
    public void addUniqueKeys(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow,
            List<ByteSlice> before,
            List<ByteSlice> after) {
        FirstHalf first = begun.get(oldKey);
        if (first != null && first.isRemoved() && index.unique() && index.isValid()) {
            before.addAll(first.freedKeys());
            after.addAll(EntryWriter.uniqueKeys(rows.entries(index, newRow, newKey)));
        }
    }

    private void remove(StoredEntries.Found old, ByteSlice key) {
        entries.removeEntries(index, stored.ownAmong(old.entries(), key), key);
        if (records != null) {
            entries.removeEntries(records, old.record(), key);
        }
    }

    /// Writes the difference between a row's old and new keys. Returns false, and writes nothing,
    /// if the row's key under a constraint changes.
    private boolean updateInPlace(StoredEntries.Found old, ByteSlice key, @Nullable Object[] row) {
        List<IndexEntry> newEntries = rows.entries(index, row, key);
        if (!newEntries.equals(old.entries())) {
            if ((index.isDistinct() || index.isExclusion())
                    && !keysOf(newEntries).equals(keysOf(stored.ownAmong(old.entries(), key)))) {
                return false;
            }
            replace(index, stored.ownAmong(old.entries(), key), newEntries, key, row);
            begun.put(key, FirstHalf.COMPLETE);
        }
        if (records != null) {
            replace(records, old.record(), rows.entries(records, row, key), key, row);
        }
        return true;
    }

    private void replace(
            IndexDescriptor target,
            List<IndexEntry> oldEntries,
            List<IndexEntry> newEntries,
            ByteSlice key,
            @Nullable Object[] row) {
        entries.removeEntries(target, EntryWriter.outdated(target, oldEntries, newEntries), key);
        entries.writeChanged(target, oldEntries, newEntries, key, row);
    }

    private static List<ByteSlice> keysOf(List<IndexEntry> entries) {
        return entries.stream().map(IndexEntry::key).toList();
    }

    /// Compares stored forms, because values that SQL calls equal, such as 1.0 and 1.00, can give
    /// an expression different results.
    private boolean keepsInputs(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        BitSet positions = inputs();
        for (int at = positions.nextSetBit(0); at >= 0; at = positions.nextSetBit(at + 1)) {
            Object before = oldRow[at];
            Object after = newRow[at];
            if (!LongValue.areSame(before, after)
                    && (before == null
                            || after == null
                            || before instanceof LongValue
                            || after instanceof LongValue
                            || !storedForm(at, before).equals(storedForm(at, after)))) {
                return false;
            }
        }
        return true;
    }

    private ByteSlice storedForm(int position, Object value) {
        ByteWriter out = new ByteWriter(32);
        ValueEncoding.encode(rows.table().columns().get(position).type(), value, out);
        return out.intoSlice();
    }

    private BitSet inputs() {
        if (inputs == null) {
            List<ColumnDescriptor> columns = rows.table().columns();
            BitSet positions = new BitSet();
            for (int i = 0; i < columns.size(); i++) {
                positions.set(i, index.isAbout(columns.get(i).id()));
            }
            for (PlanNode.GeneratedColumn column : table.generated()) {
                if (column.hidden() && positions.get(column.position())) {
                    positions.clear(column.position());
                    column.inputs().forEach(positions::set);
                }
            }
            inputs = positions;
        }
        return inputs;
    }
}
