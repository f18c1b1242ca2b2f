package io.quorate.sql.function.json;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.present;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// JSON made of SQL values: `to_json`, `json_build_object` and their kin.
public final class JsonMaking {
    private JsonMaking() {}

    public static void register(Registry registry) {
        registry.binding("to_json", signature -> (c, a) -> text(c, signature, present(a, 0), ","));
        registry.binding(
                "to_jsonb",
                signature -> (c, a) -> of(c).value(signature.argumentTypes().getFirst(), a[0]));
        for (String name : new String[] {"row_to_json", "array_to_json"}) {
            registry.binding(name, signature -> (c, a) -> text(c, signature, present(a, 0), ","));
            registry.binding(
                    name + "_pretty",
                    signature ->
                            (c, a) ->
                                    text(
                                            c,
                                            signature,
                                            present(a, 0),
                                            booleanAt(a, 1) ? ",\n " : ","));
        }
        registry.binding("json_build_array", signature -> (c, a) -> arrayText(of(c), signature, a));
        registry.function("json_build_array_noargs", (c, a) -> "[]");
        registry.binding(
                "jsonb_build_array",
                signature ->
                        (c, a) -> {
                            List<Json> elements = new ArrayList<>();
                            for (int i = 0; i < a.length; i++) {
                                elements.add(of(c).value(signature.argumentTypes().get(i), a[i]));
                            }
                            return Json.of(elements);
                        });
        registry.function("jsonb_build_array_noargs", (c, a) -> Json.of(List.of()));
        registry.binding(
                "json_build_object", signature -> (c, a) -> objectText(of(c), signature, a));
        registry.function("json_build_object_noargs", (c, a) -> "{}");
        registry.binding("jsonb_build_object", signature -> (c, a) -> object(of(c), signature, a));
        registry.function("jsonb_build_object_noargs", (c, a) -> Json.of(Map.of()));
        pairs(registry);
    }

    static ToJson of(CallContext context) {
        return new ToJson(context.format());
    }

    private static String text(
            CallContext context, Signature signature, Object value, String separator) {
        StringBuilder out = ToJson.bufferFor(new Object[] {value});
        of(context).append(signature.argumentTypes().getFirst(), value, separator, out);
        return out.toString();
    }

    static String arrayText(ToJson converter, Signature signature, @Nullable Object[] values) {
        StringBuilder out = ToJson.bufferFor(values).append('[');
        for (int i = 0; i < values.length; i++) {
            out.append(i == 0 ? "" : ", ");
            converter.append(signature.argumentTypes().get(i), values[i], out);
        }
        return out.append(']').toString();
    }

    static String objectText(ToJson converter, Signature signature, @Nullable Object[] values) {
        checkEven(values, "json_build_object");
        StringBuilder out = ToJson.bufferFor(values).append('{');
        for (int i = 0; i < values.length; i += 2) {
            Object key = values[i];
            if (key == null) {
                throw FunctionErrors.invalidParameter("argument " + (i + 1) + " cannot be null")
                        .withHint("Object keys should be text.");
            }
            out.append(i == 0 ? "" : ", ");
            JsonFormat.quote(converter.key(signature.argumentTypes().get(i), key), out);
            converter.append(
                    signature.argumentTypes().get(i + 1), values[i + 1], out.append(" : "));
        }
        return out.append('}').toString();
    }

    static Json object(ToJson converter, Signature signature, @Nullable Object[] values) {
        checkEven(values, "jsonb_build_object");
        Map<String, Json> members = new LinkedHashMap<>();
        for (int i = 0; i < values.length; i += 2) {
            Object key = values[i];
            if (key == null) {
                throw FunctionErrors.invalidParameter(
                        "argument " + (i + 1) + ": key must not be null");
            }
            members.put(
                    converter.key(signature.argumentTypes().get(i), key),
                    converter.value(signature.argumentTypes().get(i + 1), values[i + 1]));
        }
        return Json.of(members);
    }

    private static void checkEven(@Nullable Object[] values, String function) {
        if (values.length % 2 != 0) {
            throw FunctionErrors.invalidParameter("argument list must have even number of elements")
                    .withHint(
                            "The arguments of "
                                    + function
                                    + "() must consist of alternating keys and values.");
        }
    }

    /// `json_object`: keys and values from arrays of text.
    private static void pairs(Registry registry) {
        registry.function("json_object", (c, a) -> pairsText(pairs(arrayAt(a, 0))));
        registry.function(
                "json_object_two_arg", (c, a) -> pairsText(pairs(arrayAt(a, 0), arrayAt(a, 1))));
        registry.function("jsonb_object", (c, a) -> pairsObject(pairs(arrayAt(a, 0))));
        registry.function(
                "jsonb_object_two_arg", (c, a) -> pairsObject(pairs(arrayAt(a, 0), arrayAt(a, 1))));
    }

    /// Keys and values in turn, in one dimension or in two columns.
    private static @Nullable Object[] pairs(SqlArray array) {
        if (array.dimensions() > 2) {
            throw FunctionErrors.subscripts("wrong number of array subscripts");
        }
        if (array.dimensions() == 2 && array.length(1) != 2) {
            throw FunctionErrors.subscripts("array must have two columns");
        }
        if (array.size() % 2 != 0) {
            throw FunctionErrors.subscripts("array must have even number of elements");
        }
        return array.toArray();
    }

    private static @Nullable Object[] pairs(SqlArray keys, SqlArray values) {
        if (keys.dimensions() > 1 || keys.dimensions() != values.dimensions()) {
            throw FunctionErrors.subscripts("wrong number of array subscripts");
        }
        if (keys.size() != values.size()) {
            throw FunctionErrors.subscripts("mismatched array dimensions");
        }
        @Nullable Object[] pairs = new Object[2 * keys.size()];
        for (int i = 0; i < keys.size(); i++) {
            pairs[2 * i] = keys.get(i);
            pairs[2 * i + 1] = values.get(i);
        }
        return pairs;
    }

    private static String pairsText(@Nullable Object[] pairs) {
        StringBuilder out = new StringBuilder("{");
        for (int i = 0; i < pairs.length; i += 2) {
            JsonFormat.quote(keyOf(pairs[i]), out.append(i == 0 ? "" : ", "));
            out.append(" : ");
            if (pairs[i + 1] instanceof String value) {
                JsonFormat.quote(value, out);
            } else {
                out.append("null");
            }
        }
        return out.append('}').toString();
    }

    private static Json pairsObject(@Nullable Object[] pairs) {
        Map<String, Json> members = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            Object value = pairs[i + 1];
            members.put(
                    keyOf(pairs[i]),
                    value == null ? Json.Null.INSTANCE : new Json.Text((String) value));
        }
        return Json.of(members);
    }

    private static String keyOf(@Nullable Object key) {
        if (key == null) {
            throw FunctionErrors.nullNotAllowed("null value not allowed for object key");
        }
        return (String) key;
    }

    /// Whether an array of them has its elements on lines of their own.
    static boolean isLong(SqlType type) {
        return switch (type.kind()) {
            case ARRAY, VECTOR, RECORD -> true;
            default -> false;
        };
    }
}
