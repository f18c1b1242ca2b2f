package io.quorate.sql.type.ltree;

import io.quorate.common.env.Cancellation;
import java.util.List;
import java.util.stream.Stream;

/// A label of a query, with its modifiers.
///
/// @param byWords `%`: each word between underscores must match a word of the label
/// @param ignoresCase `@`
/// @param isPrefix `*`
public record LabelPattern(String text, boolean byWords, boolean ignoresCase, boolean isPrefix) {
    /// What a pattern and its place in a query take on the heap, besides the text.
    static final long OVERHEAD_BYTES = 128;

    boolean matches(String label) {
        Cancellation.step();
        if (!byWords) {
            return matches(text, label);
        }
        List<String> words = List.of(label.split("_", -1));
        return Stream.of(text.split("_", -1))
                .allMatch(wanted ->
                        wanted.isEmpty() || words.stream().anyMatch(word -> matches(wanted, word)));
    }

    private boolean matches(String wanted, String word) {
        return (isPrefix || word.length() == wanted.length())
                && word.regionMatches(ignoresCase, 0, wanted, 0, wanted.length());
    }

    @Override
    public String toString() {
        return text + (byWords ? "%" : "") + (ignoresCase ? "@" : "") + (isPrefix ? "*" : "");
    }
}
