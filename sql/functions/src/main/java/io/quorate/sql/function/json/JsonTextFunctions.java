package io.quorate.sql.function.json;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonPaths;
import io.quorate.sql.json.JsonPiece;
import io.quorate.sql.json.JsonPredicate;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Looking into values of `json`, whose parts keep the text they had.
public final class JsonTextFunctions {
    private JsonTextFunctions() {}

    public static void register(Registry registry) {
        registry.binding(
                "pg_is_json",
                signature -> (c, a) -> isJson(signature.argumentTypes().getFirst(), a));
        both(
                registry,
                "json_object_field",
                a ->
                        pieceAt(a) instanceof JsonPiece.Object object
                                ? object.get(textAt(a, 1))
                                : null);
        both(registry, "json_array_element", a -> element(pieceAt(a), longAt(a, 1)));
        both(registry, "json_extract_path", a -> path(pieceAt(a), arrayAt(a, 1).toArray()));
        registry.function("json_typeof", (c, a) -> pieceAt(a).typeName());
        registry.function(
                "json_array_length",
                (c, a) -> {
                    if (pieceAt(a) instanceof JsonPiece.Array array) {
                        return (long) array.elements().size();
                    }
                    boolean scalar = pieceAt(a) instanceof JsonPiece.Scalar;
                    throw FunctionErrors.invalidParameter(
                            "cannot get array length of a " + (scalar ? "scalar" : "non-array"));
                });
        registry.function(
                "json_strip_nulls",
                (c, a) -> {
                    StringBuilder out = new StringBuilder();
                    appendWithoutNulls(pieceAt(a), out);
                    return out.toString();
                });
        registry.function(
                "json_array_elements", (c, a) -> elements(a, "json_array_elements", false));
        registry.function(
                "json_array_elements_text",
                (c, a) -> elements(a, "json_array_elements_text", true));
        registry.function("json_object_keys", (c, a) -> keys(pieceAt(a)));
        registry.function("json_each", (c, a) -> pairs(pieceAt(a), false));
        registry.function("json_each_text", (c, a) -> pairs(pieceAt(a), true));
    }

    private static JsonPiece pieceAt(@Nullable Object[] a) {
        return JsonPiece.parse(textAt(a, 0));
    }

    /// The part as `json`, and under the name with `_text` as text.
    private static void both(
            Registry registry,
            String name,
            Function<@Nullable Object[], @Nullable JsonPiece> search) {
        registry.function(
                name,
                (c, a) -> {
                    JsonPiece piece = search.apply(a);
                    return piece == null ? null : piece.text();
                });
        registry.function(
                name + "_text",
                (c, a) -> {
                    JsonPiece piece = search.apply(a);
                    return piece == null ? null : piece.unquoted();
                });
    }

    private static @Nullable JsonPiece element(JsonPiece piece, long index) {
        if (!(piece instanceof JsonPiece.Array array)) {
            return null;
        }
        long at = index < 0 ? index + array.elements().size() : index;
        return at < 0 || at >= array.elements().size() ? null : array.elements().get((int) at);
    }

    private static @Nullable JsonPiece path(JsonPiece json, @Nullable Object[] path) {
        JsonPiece at = json;
        for (Object step : path) {
            if (step == null || at == null) {
                return null;
            }
            if (at instanceof JsonPiece.Object object) {
                at = object.get((String) step);
            } else {
                Integer index = JsonPaths.integer((String) step);
                at = index == null ? null : element(at, index);
            }
        }
        return at;
    }

    private static void appendWithoutNulls(JsonPiece piece, StringBuilder out) {
        switch (piece) {
            case JsonPiece.Scalar scalar -> {
                if (scalar.string() == null) {
                    out.append(scalar.text());
                } else {
                    JsonFormat.quote(scalar.string(), out);
                }
            }
            case JsonPiece.Array array -> {
                out.append('[');
                String separator = "";
                for (JsonPiece element : array.elements()) {
                    out.append(separator);
                    appendWithoutNulls(element, out);
                    separator = ",";
                }
                out.append(']');
            }
            case JsonPiece.Object object -> {
                out.append('{');
                String separator = "";
                for (int i = 0; i < object.keys().size(); i++) {
                    if (!object.values().get(i).isNull()) {
                        out.append(separator);
                        JsonFormat.quote(object.keys().get(i), out);
                        appendWithoutNulls(object.values().get(i), out.append(':'));
                        separator = ",";
                    }
                }
                out.append('}');
            }
        }
    }

    private static Iterator<?> elements(@Nullable Object[] a, String function, boolean asText) {
        JsonPiece piece = pieceAt(a);
        if (!(piece instanceof JsonPiece.Array array)) {
            boolean scalar = piece instanceof JsonPiece.Scalar;
            throw FunctionErrors.invalidParameter(
                    "cannot call " + function + " on a " + (scalar ? "scalar" : "non-array"));
        }
        List<@Nullable Object> elements = new ArrayList<>();
        for (JsonPiece element : array.elements()) {
            elements.add(asText ? element.unquoted() : element.text());
        }
        return elements.iterator();
    }

    private static Iterator<?> keys(JsonPiece piece) {
        if (piece instanceof JsonPiece.Object object) {
            return object.keys().iterator();
        }
        boolean scalar = piece instanceof JsonPiece.Scalar;
        throw FunctionErrors.invalidParameter(
                "cannot call json_object_keys on " + (scalar ? "a scalar" : "an array"));
    }

    private static Iterator<?> pairs(JsonPiece piece, boolean asText) {
        if (!(piece instanceof JsonPiece.Object object)) {
            boolean scalar = piece instanceof JsonPiece.Scalar;
            throw FunctionErrors.invalidParameter(
                    "cannot deconstruct " + (scalar ? "a scalar" : "an array as an object"));
        }
        List<List<TypedDatum>> pairs = new ArrayList<>();
        for (int i = 0; i < object.keys().size(); i++) {
            JsonPiece value = object.values().get(i);
            pairs.add(
                    JsonFunctions.pair(
                            object.keys().get(i),
                            asText ? SqlType.TEXT : SqlType.JSON,
                            asText ? value.unquoted() : value.text()));
        }
        return pairs.iterator();
    }

    private static boolean isJson(SqlType type, @Nullable Object[] arguments) {
        Object value = Check.present(arguments[0], "the function is strict");
        String text =
                value instanceof ByteSlice bytes
                        ? CharacterEncoding.UTF8.decode(bytes)
                        : TypeText.encode(type, value, SessionFormat.DEFAULT);
        return JsonPredicate.test(text, Args.textAt(arguments, 1), Args.booleanAt(arguments, 2));
    }
}
