package io.quorate.sql.json;

import java.util.List;

/// What [JsonReader] makes of a text.
///
/// @param <T> the values that it makes
interface JsonBuilder<T> {
    /// Whether strings are wanted as they are meant; otherwise escapes need only look right, and
    /// strings are handed over raw.
    boolean unescapes();

    /// @param start of the token in the text
    /// @param end behind it
    T scalar(JsonReader.Token token, String value, int start, int end);

    T array(List<T> elements, int start, int end);

    /// @param keys may repeat
    T object(List<String> keys, List<T> values, int start, int end);

    /// What a value takes with all its parts; 0 if unknown.
    default long heapBytes(T value) {
        return 0;
    }
}
