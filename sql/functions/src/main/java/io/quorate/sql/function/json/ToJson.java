package io.quorate.sql.function.json;

import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.hstore.Hstore;
import io.quorate.sql.type.hstore.HstoreCasts;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// SQL values as JSON: numbers and booleans as such, dates in ISO 8601, arrays and records by their
/// parts, everything else as a string of its text.
record ToJson(SessionFormat format) {
    /// JSON has its dates in the ISO style, whatever the session's.
    ToJson {
        if (format.dateStyle() != SessionFormat.DateStyle.ISO) {
            format = format.withDates(SessionFormat.DateStyle.ISO, format.dateOrder());
        }
    }

    Json value(SqlType type, @Nullable Object value) {
        if (value == null) {
            return Json.Null.INSTANCE;
        }
        if (value instanceof Hstore hstore) {
            return HstoreCasts.toJsonb(hstore, false);
        }
        return switch (type.kind()) {
            case BOOL -> Json.of((Boolean) value);
            case INT2, INT4, INT8 -> new Json.Number(BigDecimal.valueOf((Long) value));
            case FLOAT4, FLOAT8, NUMERIC -> {
                String text = text(type, value);
                yield isNumber(text) ? new Json.Number(Decimals.parse(text)) : new Json.Text(text);
            }
            case JSON -> JsonValues.parse((String) value);
            case JSONB -> (Json) value;
            case ARRAY, VECTOR -> elements((SqlArray) value, 0, 0);
            case RECORD -> members((List<?>) value);
            default -> new Json.Text(text(type, value));
        };
    }

    private Json elements(SqlArray array, int dimension, int first) {
        List<Json> elements = new ArrayList<>();
        int each = sizeBelow(array, dimension);
        for (int i = 0; array.size() > 0 && i < array.length(dimension); i++) {
            int index = first + i * each;
            elements.add(
                    dimension + 1 < array.dimensions()
                            ? elements(array, dimension + 1, index)
                            : value(array.elementType(), array.get(index)));
        }
        return Json.of(elements);
    }

    /// The number of elements that one step in a dimension passes.
    private static int sizeBelow(SqlArray array, int dimension) {
        int size = 1;
        for (int i = dimension + 1; i < array.dimensions(); i++) {
            size *= array.length(i);
        }
        return size;
    }

    private Json members(List<?> fields) {
        Map<String, Json> members = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            TypedDatum field = (TypedDatum) fields.get(i);
            members.put(name(field, i), value(field.type(), field.value()));
        }
        return Json.of(members);
    }

    private static String name(TypedDatum field, int index) {
        return field.name() == null ? "f" + (index + 1) : field.name();
    }

    /// A buffer with room for the text of typical values, so that it seldom has to grow.
    static StringBuilder bufferFor(@Nullable Object[] values) {
        return new StringBuilder(
                (int)
                        Math.min(
                                StatementMemory.LARGE_BYTES,
                                16L * values.length + ValueSize.ofRow(values)));
    }

    /// Appends the text that `json` has for a value: arrays and records without blanks.
    void append(SqlType type, @Nullable Object value, StringBuilder out) {
        append(type, value, ",", out);
    }

    /// @param separator between the outermost parts, a comma and perhaps a new line
    void append(SqlType type, @Nullable Object value, String separator, StringBuilder out) {
        ValueSize.check(out.length());
        if (value == null) {
            out.append("null");
            return;
        }
        if (value instanceof Hstore hstore) {
            out.append(HstoreCasts.toJson(hstore, false));
            return;
        }
        switch (type.kind()) {
            case BOOL -> out.append(value);
            case INT2, INT4, INT8 -> out.append(((Long) value).longValue());
            case FLOAT4, FLOAT8, NUMERIC -> {
                String text = text(type, value);
                if (isNumber(text)) {
                    out.append(text);
                } else {
                    JsonFormat.quote(text, out);
                }
            }
            case JSON, JSONB -> out.append(TypeText.encode(type, value, format));
            case ARRAY, VECTOR -> appendElements((SqlArray) value, 0, 0, separator, out);
            case RECORD -> appendMembers((List<?>) value, separator, out);
            default -> JsonFormat.quote(text(type, value), out);
        }
    }

    private void appendElements(
            SqlArray array, int dimension, int first, String separator, StringBuilder out) {
        out.append('[');
        int each = sizeBelow(array, dimension);
        for (int i = 0; array.size() > 0 && i < array.length(dimension); i++) {
            out.append(i == 0 ? "" : separator);
            int index = first + i * each;
            if (dimension + 1 < array.dimensions()) {
                appendElements(array, dimension + 1, index, ",", out);
            } else {
                append(array.elementType(), array.get(index), out);
            }
        }
        out.append(']');
    }

    private void appendMembers(List<?> fields, String separator, StringBuilder out) {
        out.append('{');
        for (int i = 0; i < fields.size(); i++) {
            TypedDatum field = (TypedDatum) fields.get(i);
            out.append(i == 0 ? "" : separator);
            JsonFormat.quote(name(field, i), out);
            out.append(':');
            append(field.type(), field.value(), out);
        }
        out.append('}');
    }

    /// The key that a value makes. 22023 for what is not scalar.
    String key(SqlType type, Object value) {
        boolean scalar =
                switch (type.kind()) {
                    case ARRAY, VECTOR, RECORD, JSON, JSONB -> false;
                    default -> !(value instanceof Hstore);
                };
        if (!scalar) {
            throw FunctionErrors.invalidParameter(
                    "key value must be scalar, not array, composite, or json");
        }
        return type.kind() == TypeKind.BOOL ? value.toString() : text(type, value);
    }

    /// NaN and the infinities are none.
    private static boolean isNumber(String text) {
        return Character.isDigit(text.charAt(text.length() - 1));
    }

    private String text(SqlType type, Object value) {
        String text = TypeText.encode(type, value, format);
        return switch (type.kind()) {
            case TIMESTAMP -> withT(text);
            case TIMESTAMPTZ -> withMinutes(withT(text));
            default -> text;
        };
    }

    /// A `T` separates date and time.
    private static String withT(String text) {
        return text.endsWith(" BC") ? text.replaceFirst(" ", "T") : text.replace(' ', 'T');
    }

    /// The offset always has its minutes: `+02:00`.
    private static String withMinutes(String text) {
        int era = text.endsWith(" BC") ? text.length() - 3 : text.length();
        boolean hours = era > 3 && "+-".indexOf(text.charAt(era - 3)) >= 0;
        return hours ? text.substring(0, era) + ":00" + text.substring(era) : text;
    }
}
