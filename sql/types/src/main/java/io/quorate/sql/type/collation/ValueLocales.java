package io.quorate.sql.type.collation;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.json.Json;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.JsonKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The locales of the strings in a value, at any depth. An array has those of its elements.
///
/// @param locale of a string, of `jsonb`, and of a record's fields beyond `fields`; null for the order of code points
/// @param fields of a record, as far as they are known
public record ValueLocales(@Nullable IcuLocale locale, List<ValueLocales> fields) {
    public static final ValueLocales NONE = of(null);

    public static ValueLocales of(@Nullable IcuLocale locale) {
        return new ValueLocales(locale, List.of());
    }

    public boolean isEmpty() {
        return locale == null && fields.stream().allMatch(ValueLocales::isEmpty);
    }

    /// `bytea` for a string or `jsonb`, `record` for a row, or an array of those.
    public static SqlType keyType(SqlType type) {
        return switch (type.kind()) {
            case ARRAY ->
                    Objects.requireNonNull(
                            SqlType.arrayOf(keyType(Objects.requireNonNull(type.element()))));
            case RECORD -> SqlType.RECORD;
            default -> SqlType.BYTEA;
        };
    }

    /// A value of [#keyType] that compares as the given one does under these locales, which are not empty.
    public Object key(SqlType type, Object value) {
        Cancellation.step();
        return switch (value) {
            case SqlArray array ->
                    mapped(
                            array,
                            keyType(array.elementType()),
                            each ->
                                    key(
                                            Objects.requireNonNullElse(
                                                    type.element(), array.elementType()),
                                            each));
            case List<?> record -> recordKey(record);
            case Json json -> jsonKey(json, Objects.requireNonNull(locale));
            default -> CollationKeys.key(type, (String) value, Objects.requireNonNull(locale));
        };
    }

    private List<TypedDatum> recordKey(List<?> record) {
        List<TypedDatum> keys = new ArrayList<>(record.size());
        for (Object each : record) {
            TypedDatum field = (TypedDatum) each;
            SqlType type = field.type();
            Object value = field.value();
            boolean isKnown = keys.size() < fields.size();
            ValueLocales own = isKnown ? fields.get(keys.size()) : of(locale);
            boolean hasStrings =
                    Collation.followsDefault(type)
                            || (isKnown && (Collation.appliesTo(type) || !own.fields.isEmpty()));
            keys.add(
                    value == null || own.isEmpty() || !hasStrings
                            ? field
                            : new TypedDatum(keyType(type), own.key(type, value)));
        }
        return keys;
    }

    private static ByteSlice jsonKey(Json json, IcuLocale locale) {
        ByteWriter key = new ByteWriter(64);
        JsonKey.encode(
                json,
                (text, out) -> {
                    Cancellation.step();
                    StatementMemory.need(out.length());
                    locale.writeSortKey(text, out);
                },
                key);
        return key.intoSlice();
    }

    /// Maps a value, or each element of an array.
    public static Object mapped(Object value, SqlType result, UnaryOperator<Object> mapping) {
        if (!(value instanceof SqlArray array)) {
            return mapping.apply(value);
        }
        @Nullable Object[] elements = new Object[array.size()];
        long bytes = 0;
        for (int i = 0; i < elements.length; i++) {
            Cancellation.step();
            Object element = array.get(i);
            elements[i] = element == null ? null : mapping.apply(element);
            bytes += ValueSize.estimate(elements[i]);
            StatementMemory.need(bytes);
        }
        return array.withElements(result, elements);
    }

    /// The form in plans.
    public ByteSlice encoded() {
        ByteWriter out = new ByteWriter(32);
        write(out);
        return out.intoSlice();
    }

    private void write(ByteWriter out) {
        out.putBoolean(locale != null);
        if (locale != null) {
            out.putBytes(ByteSlice.utf8(locale.encoded()));
        }
        out.putVarInt(fields.size());
        fields.forEach(field -> field.write(out));
    }

    public static ValueLocales decode(ByteReader in) {
        IcuLocale locale = in.getBoolean() ? IcuLocale.decode(in.getBytes().toUtf8()) : null;
        List<ValueLocales> fields = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            fields.add(decode(in));
        }
        return new ValueLocales(locale, fields);
    }
}
