package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.RowColumns;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.vector.Column;
import io.quorate.sql.vector.PackedColumn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Some columns of neighbouring rows of a table.
///
/// @param keyTypes of the key's first columns, up to the last one that is here
record CachedColumns(
        int rows, List<SqlType> keyTypes, Map<ColumnSource, PackedColumn> columns, long bytes)
        implements Memo {
    private static final int COLUMN_BYTES = 64;

    /// @param read the sources' values in that many rows
    static CachedColumns of(
            List<SqlType> keyTypes, List<ColumnSource> sources, Column[] read, int rows) {
        Map<ColumnSource, PackedColumn> all = new HashMap<>();
        for (int i = 0; i < read.length; i++) {
            all.put(sources.get(i), PackedColumn.of(read[i], rows));
        }
        return of(rows, keyTypes, all);
    }

    private static CachedColumns of(
            int rows, List<SqlType> keyTypes, Map<ColumnSource, PackedColumn> all) {
        long bytes = 0;
        for (PackedColumn column : all.values()) {
            bytes += COLUMN_BYTES + column.bytes();
        }
        return new CachedColumns(rows, keyTypes, Map.copyOf(all), bytes);
    }

    /// Adds the columns of an entry that this one replaces, so that scans of different columns do not evict each other.
    ///
    /// @param keys of this entry's rows, as `values`
    CachedColumns withColumnsOf(CachedColumns replaced, ByteSlice[] keys, ByteSlice[] values) {
        Map<ColumnSource, PackedColumn> all = new HashMap<>(columns);
        List<ColumnSource> lacking = new ArrayList<>();
        List<SqlType> lackingKeyTypes = List.of();
        for (ColumnSource source : replaced.columns.keySet()) {
            if (!hasVersionOf(source)) {
                lacking.add(source);
                if (source instanceof ColumnSource.Key) {
                    lackingKeyTypes = replaced.keyTypes;
                }
            }
        }
        RowColumns decoder = new RowColumns(lackingKeyTypes, lacking, rows);
        try {
            for (int row = 0; row < rows; row++) {
                if (decoder.longBytesOf(values[row]) > 0) {
                    return this;
                }
                decoder.set(row, keys[row], values[row]);
            }
            for (int i = 0; i < lacking.size(); i++) {
                all.put(lacking.get(i), PackedColumn.of(decoder.columns()[i], rows));
            }
        } catch (CorruptBytes | QuorateException _) {
            // A column id can change its type, as after ADD COLUMN is rolled back. This scan
            // reads none of these columns, and one that does reports any real damage.
            return this;
        }
        return of(rows, keyTypes.size() < lackingKeyTypes.size() ? lackingKeyTypes : keyTypes, all);
    }

    /// Whether it has the same column, though ALTER TABLE may have changed the type or the default.
    private boolean hasVersionOf(ColumnSource source) {
        for (ColumnSource own : columns.keySet()) {
            if (placeOf(own) == placeOf(source)) {
                return true;
            }
        }
        return false;
    }

    private static int placeOf(ColumnSource source) {
        return switch (source) {
            case ColumnSource.Key key -> -1 - key.position();
            case ColumnSource.Stored stored -> stored.columnId();
            case ColumnSource.Derived derived -> Integer.MIN_VALUE - derived.column().id();
        };
    }

    /// The column of each source; null if one is missing.
    PackedColumn @Nullable [] select(List<ColumnSource> sources) {
        PackedColumn[] selected = new PackedColumn[sources.size()];
        for (int i = 0; i < selected.length; i++) {
            PackedColumn column = columns.get(sources.get(i));
            if (column == null) {
                return null;
            }
            selected[i] = column;
        }
        return selected;
    }
}
