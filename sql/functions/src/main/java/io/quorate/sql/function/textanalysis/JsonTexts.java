package io.quorate.sql.function.textanalysis;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonPiece;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The texts in a JSON document that text search looks at.
///
/// @param kinds `key`, and types of scalars as `json_typeof` names them
record JsonTexts(Set<String> kinds) {
    static final JsonTexts STRINGS = new JsonTexts(Set.of("string"));

    private static final String KEY = "key";

    /// @param filter a flag or an array of flags, as `jsonb_to_tsvector` takes them
    static JsonTexts selectedBy(Json filter) {
        if (filter instanceof Json.Object) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "wrong flag type, only arrays and scalars are allowed");
        }
        Set<String> kinds = new HashSet<>();
        for (Json flag : filter instanceof Json.Array array ? array.elements() : List.of(filter)) {
            if (!(flag instanceof Json.Text(String name))) {
                throw wrongFlag("flag array element is not a string");
            }
            kinds.addAll(
                    switch (name.toLowerCase(Locale.ROOT)) {
                        case "string" -> Set.of("string");
                        case "numeric" -> Set.of("number");
                        case "boolean" -> Set.of("boolean");
                        case "key" -> Set.of(KEY);
                        case "all" -> Set.of("string", "number", "boolean", KEY);
                        default -> throw wrongFlag("wrong flag in flag array: \"" + name + "\"");
                    });
        }
        return new JsonTexts(kinds);
    }

    void forEach(Json json, Consumer<String> sink) {
        switch (json) {
            case Json.Array array -> array.elements().forEach(each -> forEach(each, sink));
            case Json.Object object ->
                    object.members()
                            .forEach((key, value) -> {
                                offer(KEY, key, sink);
                                forEach(value, sink);
                            });
            case Json.Text text -> offer(json.typeName(), text.value(), sink);
            case Json.Number _, Json.Bool _, Json.Null _ ->
                    offer(json.typeName(), JsonFormat.format(json), sink);
        }
    }

    void forEach(JsonPiece json, Consumer<String> sink) {
        switch (json) {
            case JsonPiece.Array array -> array.elements().forEach(each -> forEach(each, sink));
            case JsonPiece.Object object -> {
                for (int i = 0; i < object.keys().size(); i++) {
                    offer(KEY, object.keys().get(i), sink);
                    forEach(object.values().get(i), sink);
                }
            }
            case JsonPiece.Scalar scalar ->
                    offer(
                            json.typeName(),
                            Objects.requireNonNullElseGet(scalar.string(), json::text),
                            sink);
        }
    }

    /// The document with each string value replaced.
    static Json replace(Json json, UnaryOperator<String> replacement) {
        return switch (json) {
            case Json.Text text -> new Json.Text(replacement.apply(text.value()));
            case Json.Array array -> {
                List<Json> elements = new ArrayList<>();
                long bytes = 0;
                for (Json element : array.elements()) {
                    elements.add(replace(element, replacement));
                    bytes += elements.getLast().heapBytes();
                    ValueSize.count(bytes);
                }
                yield Json.of(elements);
            }
            case Json.Object object -> {
                Map<String, Json> members = new LinkedHashMap<>();
                long bytes = 0;
                for (Map.Entry<String, Json> member : object.members().entrySet()) {
                    Json value = replace(member.getValue(), replacement);
                    members.put(member.getKey(), value);
                    bytes += value.heapBytes();
                    ValueSize.count(bytes);
                }
                yield Json.of(members);
            }
            case Json.Number _, Json.Bool _, Json.Null _ -> json;
        };
    }

    /// The same for `json`, which loses its spaces.
    static String replace(JsonPiece json, UnaryOperator<String> replacement) {
        StringBuilder out = new StringBuilder();
        write(json, replacement, out);
        return out.toString();
    }

    private static void write(
            JsonPiece json, UnaryOperator<String> replacement, StringBuilder out) {
        switch (json) {
            case JsonPiece.Array array -> {
                out.append('[');
                for (int i = 0; i < array.elements().size(); i++) {
                    write(array.elements().get(i), replacement, out.append(i > 0 ? "," : ""));
                }
                out.append(']');
            }
            case JsonPiece.Object object -> {
                out.append('{');
                for (int i = 0; i < object.keys().size(); i++) {
                    JsonFormat.quote(object.keys().get(i), out.append(i > 0 ? "," : ""));
                    write(object.values().get(i), replacement, out.append(':'));
                }
                out.append('}');
            }
            case JsonPiece.Scalar scalar -> {
                String string = scalar.string();
                if (string == null) {
                    out.append(json.text());
                } else {
                    JsonFormat.quote(replacement.apply(string), out);
                }
            }
        }
        ValueSize.check(out.length());
    }

    private void offer(String kind, String text, Consumer<String> sink) {
        if (kinds.contains(kind)) {
            sink.accept(text);
        }
    }

    private static QuorateException wrongFlag(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message)
                .withHint(
                        "Possible values are: \"string\", \"numeric\", \"boolean\", \"key\", and \"all\".");
    }
}
