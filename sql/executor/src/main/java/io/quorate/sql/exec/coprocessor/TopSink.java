package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.type.ValueSize;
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
    private final Kernel[] keyKernels;

    /// The keys of the current batch.
    private final Column[] keyColumns;

    private final SortKey[] keys;
    private final GivenReferences references;
    private final long limit;

    /// Keys from this slot on are computed.
    private final int columnCount;

    /// The last row of the order in front.
    private final PriorityQueue<Kept> kept;

    private long taken;
    private long keptBytes;

    /// @param keys the values it is ordered by
    /// @param number of its arrival
    private record Kept(@Nullable Object[] keys, @Nullable Object[] row, long number, long bytes) {}

    TopSink(Fragment.Output.Rows output, Column[] columns, Kernels kernels) {
        from = output.slots().stream().map(slot -> columns[slot]).toArray(Column[]::new);
        keys = output.order().toArray(SortKey[]::new);
        keyColumns = new Column[keys.length];
        keyKernels = new Kernel[keys.length];
        for (int i = 0; i < keys.length; i++) {
            int slot = keys[i].slot();
            keyKernels[i] =
                    slot < columns.length
                            ? (_, _) -> columns[slot]
                            : kernels.of(output.computed().get(slot - columns.length));
        }
        references = new GivenReferences(output);
        limit = output.limit();
        columnCount = columns.length;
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
        if (count == 0 || limit == 0) {
            return true;
        }
        for (int i = 0; i < keys.length; i++) {
            keyColumns[i] = keyKernels[i].compute(rows, count);
        }
        // Starts at the better end: with "newest first", each row would displace the one before.
        boolean backwards = compare(rows[count - 1], values(keyColumns, rows[0])) < 0;
        for (int step = 0; step < count; step++) {
            int i = backwards ? count - 1 - step : step;
            offer(rows[i], taken + i);
        }
        taken += count;
        return true;
    }

    private void offer(int row, long number) {
        if (kept.size() >= limit) {
            Kept last = kept.element();
            int order = compare(row, last.keys());
            if (order > 0 || order == 0 && number > last.number()) {
                return;
            }
            keptBytes -= kept.remove().bytes();
        }
        // The keys come first, so that a long key is given and counted as the value that it is.
        @Nullable Object[] keyValues = values(keyColumns, row);
        @Nullable Object[] values = givenValues(row);
        long bytes = 0;
        for (int i = 0; i < keys.length; i++) {
            bytes += keys[i].slot() < columnCount ? 0 : ValueSize.estimate(keyValues[i]);
        }
        for (int i = 0; i < values.length; i++) {
            bytes += Math.max(from[i].encodedBytes(row), ValueSize.estimate(values[i]));
        }
        kept.add(new Kept(keyValues, values, number, bytes));
        keptBytes += bytes;
    }

    @Override
    public boolean hasRoom() {
        return keptBytes < FragmentRun.BYTES_MAX;
    }

    /// Compares a row of the batch with the keys of another.
    private int compare(int row, @Nullable Object[] other) {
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
                return order;
            }
        }
        return 0;
    }

    private @Nullable Object[] givenValues(int row) {
        @Nullable Object[] values = new Object[from.length];
        for (int i = 0; i < values.length; i++) {
            LongValue unread = references.unneeded(i, from[i], row);
            values[i] = unread != null ? unread : from[i].getDetached(row);
        }
        return values;
    }

    private static @Nullable Object[] values(Column[] columns, int row) {
        @Nullable Object[] values = new Object[columns.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = columns[i].getDetached(row);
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
                Object value = rows.get(row).row()[i];
                if (value instanceof LongValue unread) {
                    references.add(i, row, unread);
                } else {
                    columns[i].set(row, value);
                }
            }
        }
        ByteWriter out = FragmentResult.begin(rowsRead, columns, rows.size());
        references.write(out);
        return out.toSlice();
    }
}
