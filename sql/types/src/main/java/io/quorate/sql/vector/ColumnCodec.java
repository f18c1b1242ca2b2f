package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Columns as bytes. A column of numbers is the width of its widest one in bytes, whether there are nulls,
/// which rows are null if so, and the numbers; any other is its values, each behind its length.
public final class ColumnCodec {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private ColumnCodec() {}

    /// The first `count` values.
    public static void write(Column column, int count, ByteWriter out) {
        if (column.isNumber()) {
            writeNumbers(column, count, out);
        } else {
            writeObjects(column, count, out);
        }
    }

    public static Column read(SqlType type, int count, ByteReader in) {
        Column column = new Column(type, count);
        if (column.isNumber()) {
            readNumbers(column, count, in);
        } else {
            readObjects(column, count, in);
        }
        return column;
    }

    private static void writeNumbers(Column column, int count, ByteWriter out) {
        boolean hasNulls = false;
        long bits = 0;
        for (int row = 0; row < count; row++) {
            if (column.isNull(row)) {
                hasNulls = true;
            } else {
                long number = column.number(row);
                bits |= number ^ number >> 63;
            }
        }
        // One bit more, for the sign.
        int width = (64 - Long.numberOfLeadingZeros(bits) + 1 + 7) / 8;
        out.putByte(width);
        out.putBoolean(hasNulls);
        for (int row = 0; hasNulls && row < count; row++) {
            out.putBoolean(column.isNull(row));
        }
        // Each number is stored as eight bytes, and the next one overwrites those beyond the width.
        byte[] numbers = new byte[count * width + Long.BYTES];
        int unusedBits = Long.SIZE - Byte.SIZE * width;
        for (int row = 0; row < count; row++) {
            LONGS.set(
                    numbers,
                    row * width,
                    column.isNull(row) ? 0L : column.number(row) << unusedBits);
        }
        out.putRaw(numbers, 0, count * width);
    }

    private static void readNumbers(Column column, int count, ByteReader in) {
        int width = in.getByte();
        if (width < 1 || width > 8) {
            throw new CorruptBytes("numbers of " + width + " bytes");
        }
        boolean[] nulls = in.getBoolean() ? new boolean[count] : null;
        for (int row = 0; nulls != null && row < count; row++) {
            nulls[row] = in.getBoolean();
        }
        column.setNulls(nulls, 0, count, 0);
        ByteSlice stored = in.getRaw((int) Math.min((long) count * width, Integer.MAX_VALUE));
        byte[] bytes = new byte[stored.length() + Long.BYTES];
        stored.copyTo(bytes, 0);
        int unusedBits = Long.SIZE - Byte.SIZE * width;
        long[] numbers = column.numbers();
        for (int row = 0; row < count; row++) {
            numbers[row] = (long) LONGS.get(bytes, row * width) >> unusedBits;
        }
    }

    private static void writeObjects(Column column, int count, ByteWriter out) {
        for (int row = 0; row < count; row++) {
            writeObject(column.encoded(row), out);
        }
    }

    /// Encodes the first `count` of the given rows as a part of a column of objects. Parts may be concatenated.
    public static ByteSlice encodeObjects(Column column, int[] rows, int count) {
        @Nullable ByteSlice[] values = new ByteSlice[count];
        int bytes = count;
        for (int i = 0; i < count; i++) {
            ByteSlice value =
                    i > 0 && column.isSameObject(rows[i - 1], rows[i])
                            ? values[i - 1]
                            : column.encoded(rows[i]);
            values[i] = value;
            bytes += value == null ? 0 : ByteWriter.sizeOf(value);
        }
        ByteWriter out = new ByteWriter(bytes);
        for (ByteSlice value : values) {
            writeObject(value, out);
        }
        return out.intoSlice();
    }

    private static void writeObject(@Nullable ByteSlice value, ByteWriter out) {
        out.putBoolean(value != null);
        if (value != null) {
            out.putBytes(value);
        }
    }

    /// A run of equal values is decoded once.
    private static void readObjects(Column column, int count, ByteReader in) {
        ByteSlice previous = null;
        Object value = null;
        for (int row = 0; row < count; row++) {
            if (in.getBoolean()) {
                ByteSlice encoded = in.getBytes();
                if (!encoded.equals(previous)) {
                    value = ValueEncoding.decode(column.type(), encoded);
                    previous = encoded;
                }
                column.set(row, value);
            }
        }
    }
}
