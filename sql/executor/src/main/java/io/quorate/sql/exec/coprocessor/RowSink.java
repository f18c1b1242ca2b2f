package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.vector.Column;

/// Gives columns of the rows as they come.
final class RowSink implements FragmentRun.Sink {
    private static final int FIRST_ROWS = 64;

    private final Column[] from;
    private final Column[] rows;
    private final long limit;
    private int count;

    RowSink(Fragment.Output.Rows output, Column[] columns) {
        from = output.slots().stream().map(slot -> columns[slot]).toArray(Column[]::new);
        rows = new Column[from.length];
        for (int i = 0; i < from.length; i++) {
            rows[i] = new Column(from[i].type(), FIRST_ROWS);
        }
        limit = output.limit();
    }

    @Override
    public boolean take(int[] selected, int selectedCount) {
        int taken = (int) Math.min(selectedCount, limit - count);
        for (int i = 0; i < from.length; i++) {
            rows[i].reserve(count + taken);
            for (int j = 0; j < taken; j++) {
                rows[i].copy(count + j, from[i], selected[j]);
            }
        }
        count += taken;
        return count < limit;
    }

    @Override
    public ByteSlice result(long rowsRead) {
        return FragmentResult.begin(rowsRead, rows, count).toSlice();
    }
}
