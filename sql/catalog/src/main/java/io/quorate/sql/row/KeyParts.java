package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.KeyEncoding;
import org.jspecify.annotations.Nullable;

/// One column of an index key in the column's order. An ascending part is the value's [KeyEncoding]. A
/// descending one has the bytes after the marker inverted, which reverses the order because no encoding is a
/// prefix of another. NULL is one byte, below or above the marker.
///
/// Under an ICU locale, the marker and the string's sort key come before that encoding, which then breaks ties.
public final class KeyParts {
    /// The parts of all values but NULL, in either direction.
    public static final KeyRange NOT_NULL = KeyRange.prefix(ByteSlice.of(KeyEncoding.VALUE));

    private static final int NULL_FIRST = 0x01;

    private KeyParts() {}

    public static ByteSlice of(SqlType type, ColumnOrder order, @Nullable Object value) {
        ByteWriter out = new ByteWriter(16);
        encode(type, order, value, out);
        return out.intoSlice();
    }

    static void encode(SqlType type, ColumnOrder order, @Nullable Object value, ByteWriter out) {
        if (value == null && order.nullsFirst()) {
            out.putByte(NULL_FIRST);
            return;
        }
        int marker = out.length();
        IcuLocale locale = order.localeFor(type);
        if (locale != null && value != null) {
            out.putByte(KeyEncoding.VALUE);
            locale.writeSortKey(CollationKeys.significant(type, (String) value), out);
        }
        KeyEncoding.encode(type, value, out);
        if (order.descending()) {
            invert(out.backingArray(), marker + 1, out.length());
        }
    }

    /// @param in a reader of `key`, which is advanced past the part
    static @Nullable Object decode(SqlType type, ColumnOrder order, ByteSlice key, ByteReader in) {
        if (order.nullsFirst() && in.remaining() > 0 && key.get(in.position()) == NULL_FIRST) {
            in.skip(1);
            return null;
        }
        if (!order.descending()) {
            return decodeAscending(type, order, in);
        }
        byte[] rest = key.slice(in.position()).toByteArray();
        invert(rest, 1, rest.length);
        ByteReader ascending = new ByteReader(ByteSlice.wrap(rest));
        Object value = decodeAscending(type, order, ascending);
        in.skip(ascending.position());
        return value;
    }

    /// As [#decode], without making the value if its type has a fixed width.
    static void skip(SqlType type, ColumnOrder order, ByteSlice key, ByteReader in) {
        int width =
                switch (type.kind()) {
                    case BOOL -> 1;
                    case INT2 -> Short.BYTES;
                    case INT4, DATE -> Integer.BYTES;
                    case INT8, TIMESTAMP, TIMESTAMPTZ -> Long.BYTES;
                    case UUID -> 2 * Long.BYTES;
                    default -> 0;
                };
        if (width > 0 && in.skipIf(KeyEncoding.VALUE)) {
            in.skip(width);
        } else {
            decode(type, order, key, in);
        }
    }

    private static @Nullable Object decodeAscending(
            SqlType type, ColumnOrder order, ByteReader in) {
        if (order.localeFor(type) != null) {
            int next = in.getByte();
            if (next != KeyEncoding.VALUE) {
                return null;
            }
            while (next != 0) {
                next = in.getByte();
            }
        }
        return KeyEncoding.decode(type, in);
    }

    private static void invert(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
    }
}
