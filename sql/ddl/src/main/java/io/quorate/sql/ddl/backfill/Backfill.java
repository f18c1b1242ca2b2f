package io.quorate.sql.ddl.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exclusion.Conflict;
import io.quorate.sql.exclusion.ExclusionIndex;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.feed.log.CapturedChanges;
import io.quorate.sql.feed.log.TableCapture;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.internal.InternalTransaction;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Writes the entries of a new index, or the rows of a table under a new primary index, while nobody
/// else writes to the table. The entries lie under an index number that no schema knows yet, so they
/// can be committed in pages: a failure leaves keys that nobody will ever read.
public final class Backfill {
    private static final int ROWS_PER_PAGE = 1_000;

    private final SchemaTransaction changes;
    private final Schema schema;
    private final SessionFormat format;
    private final List<String> searchPath;
    private final Workspace workspace;
    private final CapturedChanges captured;

    /// Reads with the session's transaction, which sees the rows of its own writing, too.
    public Backfill(DdlSession session) {
        changes = session.changes();
        schema = changes.known();
        format = session.format();
        searchPath = session.searchPath();
        workspace = session.workspace();
        captured = session.captured();
    }

    /// Whether a table that nobody else writes to has a row. Cheaper than planning a query over it.
    public static boolean hasRows(TableDescriptor table, SchemaTransaction changes) {
        KeyRange range = Keys.ofIndex(table, table.primary());
        try (Transaction.RowCursor cursor = changes.transaction().scan(range, false, 1)) {
            return cursor.next() != null;
        }
    }

    /// Hands each row of a table to a check.
    public static void forEachRow(
            TableDescriptor table, SchemaTransaction changes, Consumer<@Nullable Object[]> check) {
        TableRows rows = new TableRows(table);
        try (Transaction.RowCursor cursor =
                changes.transaction().scan(Keys.ofIndex(table, table.primary()), false, 0)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                check.accept(rows.decode(row.key(), row.value()));
            }
        }
    }

    /// Throws 23P01 if the entries that were written for an exclusion constraint violate it.
    public static void checkExclusion(
            TableDescriptor table, IndexDescriptor index, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Conflict conflict =
                new ExclusionIndex(new TableRows(table), index).findConflict(changes.transaction());
        if (conflict != null) {
            throw conflict.ofExistingRows(
                    new Conflict.Display(
                            changes.transaction(),
                            session.hiddenColumns(table),
                            changes.known(),
                            session.format()));
        }
    }

    /// Enters every row of `table` into `index`.
    ///
    /// @param hiddenColumns sets in a row what its indexes are about
    public void index(
            TableDescriptor table,
            IndexDescriptor index,
            Consumer<@Nullable Object[]> hiddenColumns) {
        TableLoad load = newLoad(new TableRows(table), List.of(index));
        copy(
                changes.transaction(),
                table,
                load,
                (key, row) -> {
                    hiddenColumns.accept(row);
                    load.addEntries(key, row, TableLoad.NO_LINE);
                });
    }

    /// Writes every row of `before`, and its index entries, as `after` has them.
    ///
    /// @param conversion makes the new row out of the old one
    void rewrite(
            InternalTransaction source,
            TableDescriptor before,
            TableDescriptor after,
            UnaryOperator<@Nullable Object[]> conversion) {
        TableRows rows = new TableRows(after);
        TableLoad load = newLoad(rows, after.secondary());
        boolean keepsKeys = before.hasHiddenRowId() && after.hasHiddenRowId();
        copy(
                source,
                before,
                load,
                (oldKey, oldRow) -> {
                    @Nullable Object[] row = conversion.apply(oldRow);
                    load.add(
                            keepsKeys ? rows.movedKey(oldKey) : load.newKey(row),
                            row,
                            TableLoad.NO_LINE);
                });
    }

    /// Writes rows of the visible columns into an empty table, with their index entries.
    ///
    /// @param hiddenColumns as in [#index]
    /// @return how many
    public long load(
            TableDescriptor table,
            Supplier<@Nullable Object @Nullable []> source,
            Consumer<@Nullable Object[]> hiddenColumns) {
        return load(table, source, hiddenColumns, captured.of(table, schema, format::names));
    }

    /// @param capture logs the rows for replication slots; null for rows that are not new to them
    public long load(
            TableDescriptor table,
            Supplier<@Nullable Object @Nullable []> source,
            Consumer<@Nullable Object[]> hiddenColumns,
            @Nullable TableCapture capture) {
        TableLoad load = newLoad(new TableRows(table), table.secondary());
        long count = 0;
        for (@Nullable Object[] next = source.get(); next != null; next = source.get()) {
            @Nullable Object[] row = Arrays.copyOf(next, table.columns().size());
            hiddenColumns.accept(row);
            load.add(load.newKey(row), row, TableLoad.NO_LINE);
            if (capture != null) {
                capture.inserted(row);
            }
            load.endRow();
            count++;
        }
        load.finish();
        return count;
    }

    private TableLoad newLoad(TableRows rows, List<IndexDescriptor> indexes) {
        return changes.newLoad(
                rows, indexes, workspace, (index, row, _) -> duplicate(rows.table(), index, row));
    }

    /// Hands each row of a table to `writer`, which adds to the load, and finishes that.
    private void copy(
            InternalTransaction source,
            TableDescriptor table,
            TableLoad load,
            BiConsumer<ByteSlice, @Nullable Object[]> writer) {
        TableRows rows = new TableRows(table);
        KeyRange range = Keys.ofIndex(table, table.primary());
        try (Transaction.RowCursor cursor = source.scan(range, false, ROWS_PER_PAGE)) {
            for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                Cancellation.step();
                writer.accept(row.key(), rows.decode(row.key(), row.value()));
                load.endRow();
            }
        }
        load.finish();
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
