package io.quorate.sql.ddl.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.RowTarget;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Writes the entries of a new index, or the rows of a table under a new primary index, while nobody
/// else writes to the table. The entries lie under an index number that no schema knows yet, so they
/// can be committed piece by piece: a failure leaves keys that nobody will ever read.
public final class Backfill {
    private static final int ROWS_PER_PAGE = 1_000;

    private final SchemaTransaction changes;
    private final Schema schema;
    private final SessionFormat format;
    private final List<String> searchPath;
    private final IntSupplier hiddenRowNumbers;

    /// Reads with the session's transaction, which sees the rows of its own writing, too.
    public Backfill(DdlSession session) {
        changes = session.changes();
        schema = changes.known();
        format = session.format();
        searchPath = session.searchPath();
        hiddenRowNumbers = session::nextHiddenRow;
    }

    /// Enters every row of `table` into `index`.
    ///
    /// @param hiddenColumns sets in a row what its indexes are about
    public void index(
            TableDescriptor table,
            IndexDescriptor index,
            Consumer<@Nullable Object[]> hiddenColumns) {
        TableRows rows = new TableRows(table);
        copy(
                table,
                (target, entries, key, row) -> {
                    hiddenColumns.accept(row);
                    addEntry(entries, rows, index, row, key);
                });
    }

    /// Writes every row of `before`, and its index entries, as `after` has them.
    ///
    /// @param conversion makes the new row out of the old one
    void rewrite(
            TableDescriptor before,
            TableDescriptor after,
            UnaryOperator<@Nullable Object[]> conversion) {
        TableRows rows = new TableRows(after);
        copy(
                before,
                (target, entries, oldKey, oldRow) -> {
                    @Nullable Object[] row = conversion.apply(oldRow);
                    ByteSlice key =
                            !after.hasHiddenRowId()
                                    ? rows.rowKey(row)
                                    : before.hasHiddenRowId()
                                            ? rows.movedKey(oldKey)
                                            : rows.newHiddenKey(
                                                    target.transaction().start(),
                                                    hiddenRowNumbers.getAsInt());
                    insert(target, entries, rows, key, row);
                });
    }

    /// Writes rows of the visible columns into a table without a primary key, with their index entries.
    ///
    /// @param hiddenColumns as in [#index]
    /// @return how many
    public long load(
            TableDescriptor table, Execution source, Consumer<@Nullable Object[]> hiddenColumns) {
        TableRows rows = new TableRows(table);
        RowTarget target = target();
        SortedEntries entries = new SortedEntries(target);
        long count = 0;
        for (@Nullable Object[] next = source.next(); next != null; next = source.next()) {
            @Nullable Object[] row = Arrays.copyOf(next, table.columns().size());
            hiddenColumns.accept(row);
            ByteSlice key =
                    rows.newHiddenKey(target.transaction().start(), hiddenRowNumbers.getAsInt());
            insert(target, entries, rows, key, row);
            count++;
        }
        entries.finish();
        return count;
    }

    private interface RowWriter {
        void write(RowTarget target, SortedEntries entries, ByteSlice key, @Nullable Object[] row);
    }

    private void copy(TableDescriptor table, RowWriter writer) {
        TableRows rows = new TableRows(table);
        KeyRange range = Keys.ofIndex(table, table.primary());
        RowTarget target = target();
        SortedEntries entries = new SortedEntries(target);
        try (Transaction.RowCursor cursor =
                changes.transaction().scan(range, false, ROWS_PER_PAGE)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                writer.write(target, entries, row.key(), rows.decode(row.key(), row.value()));
            }
        }
        entries.finish();
    }

    /// A transaction that keeps its snapshot would not see what others commit, be it on its behalf.
    private RowTarget target() {
        return changes.keepsSnapshot() ? RowTarget.in(changes.transaction()) : changes.newPieces();
    }

    private void insert(
            RowTarget target,
            SortedEntries entries,
            TableRows rows,
            ByteSlice key,
            @Nullable Object[] row) {
        TableDescriptor table = rows.table();
        target.transaction()
                .insert(key, rows.rowValue(row), (_, _) -> duplicate(table, table.primary(), row));
        target.endRow();
        for (IndexDescriptor index : table.secondary()) {
            addEntry(entries, rows, index, row, key);
        }
    }

    private void addEntry(
            SortedEntries entries,
            TableRows rows,
            IndexDescriptor index,
            @Nullable Object[] row,
            ByteSlice rowKey) {
        if (!rows.isIn(index, row)) {
            return;
        }
        TableRows.IndexEntry entry = rows.entry(index, row, rowKey);
        DuplicateError duplicate = null;
        if (entry.mustBeUnique()) {
            @Nullable Object[] indexed = rows.columnsOf(index, row);
            duplicate = (_, _) -> duplicate(rows.table(), index, indexed);
        }
        entries.add(entry.key(), entry.value(), duplicate);
    }

    public QuorateException duplicate(
            TableDescriptor table, IndexDescriptor index, @Nullable Object[] row) {
        StringBuilder names = new StringBuilder();
        StringBuilder values = new StringBuilder();
        for (int position : table.positionsOf(index)) {
            Object value = row[position];
            names.append(names.isEmpty() ? "" : ", ")
                    .append(
                            Deparser.label(
                                    table.columns().get(position),
                                    table,
                                    schema,
                                    searchPath,
                                    format));
            values.append(values.isEmpty() ? "" : ", ")
                    .append(
                            value == null
                                    ? "null"
                                    : TypeText.encode(
                                            table.columns().get(position).type(), value, format));
        }
        return new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "could not create unique index \"" + index.name() + "\"")
                .withDetail("Key (" + names + ")=(" + values + ") is duplicated.")
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), index.name()));
    }
}
