package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Maps between the stored rows of a table and their entries in one index.
final class IndexedRows {
    private final TableRows rows;
    private final IndexDescriptor index;
    private final Consumer<@Nullable Object[]> hiddenColumns;
    private final Backfill errors;

    /// Needs a transaction of the session while it is constructed, and later for users' functions.
    IndexedRows(TableDescriptor table, IndexDescriptor index, DdlSession session) {
        this.index = index;
        rows = new TableRows(table);
        hiddenColumns = session.hiddenColumns(table);
        errors = new Backfill(session);
    }

    List<IndexEntry> entriesOf(ByteSlice rowKey, ByteSlice rowValue) {
        return rows.entries(index, decode(rowKey, rowValue), rowKey);
    }

    ByteSlice rowKeyOf(ByteSlice entryKey, ByteSlice entryValue) {
        return rows.rowKeyOf(index, entryKey, entryValue);
    }

    /// The error for a row whose entry has the key of another row's.
    QuorateException duplicate(ByteSlice rowKey, ByteSlice rowValue) {
        return errors.duplicate(rows.table(), index, decode(rowKey, rowValue));
    }

    private @Nullable Object[] decode(ByteSlice rowKey, ByteSlice rowValue) {
        @Nullable Object[] row = rows.decode(rowKey, rowValue);
        hiddenColumns.accept(row);
        return row;
    }
}
