package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.load.TableLoad;
import io.quorate.sql.row.EntryLimits.Originals;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.RowVersions;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.internal.StatementAccess;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// What a build makes of each stored row of a table.
///
/// @param source decodes the columns that are needed
/// @param target its secondary indexes are those to fill
/// @param isRewrite whether the target's rows are written too; otherwise they are the source's
/// @param convert gives the target's row with its hidden columns, and may reuse its argument
/// @param writer the `xmin` of rewritten rows, or [#SAME_WRITER]
public record RowMapping(
        TableRows source,
        TableRows target,
        boolean isRewrite,
        UnaryOperator<@Nullable Object[]> convert,
        long writer) {
    /// Each row keeps its `xmin`.
    public static final long SAME_WRITER = 1;

    /// For the entries of the table's secondary indexes.
    ///
    /// @param inputs the positions that `hiddenColumns` reads; null if unknown
    public static RowMapping ofIndexes(
            TableDescriptor table,
            @Nullable BitSet inputs,
            Consumer<@Nullable Object[]> hiddenColumns) {
        BitSet wanted = new BitSet();
        for (int i = 0; i < table.columns().size(); i++) {
            wanted.set(i, inputs == null || inputs.get(i) || isIndexed(table, i));
        }
        return new RowMapping(
                new TableRows(table, wanted),
                new TableRows(table),
                false,
                row -> {
                    hiddenColumns.accept(row);
                    return row;
                },
                RowVersions.NO_WRITER);
    }

    public static RowMapping ofRewrite(
            TableDescriptor before,
            TableDescriptor after,
            UnaryOperator<@Nullable Object[]> convert,
            long writer) {
        return new RowMapping(new TableRows(before), new TableRows(after), true, convert, writer);
    }

    static boolean isIndexed(TableDescriptor table, int position) {
        int id = table.columns().get(position).id();
        return table.secondary().stream().anyMatch(index -> index.isAbout(id));
    }

    public KeyRange sourceRange() {
        return Keys.ofIndex(source.table(), source.table().primary());
    }

    /// The target's row for a stored row of the source.
    public @Nullable Object[] rowOf(ByteSlice key, ByteSlice value, LongValueReader reader) {
        return convert.apply(source.decode(key, value, reader));
    }

    boolean makesRowIds() {
        return target.table().hasHiddenRowId() && !source.table().hasHiddenRowId();
    }

    /// Adds the keys for a stored row to a load. A rewrite keeps the keys that the source has, even
    /// if they are too long for new ones.
    ///
    /// @param statement has read the row
    void addTo(TableLoad load, KeyValue stored, LongValueReader reader, StatementAccess statement) {
        Cancellation.step();
        @Nullable Object[] row = rowOf(stored.key(), stored.value(), reader);
        if (isRewrite) {
            load.add(
                    keyOf(row, stored.key(), load),
                    row,
                    writer == SAME_WRITER ? RowVersions.writerOf(stored.value()) : writer,
                    TableLoad.NO_LINE,
                    (index, entry) -> isStored(index, entry, statement));
        } else {
            load.addEntries(stored.key(), row, TableLoad.NO_LINE, Originals.NONE);
        }
        load.endRow();
    }

    private ByteSlice keyOf(@Nullable Object[] row, ByteSlice oldKey, TableLoad load) {
        TableDescriptor table = target.table();
        if (!table.hasHiddenRowId()) {
            return target.newRowKey(row, Keys.movedTo(table, table.primary(), oldKey));
        }
        return source.table().hasHiddenRowId()
                ? target.rowKeyOf(source.referenceOf(oldKey))
                : load.newKey(row);
    }

    /// Implements [Originals#has] for an index of the target.
    private boolean isStored(
            IndexDescriptor index, TableRows.IndexEntry entry, StatementAccess statement) {
        TableDescriptor table = source.table();
        IndexDescriptor old = table.index(index.oid());
        if (old != null && IndexRecords.areRecords(index)) {
            old = IndexRecords.of(table, old);
        }
        ByteSlice value = old == null ? null : statement.get(Keys.movedTo(table, old, entry.key()));
        return value != null && value.length() >= entry.value().length();
    }
}
