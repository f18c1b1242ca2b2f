package io.quorate.sql.ddl.online;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.backfill.RowMapping;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import java.util.List;

/// Maps between the stored rows of a table and their entries in one index.
record IndexedRows(RowMapping mapping, IndexDescriptor index, Backfill errors) {
    List<TableRows.IndexEntry> entriesOf(
            ByteSlice rowKey, ByteSlice rowValue, LongValueReader reader) {
        return mapping.target().entries(index, mapping.rowOf(rowKey, rowValue, reader), rowKey);
    }

    ByteSlice rowKeyOf(ByteSlice entryKey, ByteSlice entryValue) {
        return mapping.target().rowKeyOf(index, entryKey, entryValue);
    }

    /// The error for a row whose entry has the key of another row's.
    QuorateException duplicate(ByteSlice rowKey, ByteSlice rowValue, LongValueReader reader) {
        return errors.duplicate(
                mapping.target().table(), index, mapping.rowOf(rowKey, rowValue, reader));
    }
}
