package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One column of an index key in the column's order. An ascending part is the value's [KeyEncoding]. A
/// descending one has the bytes after the marker inverted, which reverses the order because no encoding is a
/// prefix of another. NULL is one byte, below or above the marker.
///
/// Under an ICU locale, the marker and the string's sort key come before that encoding, which then breaks ties. Under a
/// nondeterministic one they are the whole part: it decodes to the sort key, which encodes to the same part again.
public final class KeyParts {
    /// The parts of all values but NULL, in either direction.
    public static final KeyRange NOT_NULL = KeyRange.prefix(ByteSlice.of(KeyEncoding.VALUE));

    /// Stands for a sort key among the [types of a key][#layout]. No column has this type.
    public static final SqlType SORT_KEY = SqlType.VOID;

    private static final int NULL_FIRST = 0x01;

    /// How often a search key is held at once: in both ends of a range, in the growing buffer of a
    /// request, and as the keys of versions.
    private static final int SEARCH_KEY_COPIES = 16;

    private KeyParts() {}

    /// Counts the copies that a search for a value will make. Unlike a stored key, a search key may
    /// be as long as any value.
    static void countSearchFor(@Nullable Object value) {
        ValueSize.count(SEARCH_KEY_COPIES * ValueSize.estimate(value));
    }

    public static ByteSlice of(SqlType type, ColumnOrder order, @Nullable Object value) {
        countSearchFor(value);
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
        if (locale == null || value == null) {
            KeyEncoding.encode(type, value, out);
        } else if (locale.isDeterministic()) {
            out.putByte(KeyEncoding.VALUE);
            locale.writeSortKey(CollationKeys.significant(type, (String) value), out);
            KeyEncoding.encode(type, value, out);
        } else {
            out.putByte(KeyEncoding.VALUE);
            out.putRaw(CollationKeys.sortKey(type, value, locale));
        }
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

    /// For an ascending part with NULL last.
    public static @Nullable Object decodeAscending(SqlType type, ColumnOrder order, ByteReader in) {
        IcuLocale locale = order.localeFor(type);
        if (locale != null && locale.isDeterministic()) {
            skipSortKey(in);
        } else if (locale != null && in.skipIf(KeyEncoding.VALUE)) {
            ByteWriter sortKey = new ByteWriter(32);
            int next;
            do {
                next = in.getByte();
                sortKey.putByte(next);
            } while (next != 0);
            return sortKey.intoSlice();
        }
        return KeyEncoding.decode(type, in);
    }

    /// Advances past the marker and sort key of an ascending part. NULL has neither.
    public static void skipSortKey(ByteReader in) {
        boolean isInside = in.skipIf(KeyEncoding.VALUE);
        while (isInside) {
            isInside = in.getByte() != 0;
        }
    }

    /// Whether a part tells its value as it was written.
    public static boolean isExact(SqlType type, ColumnOrder order) {
        return KeyEncoding.isExact(type) && Collation.equalityOf(order.collation()) == null;
    }

    /// What an ascending part consists of: a [#SORT_KEY], the value, or both.
    public static List<SqlType> layout(SqlType type, ColumnOrder order) {
        IcuLocale locale = order.localeFor(type);
        if (locale == null) {
            return List.of(type);
        }
        return locale.isDeterministic() ? List.of(SORT_KEY, type) : List.of(SORT_KEY);
    }

    private static void invert(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
    }
}
