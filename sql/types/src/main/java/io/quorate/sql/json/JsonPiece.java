package io.quorate.sql.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value within a text of type `json`, which keeps what was written: blanks, doubled keys, the
/// looks of numbers.
public sealed interface JsonPiece {
    /// Where it stands.
    Span span();

    /// The part of the text that it is.
    default String text() {
        return span().source().substring(span().start(), span().end());
    }

    /// A part of a text, from `start` to before `end`.
    record Span(String source, int start, int end) {}

    /// @param string what a string means, null for the others
    record Scalar(Span span, @Nullable String string) implements JsonPiece {}

    record Array(Span span, List<JsonPiece> elements) implements JsonPiece {}

    /// @param keys in the order of the text; may repeat, then the last one counts
    record Object(Span span, List<String> keys, List<JsonPiece> values) implements JsonPiece {
        public @Nullable JsonPiece get(String key) {
            int index = keys.lastIndexOf(key);
            return index < 0 ? null : values.get(index);
        }
    }

    /// 22P02 for what is no JSON.
    static JsonPiece parse(String text) {
        return new JsonReader<>(text, new Builder(text, true)).read();
    }

    /// The check of the input function: escapes must look right, whatever they mean.
    static void check(String text) {
        new JsonReader<>(text, new Builder(text, false)).read();
    }

    default boolean isNull() {
        return text().equals("null");
    }

    /// As `->>` shows it: strings without their quotes; null for JSON's null.
    default @Nullable String unquoted() {
        if (this instanceof Scalar scalar && scalar.string() != null) {
            return scalar.string();
        }
        return isNull() ? null : text();
    }

    /// `json_typeof`.
    default String typeName() {
        return switch (this) {
            case Array array -> "array";
            case Object object -> "object";
            case Scalar scalar ->
                    switch (scalar.span().source().charAt(scalar.span().start())) {
                        case '"' -> "string";
                        case 't', 'f' -> "boolean";
                        case 'n' -> "null";
                        default -> "number";
                    };
        };
    }

    /// @param unescapes as of [JsonBuilder]
    record Builder(String text, boolean unescapes) implements JsonBuilder<JsonPiece> {
        @Override
        public JsonPiece scalar(JsonReader.Token token, String value, int start, int end) {
            boolean isString = token == JsonReader.Token.STRING;
            return new Scalar(new Span(text, start, end), isString ? value : null);
        }

        @Override
        public JsonPiece array(List<JsonPiece> elements, int start, int end) {
            return new Array(new Span(text, start, end), elements);
        }

        @Override
        public JsonPiece object(List<String> keys, List<JsonPiece> values, int start, int end) {
            return new Object(new Span(text, start, end), keys, values);
        }
    }
}
