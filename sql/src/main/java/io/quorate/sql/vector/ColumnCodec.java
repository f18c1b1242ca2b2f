package io.quorate.sql.vector;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;

/// Columns as bytes. A column of numbers is the width of its widest one in bytes, whether there are nulls,
/// which rows are null if so, and the numbers; any other is its values, each behind its length.
public final class ColumnCodec {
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
        for (int row = 0; row < count; row++) {
            long number = column.isNull(row) ? 0 : column.number(row);
            for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
                out.putByte((int) (number >>> shift));
            }
        }
    }

    private static void readNumbers(Column column, int count, ByteReader in) {
        int width = in.getByte();
        if (width < 1 || width > 8) {
            throw new CorruptBytes("numbers of " + width + " bytes");
        }
        boolean[] nulls = new boolean[count];
        if (in.getBoolean()) {
            for (int row = 0; row < count; row++) {
                nulls[row] = in.getBoolean();
            }
        }
        for (int row = 0; row < count; row++) {
            long number = (byte) in.getByte();
            for (int i = 1; i < width; i++) {
                number = number << 8 | in.getByte();
            }
            if (nulls[row]) {
                column.setNull(row);
            } else {
                column.setNumber(row, number);
            }
        }
    }

    private static void writeObjects(Column column, int count, ByteWriter out) {
        ByteWriter value = new ByteWriter();
        for (int row = 0; row < count; row++) {
            Object object = column.get(row);
            out.putBoolean(object != null);
            if (object != null) {
                value.clear();
                ValueEncoding.encode(column.type(), object, value);
                out.putVarInt(value.length());
                out.putRaw(value.backingArray(), 0, value.length());
            }
        }
    }

    private static void readObjects(Column column, int count, ByteReader in) {
        for (int row = 0; row < count; row++) {
            column.set(
                    row,
                    in.getBoolean() ? ValueEncoding.decode(column.type(), in.getBytes()) : null);
        }
    }
}
