package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.index.AnnouncedChanges;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.TableRows;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks and writes the rows of a change. They have the columns of the table that the statement names, wherever they
/// are stored.
sealed interface TableWriter permits RowWriter, TreeWriter {
    static TableWriter of(PlanNode.ChangedTable table, Frame frame) {
        return of(table, frame, _ -> {});
    }

    /// Returns a writer that passes each row key and unique index key that it deletes to
    /// `freedKeys`.
    static TableWriter of(PlanNode.ChangedTable table, Frame frame, Consumer<ByteSlice> freedKeys) {
        PlanNode.Members members = table.members();
        return members == null
                ? new RowWriter(table, table.viewChecks(), frame, freedKeys)
                : new TreeWriter(table, members, frame, freedKeys);
    }

    /// For the action of a foreign key, which the statement's views and policies do not limit. A tree that an action
    /// reaches has none of those.
    static TableWriter ofAction(PlanNode.ChangedTable table, Frame frame) {
        return table.members() == null
                ? new RowWriter(table, List.of(), frame, _ -> {})
                : of(table, frame);
    }

    /// A row that may be changed: the input's own where nothing is computed into it.
    @Nullable Object[] own(@Nullable Object[] row);

    /// [#checkForTable], then [#checkViews].
    void check(@Nullable Object[] row);

    /// Computes the generated columns of a new row, and refuses it where no partition takes it (23514), or it breaks
    /// NOT NULL (23502) or a CHECK (23514).
    void checkForTable(@Nullable Object[] row);

    /// Refuses a row that a view would not show (44000).
    void checkViews(@Nullable Object[] row);

    /// Notes columns that an update sets, before its first row. They decide which generated columns
    /// [#checkUpdate] computes.
    void assigns(int[] positions);

    /// As [#checkForTable], for the next version of a row. Returns the key that it will have. The
    /// expressions of an index are computed only if the update has to maintain that index.
    ByteSlice checkUpdate(ByteSlice oldKey, @Nullable Object[] oldRow, @Nullable Object[] newRow);

    /// The key that a new row will have.
    ByteSlice newKey(@Nullable Object[] row);

    void insert(ByteSlice key, @Nullable Object[] row);

    /// Inserts a row whose keys in the indexes of `absent` are locked and known not to exist.
    void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent);

    /// Whether an update or a deletion may have to read what an index holds for its row.
    boolean readsIndexes();

    /// Announces the rows that are updated or deleted next, so that those reads can share requests.
    void expect(List<StoredRow> rows);

    /// Returns the same changes, and [announces][#expect] their rows in batches while they are
    /// iterated.
    ///
    /// @param storedRow gives the row that a change updates or deletes, or null for an insertion
    default Iterable<@Nullable Object[]> expecting(
            Iterable<@Nullable Object[]> changes,
            Function<@Nullable Object[], @Nullable StoredRow> storedRow) {
        return readsIndexes()
                ? () -> new AnnouncedChanges(changes.iterator(), storedRow, this::expect)
                : changes;
    }

    /// As the other form, for changes that begin with the table's `width` columns and the row's
    /// key.
    default Iterable<@Nullable Object[]> expecting(
            Iterable<@Nullable Object[]> changes, int width) {
        return expecting(changes, change -> new StoredRow(TargetRows.keyAt(change, width), change));
    }

    void delete(ByteSlice key, @Nullable Object[] row);

    /// The first half of an update: takes away the keys that the new row does not have.
    void removeOld(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow);

    /// The second half: writes the keys of the new row. All first halves of a statement come before its second halves, so
    /// that rows may exchange their keys. Both come in the same order of rows.
    void writeNew(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow);

    @Nullable Object[] decode(ByteSlice key, ByteSlice value);

    /// An index that decides about a conflict.
    ///
    /// @param key the row's key in a unique index; null where the row has none, or a NULL makes it unlike any other
    /// @param excluded the row with the columns of `rows`, if the index serves an exclusion constraint and takes it
    /// @param outdatedIn the index's table, if the index has [OutdatedKeys]
    @SuppressWarnings("ArrayRecordComponent") // Arbiters are not compared.
    record Arbiter(
            TableRows rows,
            IndexDescriptor index,
            @Nullable ByteSlice key,
            @Nullable Object @Nullable [] excluded,
            PlanNode.@Nullable ChangedTable outdatedIn) {}

    /// @param row a checked row
    List<Arbiter> arbiters(PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row);

    /// As [#arbiters], for a row from [#checkUpdate], which may lack its hidden columns.
    List<Arbiter> arbitersOfUpdated(
            PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row);
}
