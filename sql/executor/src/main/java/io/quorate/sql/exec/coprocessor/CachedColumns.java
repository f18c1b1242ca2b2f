package io.quorate.sql.exec.coprocessor;

import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.vector.Column;
import io.quorate.sql.vector.PackedColumn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Some columns of neighbouring rows of a table.
record CachedColumns(int rows, Map<ColumnSource, PackedColumn> columns, long bytes)
        implements Memo {
    private static final int COLUMN_BYTES = 64;

    /// @param read the sources' values in that many rows
    /// @param earlier others of the same rows
    static CachedColumns of(
            List<ColumnSource> sources, Column[] read, int rows, @Nullable CachedColumns earlier) {
        Map<ColumnSource, PackedColumn> all =
                earlier == null ? new HashMap<>() : new HashMap<>(earlier.columns);
        for (int i = 0; i < read.length; i++) {
            if (!all.containsKey(sources.get(i))) {
                all.put(sources.get(i), PackedColumn.of(read[i], rows));
            }
        }
        long bytes = 0;
        for (PackedColumn column : all.values()) {
            bytes += COLUMN_BYTES + column.bytes();
        }
        return new CachedColumns(rows, Map.copyOf(all), bytes);
    }

    boolean hasAll(List<ColumnSource> sources) {
        for (ColumnSource source : sources) {
            if (!columns.containsKey(source)) {
                return false;
            }
        }
        return true;
    }

    /// How long a row of some columns is on average.
    long rowBytes(List<ColumnSource> sources) {
        long all = 0;
        for (ColumnSource source : sources) {
            PackedColumn column = columns.get(source);
            all += column == null ? 0 : column.valueBytes();
        }
        return rows == 0 ? 0 : all / rows;
    }

    /// Puts some of the rows into columns, one for each source.
    void unpack(List<ColumnSource> sources, int from, int count, Column[] into) {
        for (int i = 0; i < into.length; i++) {
            PackedColumn column = columns.get(sources.get(i));
            if (column != null) {
                column.unpack(from, count, into[i]);
            }
        }
    }
}
