package io.quorate.sql.exec.index;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.IndexRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maintains one secondary index for one statement. Inserted rows come with their hidden
/// columns, and old rows without them. An updated row gets them from [#prepareUpdate].
public sealed interface SecondaryIndexWriter permits PlainIndexWriter, ComputedIndexWriter {
    static SecondaryIndexWriter of(
            PlanNode.ChangedTable table, IndexDescriptor index, EntryWriter entries, Frame frame) {
        return IndexRecords.isComputed(table.rows().table(), index)
                ? new ComputedIndexWriter(table, index, entries, frame)
                : new PlainIndexWriter(table.rows(), index, entries);
    }

    /// Announces the rows that the statement changes next, so that their reads can share requests.
    default void expect(List<StoredRow> rows) {}

    /// Adds a row. Its keys in the indexes of `absent` are locked, and known not to exist.
    void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent);

    void delete(ByteSlice key, @Nullable Object[] row);

    /// Computes the index's hidden columns in a row's next version, unless the update leaves the
    /// index alone.
    default void prepareUpdate(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {}

    /// Runs the first half of an update, which frees the keys that other rows may take.
    void removeOld(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow);

    /// Runs the second half of an update. Returns whether the update has changed any entry.
    boolean writeNew(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow);

    /// Lists a row's unique keys before and after an update, between its halves. A key that stays
    /// may be left out of both lists.
    void addUniqueKeys(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow,
            List<ByteSlice> before,
            List<ByteSlice> after);
}
