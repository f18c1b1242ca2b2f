package io.quorate.sql.type.hstore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.ValueSize;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Conversions from arrays of text and to JSON.
public final class HstoreCasts {
    private static final Pattern JSON_NUMBER =
            Pattern.compile("-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][-+]?\\d++)?");

    private HstoreCasts() {}

    /// From alternating keys and values, or from rows of a key and a value.
    public static Hstore ofArray(SqlArray array) {
        if (array.dimensions() > 2) {
            throw badShape("wrong number of array subscripts");
        }
        if (array.dimensions() == 2 && array.length(1) != 2) {
            throw badShape("array must have two columns");
        }
        if (array.size() % 2 != 0) {
            throw badShape("array must have even number of elements");
        }
        Hstore.Builder pairs = new Hstore.Builder();
        for (int i = 0; i < array.size(); i += 2) {
            pairs.add(keyAt(array, i), (String) array.get(i + 1));
        }
        return pairs.build();
    }

    /// @param values null if every value is NULL
    public static Hstore ofArrays(SqlArray keys, @Nullable SqlArray values) {
        if (keys.dimensions() > 1 || (values != null && values.dimensions() > 1)) {
            throw badShape("wrong number of array subscripts");
        }
        if (values != null && !keys.sameShape(values)) {
            throw badShape("arrays must have same bounds");
        }
        Hstore.Builder pairs = new Hstore.Builder();
        for (int i = 0; i < keys.size(); i++) {
            pairs.add(keyAt(keys, i), values == null ? null : (String) values.get(i));
        }
        return pairs.build();
    }

    /// @param isLoose whether `t`, `f` and numbers become JSON's own instead of strings
    public static String toJson(Hstore hstore, boolean isLoose) {
        StringBuilder out = new StringBuilder("{");
        for (Hstore.Pair pair : hstore.pairs()) {
            out.append(out.length() == 1 ? "" : ", ");
            JsonFormat.quote(pair.key(), out);
            out.append(": ");
            String value = pair.value();
            if (value == null) {
                out.append("null");
            } else if (isLoose && (value.equals("t") || value.equals("f"))) {
                out.append(value.equals("t"));
            } else if (isLoose && JSON_NUMBER.matcher(value).matches()) {
                out.append(value);
            } else {
                JsonFormat.quote(value, out);
            }
            ValueSize.check(out.length());
        }
        return out.append('}').toString();
    }

    public static Json toJsonb(Hstore hstore, boolean isLoose) {
        return JsonValues.parse(toJson(hstore, isLoose));
    }

    private static String keyAt(SqlArray array, int index) {
        if (array.get(index) instanceof String key) {
            return key;
        }
        throw HstoreForm.nullKey();
    }

    private static QuorateException badShape(String message) {
        return new QuorateException(ErrorCode.ARRAY_SUBSCRIPT_ERROR, message);
    }
}
