package io.quorate.sql.exec.index;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maintains an index on stored columns, whose entries follow from the row.
record PlainIndexWriter(TableRows rows, IndexDescriptor index, EntryWriter entries)
        implements SecondaryIndexWriter {
    @Override
    public void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent) {
        entries.addAll(index, key, row, absent.contains(index));
    }

    @Override
    public void delete(ByteSlice key, @Nullable Object[] row) {
        entries.removeEntries(index, entries.oldEntries(index, row, key), key);
    }

    @Override
    public void removeOld(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        if (!isUnchanged(oldKey, oldRow, newKey, newRow)) {
            List<IndexEntry> newEntries = rows.entries(index, newRow, newKey);
            List<IndexEntry> oldEntries = entries.oldEntries(index, oldRow, oldKey);
            entries.removeEntries(
                    index, EntryWriter.outdated(index, oldEntries, newEntries), oldKey);
        }
    }

    @Override
    public boolean writeNew(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        if (!EntryWriter.takesEntries(index) || isUnchanged(oldKey, oldRow, newKey, newRow)) {
            return false;
        }
        List<IndexEntry> oldEntries = entries.oldEntries(index, oldRow, oldKey);
        List<IndexEntry> newEntries = rows.entries(index, newRow, newKey);
        entries.writeChanged(index, oldEntries, newEntries, newKey, newRow);
        return !oldEntries.equals(newEntries);
    }

    @Override
    public void addUniqueKeys(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow,
            List<ByteSlice> before,
            List<ByteSlice> after) {
        if (index.unique() && index.isValid() && !isUnchanged(oldKey, oldRow, newKey, newRow)) {
            before.addAll(EntryWriter.uniqueKeys(rows.storedEntries(index, oldRow, oldKey)));
            after.addAll(EntryWriter.uniqueKeys(rows.entries(index, newRow, newKey)));
        }
    }

    private boolean isUnchanged(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        return oldKey.equals(newKey) && rows.sharesValues(index, oldRow, newRow);
    }
}
