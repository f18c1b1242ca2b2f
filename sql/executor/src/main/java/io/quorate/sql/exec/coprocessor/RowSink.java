package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.vector.Column;
import io.quorate.sql.vector.ColumnCodec;

/// Gives columns of the rows as they come. Objects are copied in their stored encoding.
final class RowSink implements FragmentRun.Sink {
    private static final int HEADER_BYTES = 32;

    private final Column[] from;

    /// Each column is gathered in one of these two, by its type.
    private final Column[] numbers;

    private final ByteWriter[] objects;
    private final long limit;
    private int count;
    private long bytes;

    RowSink(Fragment.Output.Rows output, Column[] columns) {
        from = output.slots().stream().map(slot -> columns[slot]).toArray(Column[]::new);
        numbers = new Column[from.length];
        objects = new ByteWriter[from.length];
        for (int i = 0; i < from.length; i++) {
            numbers[i] = new Column(from[i].type(), 0);
            objects[i] = new ByteWriter();
        }
        limit = output.limit();
    }

    @Override
    public boolean take(int[] selected, int selectedCount) {
        int taken = (int) Math.min(selectedCount, limit - count);
        for (int i = 0; i < from.length; i++) {
            if (from[i].isNumber()) {
                numbers[i].reserve(count + taken);
                for (int j = 0; j < taken; j++) {
                    numbers[i].copy(count + j, from[i], selected[j]);
                }
                bytes += (long) Long.BYTES * taken;
            } else {
                int before = objects[i].length();
                for (int j = 0; j < taken; j++) {
                    ColumnCodec.writeObject(from[i], selected[j], objects[i]);
                }
                bytes += objects[i].length() - before;
            }
        }
        count += taken;
        return count < limit;
    }

    @Override
    public ByteSlice result(long rowsRead) {
        ByteWriter out =
                FragmentResult.header(rowsRead, count, Math.toIntExact(HEADER_BYTES + bytes));
        for (int i = 0; i < from.length; i++) {
            if (from[i].isNumber()) {
                ColumnCodec.write(numbers[i], count, out);
            } else {
                out.putRaw(objects[i].intoSlice());
            }
        }
        return out.toSlice();
    }

    @Override
    public boolean hasRoom() {
        return bytes < FragmentRun.BYTES_MAX;
    }
}
