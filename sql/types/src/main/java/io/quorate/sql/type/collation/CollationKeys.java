package io.quorate.sql.type.collation;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.value.Datums;
import org.jspecify.annotations.Nullable;

/// Strings as bytes in linguistic order: ICU's sort key, which ends with a zero, and then the string in UTF-8, which
/// breaks ties. Two keys are equal only if the strings are, and a key tells its string.
///
/// Under a nondeterministic locale a key is the sort key alone.
public final class CollationKeys {
    private CollationKeys() {}

    public static ByteSlice key(SqlType type, String value, IcuLocale locale) {
        return write(significant(type, value), locale).intoSlice();
    }

    /// As [#key], followed by a zero and the value's own spelling, which [#value] then returns.
    public static ByteSlice spelledKey(SqlType type, String value, IcuLocale locale) {
        ByteWriter out = write(significant(type, value), locale);
        out.putByte(0);
        out.putRaw(ByteSlice.utf8(value));
        return out.intoSlice();
    }

    private static ByteWriter write(String text, IcuLocale locale) {
        ByteWriter out = new ByteWriter(64);
        locale.writeSortKey(text, out);
        if (locale.isDeterministic()) {
            out.putRaw(ByteSlice.utf8(text));
        }
        return out;
    }

    /// The key of a string under a nondeterministic locale.
    ///
    /// @param value a string, or its key
    public static ByteSlice sortKey(SqlType type, Object value, IcuLocale locale) {
        return value instanceof ByteSlice key ? key : key(type, (String) value, locale);
    }

    /// The string of a key. No string contains a zero.
    public static String value(ByteSlice key) {
        int start = key.length();
        while (key.get(start - 1) != 0) {
            start--;
        }
        return key.slice(start).toUtf8();
    }

    /// Whether equal values of the type can be spelled differently.
    public static boolean losesSpelling(SqlType type) {
        return type.kind() == TypeKind.BPCHAR || type.kind() == TypeKind.CITEXT;
    }

    /// What comparisons see of a value.
    public static String significant(SqlType type, String value) {
        return switch (type.kind()) {
            case BPCHAR -> StringTypes.trimBpchar(value);
            case CITEXT -> StringTypes.foldCase(value);
            default -> value;
        };
    }

    /// As [Datums#compare], but under a locale. If that is nondeterministic, a key may stand for a string.
    ///
    /// @param locale null for the type's own order
    public static int compare(SqlType type, @Nullable IcuLocale locale, Object left, Object right) {
        if (locale == null) {
            return Datums.compare(type, left, right);
        }
        if (!type.kind().isString()) {
            ValueLocales all = ValueLocales.of(locale);
            return Datums.compare(
                    ValueLocales.keyType(type), all.key(type, left), all.key(type, right));
        }
        return !locale.isDeterministic()
                ? sortKey(type, left, locale).compareTo(sortKey(type, right, locale))
                : locale.compare(
                        significant(type, (String) left), significant(type, (String) right));
    }
}
