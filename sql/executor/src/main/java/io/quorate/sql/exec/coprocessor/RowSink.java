package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.vector.Column;
import io.quorate.sql.vector.ColumnCodec;
import java.util.ArrayList;
import java.util.List;

/// Gives columns of the rows as they come. Objects are copied in their stored encoding.
final class RowSink implements FragmentRun.Sink {
    private static final int HEADER_BYTES = 32;

    private final Column[] from;

    /// Each column is gathered in one of these two, by its type.
    private final Column[] numbers;

    /// One slice per batch, since a growing buffer would copy the page several times.
    private final List<List<ByteSlice>> objects = new ArrayList<>();

    private final GivenReferences references;
    private final long limit;
    private int count;
    private long bytes;

    RowSink(Fragment.Output.Rows output, Column[] columns) {
        from = output.slots().stream().map(slot -> columns[slot]).toArray(Column[]::new);
        numbers = new Column[from.length];

        for (int i = 0; i < from.length; i++) {
            numbers[i] = new Column(from[i].type(), 0);
            objects.add(new ArrayList<>());
        }
        references = new GivenReferences(output);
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
                takeReferences(i, selected, taken);
                ByteSlice encoded = ColumnCodec.encodeObjects(from[i], selected, taken);
                objects.get(i).add(encoded);
                bytes += encoded.length();
            }
        }
        count += taken;
        return count < limit;
    }

    private void takeReferences(int column, int[] selected, int taken) {
        for (int i = 0; i < taken; i++) {
            LongValue value = references.unneeded(column, from[column], selected[i]);
            if (value != null) {
                references.add(column, count + i, value);
                from[column].setNull(selected[i]);
            }
        }
    }

    @Override
    public ByteSlice result(long rowsRead) {
        ByteWriter out =
                FragmentResult.header(
                        rowsRead,
                        count,
                        Math.toIntExact(HEADER_BYTES + bytes + references.bytes()));
        for (int i = 0; i < from.length; i++) {
            if (from[i].isNumber()) {
                ColumnCodec.write(numbers[i], count, out);
            } else {
                objects.get(i).forEach(out::putRaw);
            }
        }
        references.write(out);
        // Readers count a result by its length, so it must not keep a much larger array alive.
        return out.length() >= out.backingArray().length / 4 * 3 ? out.intoSlice() : out.toSlice();
    }

    @Override
    public boolean hasRoom() {
        return bytes + references.bytes() < FragmentRun.BYTES_MAX;
    }
}
