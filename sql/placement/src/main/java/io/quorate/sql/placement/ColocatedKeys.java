package io.quorate.sql.placement;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a co-location group. A value is the key encoding of the first column in the group's [common type][#commonType].
///
/// @param types of the first column of each member
/// @param locale by which that column sorts in all members; null for none
public record ColocatedKeys(List<KeySpan> members, List<SqlType> types, @Nullable IcuLocale locale)
        implements Colocation {
    /// What the first columns of a group's members have in common.
    public record KeyType(SqlType type, @Nullable IcuLocale locale) {}

    public ColocatedKeys {
        members = List.copyOf(members);
        types = List.copyOf(types);
    }

    /// The same for all types that may share a group; null for one that cannot lead a group, such as an array.
    static @Nullable SqlType commonType(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4, INT8 -> SqlType.INT8;
            case TEXT, VARCHAR, NAME -> SqlType.TEXT;
            default -> KeyEncoding.isSimple(type) ? type.withTypmod(-1) : null;
        };
    }

    @Override
    public @Nullable ByteSlice valueOf(int member, ByteSlice key) {
        ByteSlice prefix = members.get(member).start();
        if (!key.startsWith(prefix)) {
            return null;
        }
        ByteSlice columns = key.slice(prefix.length());
        if (!KeyParts.NOT_NULL.contains(columns)) {
            return null;
        }
        SqlType type = types.get(member);
        ByteReader in = new ByteReader(columns);
        try {
            if (isNarrowInteger(type)) {
                return encoded(SqlType.INT8, integer(type, in));
            }
            if (locale != null) {
                KeyParts.skipSortKey(in);
            }
            if (locale == null || locale.isDeterministic()) {
                KeyEncoding.skipSimple(type, in);
            }
            return columns.slice(0, in.position());
        } catch (CorruptBytes noWholeValue) {
            return null;
        }
    }

    @Override
    public ByteSlice keyOf(int member, ByteSlice value) {
        KeySpan span = members.get(member);
        SqlType type = types.get(member);
        if (!isNarrowInteger(type)) {
            return span.start().concat(value);
        }
        long number = integer(SqlType.INT8, new ByteReader(value));
        long limit = 1L << (type.lengthBytes() * Byte.SIZE - 1);
        if (number < -limit) {
            return span.start();
        }
        return number < limit
                ? span.start().concat(encoded(type, number))
                : Check.present(span.end(), "a member has an end");
    }

    private static boolean isNarrowInteger(SqlType type) {
        return type.sameTypeAs(SqlType.INT2) || type.sameTypeAs(SqlType.INT4);
    }

    private static long integer(SqlType type, ByteReader in) {
        return (Long) Check.present(KeyEncoding.decode(type, in), "a value is not NULL");
    }

    private static ByteSlice encoded(SqlType type, long number) {
        return KeyParts.of(type, ColumnOrder.ASCENDING, number);
    }
}
