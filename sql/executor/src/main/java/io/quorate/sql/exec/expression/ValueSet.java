package io.quorate.sql.exec.expression;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rows of values in a hash table, for `IN` and `= ANY`. With one column it is immutable.
final class ValueSet {
    /// A probe with NULLs needs a table over its other columns. Beyond so many tables it reads all rows.
    private static final int TABLES_MAX = 8;

    private static final int HASH_MULTIPLIER = 0x9e3779b9;

    private final SqlType[] types;
    private final @Nullable Object[] values;
    private final int allColumns;

    /// Where the rows with a NULL begin in `values`. They are in no table.
    private final List<Integer> partial = new ArrayList<>();

    /// By the bits of the columns that they hash. Open addressing: an entry is where a row begins, plus 1.
    private final Map<Integer, int[]> tables = new HashMap<>();

    /// @param values of each row in turn; at least one row
    ValueSet(SqlType[] types, @Nullable Object[] values) {
        this.types = types;
        this.values = values;
        allColumns = (1 << types.length) - 1;
        for (int start = 0; start < values.length; start += types.length) {
            // One row of NULLs makes every miss unknown.
            if (present(values, start) != allColumns
                    && (partial.isEmpty() || present(values, partial.getLast()) != 0)) {
                partial.add(start);
            }
        }
        tables.put(allColumns, build(allColumns));
    }

    /// Without the values themselves.
    long heapBytes() {
        return (long) HeapSize.REFERENCE * values.length
                + (long) HeapSize.MAP_ENTRY * partial.size()
                + (long) Integer.BYTES * capacity() * tables.size();
    }

    /// True if a row equals the probe, NULL if NULLs leave that open, and else false.
    @Nullable Boolean contains(@Nullable Object[] probe) {
        int columns = present(probe, 0);
        if (columns == 0) {
            return null;
        }
        if (finds(probe, columns)) {
            return columns == allColumns ? true : null;
        }
        for (int start : partial) {
            if (equal(probe, 0, start, columns & present(values, start))) {
                return null;
            }
        }
        return false;
    }

    /// Whether a row without NULLs has the probe's values in these columns.
    private boolean finds(@Nullable Object[] probe, int columns) {
        int[] table = tables.get(columns);
        if (table == null && tables.size() < TABLES_MAX) {
            table = build(columns);
            tables.put(columns, table);
        }
        if (table != null) {
            return table[place(table, probe, 0, columns)] != 0;
        }
        for (int start = 0; start < values.length; start += types.length) {
            if (present(values, start) == allColumns && equal(probe, 0, start, columns)) {
                return true;
            }
        }
        return false;
    }

    private int capacity() {
        return Integer.highestOneBit(values.length / types.length) << 2;
    }

    private int[] build(int columns) {
        StatementMemory.need(heapBytes() + (long) Integer.BYTES * capacity());
        int[] table = new int[capacity()];
        for (int start = 0; start < values.length; start += types.length) {
            Cancellation.step();
            if (present(values, start) == allColumns) {
                table[place(table, values, start, columns)] = start + 1;
            }
        }
        return table;
    }

    /// The entry of an equal row, or else the free one where it belongs.
    private int place(int[] table, @Nullable Object[] row, int from, int columns) {
        int hash = 0;
        for (int i = 0; i < types.length; i++) {
            Object value = row[from + i];
            if (value != null && (columns >> i & 1) != 0) {
                hash = (hash + Datums.hash(types[i], value)) * HASH_MULTIPLIER;
            }
        }
        int place = hash >>> Integer.numberOfLeadingZeros(table.length - 1);
        while (table[place] != 0 && !equal(row, from, table[place] - 1, columns)) {
            place = (place + 1) & (table.length - 1);
        }
        return place;
    }

    private boolean equal(@Nullable Object[] row, int from, int start, int columns) {
        Cancellation.step();
        for (int i = 0; i < types.length; i++) {
            Object left = row[from + i];
            Object right = values[start + i];
            if ((columns >> i & 1) != 0
                    && (left == null || right == null || !Datums.equal(types[i], left, right))) {
                return false;
            }
        }
        return true;
    }

    /// The bits of the columns that are not NULL.
    private int present(@Nullable Object[] row, int from) {
        int columns = 0;
        for (int i = 0; i < types.length; i++) {
            columns |= row[from + i] == null ? 0 : 1 << i;
        }
        return columns;
    }
}
