package io.quorate.sql.function.regex;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.text.TextFunctions;

/// Patterns of SIMILAR TO, and those of `substring(x similar p escape e)`, in which two escaped double
/// quotes enclose the part that is wanted.
final class SimilarPattern {
    private final String pattern;
    private final String escape;
    private final StringBuilder out = new StringBuilder("^(?:");
    private int separators;

    /// What comes before the wanted part is as short as can be.
    private boolean reluctant;

    private SimilarPattern(String pattern, String escape) {
        this.pattern = pattern;
        this.escape = escape;
        this.reluctant = !escape.isEmpty() && pattern.contains(escape + '"');
    }

    /// A regular expression over the whole text, with a group for the wanted part if there is one.
    static String regex(String pattern, String escape) {
        if (TextFunctions.length(escape) > 1) {
            throw new QuorateException(ErrorCode.INVALID_ESCAPE_SEQUENCE, "invalid escape string")
                    .withHint("Escape string must be empty or one character.");
        }
        return new SimilarPattern(pattern, escape).translated();
    }

    private String translated() {
        boolean inBracket = false;
        for (int i = 0; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (!escape.isEmpty() && c == escape.charAt(0) && i + 1 < pattern.length()) {
                char escaped = pattern.charAt(++i);
                if (escaped == '"' && !inBracket) {
                    separate();
                } else {
                    out.append('\\').append(escaped);
                }
            } else if (inBracket) {
                out.append(c == '\\' ? "\\\\" : Character.toString(c));
                inBracket = c != ']';
            } else {
                inBracket = c == '[';
                append(c);
            }
        }
        return out.append(")$").toString();
    }

    private void separate() {
        out.append(
                switch (separators++) {
                    case 0 -> ")(";
                    case 1 -> ")(?:";
                    default ->
                            throw new QuorateException(
                                    ErrorCode.INVALID_USE_OF_ESCAPE_CHARACTER,
                                    "SQL regular expression may not contain more than two"
                                            + " escape-double-quote separators");
                });
        reluctant = false;
    }

    private void append(char c) {
        switch (c) {
            case '%' -> out.append(reluctant ? ".*?" : ".*");
            case '_' -> out.append('.');
            case '(' -> out.append("(?:");
            case '\\', '.', '^', '$' -> out.append('\\').append(c);
            case '*', '+', '?', '}' -> out.append(c).append(reluctant ? "?" : "");
            default -> out.append(c);
        }
    }
}
