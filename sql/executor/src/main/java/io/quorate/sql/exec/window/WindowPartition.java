package io.quorate.sql.exec.window;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.HeldRows;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The sorted rows of one partition and their groups of peers. Rows and groups count from 0, ends are
/// exclusive.
final class WindowPartition {
    private final HeldRows rows;
    private final int size;
    private final int[] groupOf;
    private final int[] groupStarts;

    /// @param order by which rows are peers; without keys all are
    WindowPartition(HeldRows rows, RowOrder order, Frame frame) {
        this.rows = rows;
        this.size = Math.toIntExact(rows.size());
        rows.account().take(2L * Integer.BYTES * size);
        this.groupOf = new int[size];
        int[] starts = new int[size + 1];
        int groups = 1;
        int index = 0;
        @Nullable Object @Nullable [] previous = null;
        for (@Nullable Object[] row : rows) {
            Cancellation.step();
            if (previous != null && order.compare(previous, row) != 0) {
                starts[groups++] = index;
            }
            groupOf[index++] = groups - 1;
            previous = row;
        }
        starts[groups] = size;
        this.groupStarts = Arrays.copyOf(starts, groups + 1);
    }

    int size() {
        return size;
    }

    @Nullable Object[] row(int index) {
        return rows.get(index);
    }

    int groups() {
        return groupStarts.length - 1;
    }

    int groupOf(int row) {
        return groupOf[row];
    }

    int groupStart(int group) {
        return groupStarts[group];
    }

    int groupEnd(int group) {
        return groupStarts[group + 1];
    }

    int peersStart(int row) {
        return groupStart(groupOf[row]);
    }

    int peersEnd(int row) {
        return groupEnd(groupOf[row]);
    }
}
