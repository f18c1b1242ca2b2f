package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.vector.Column;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Keeps the first rows by an order, of equal ones the first to come, and gives them as they came.
final class TopSink implements FragmentRun.Sink {
    private final Column[] from;
    private final Column[] keyColumns;
    private final SortKey[] keys;
    private final long limit;

    /// The last row of the order in front.
    private final PriorityQueue<Kept> kept;

    private long taken;

    /// @param keys the values it is ordered by
    /// @param number of its arrival
    private record Kept(@Nullable Object[] keys, @Nullable Object[] row, long number) {}

    TopSink(Fragment.Output.Rows output, Column[] columns) {
        from = output.slots().stream().map(slot -> columns[slot]).toArray(Column[]::new);
        keys = output.order().toArray(SortKey[]::new);
        keyColumns = output.order().stream().map(key -> columns[key.slot()]).toArray(Column[]::new);
        limit = output.limit();
        Comparator<Kept> order =
                (left, right) -> {
                    int byKeys = compare(left.keys(), right.keys());
                    return byKeys != 0 ? byKeys : Long.compare(left.number(), right.number());
                };
        kept = new PriorityQueue<>(order.reversed());
    }

    private int compare(@Nullable Object[] left, @Nullable Object[] right) {
        for (int i = 0; i < keys.length; i++) {
            int order = compare(keys[i], left[i], right[i]);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    private static int compare(SortKey key, @Nullable Object left, @Nullable Object right) {
        if (left == null || right == null) {
            return left == right ? 0 : (left == null) == key.nullsFirst() ? -1 : 1;
        }
        int order = Datums.compare(key.type(), left, right);
        return key.descending() ? -order : order;
    }

    @Override
    public boolean take(int[] rows, int count) {
        for (int i = 0; i < count; i++) {
            Kept last = kept.size() < limit ? null : kept.peek();
            if (limit > 0 && (last == null || isBefore(rows[i], last.keys()))) {
                if (last != null) {
                    kept.remove();
                }
                kept.add(new Kept(values(keyColumns, rows[i]), values(from, rows[i]), taken + i));
            }
        }
        taken += count;
        return true;
    }

    /// Whether a row comes before one that came earlier.
    private boolean isBefore(int row, @Nullable Object[] other) {
        for (int i = 0; i < keys.length; i++) {
            Column column = keyColumns[i];
            int order;
            if (column.isNumber() && !column.isNull(row) && other[i] instanceof Long number) {
                order = Long.compare(column.number(row), number);
                order = keys[i].descending() ? -order : order;
            } else {
                order = compare(keys[i], column.get(row), other[i]);
            }
            if (order != 0) {
                return order < 0;
            }
        }
        return false;
    }

    private static @Nullable Object[] values(Column[] columns, int row) {
        @Nullable Object[] values = new Object[columns.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = columns[i].get(row);
        }
        return values;
    }

    @Override
    public ByteSlice result(long rowsRead) {
        List<Kept> rows = new ArrayList<>(kept);
        rows.sort(Comparator.comparingLong(Kept::number));
        Column[] columns = new Column[from.length];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = new Column(from[i].type(), rows.size());
            for (int row = 0; row < rows.size(); row++) {
                columns[i].set(row, rows.get(row).row()[i]);
            }
        }
        return FragmentResult.begin(rowsRead, columns, rows.size()).toSlice();
    }
}
