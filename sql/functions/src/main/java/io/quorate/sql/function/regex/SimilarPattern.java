package io.quorate.sql.function.regex;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.text.TextFunctions;

/// Patterns of SIMILAR TO, and those of `substring(x similar p escape e)`, in which two escaped double
/// quotes enclose the part that is wanted.
final class SimilarPattern {
    private final String pattern;
    private final int escape;
    private final StringBuilder out = new StringBuilder("^(?:");
    private int separators;

    /// How many brackets are open: `[[:alpha:]]` opens two.
    private int brackets;

    /// Where in `out` the first member of the open bracket expression stands. A `]` there does not close it.
    private int firstMember;

    private SimilarPattern(String pattern, String escape) {
        this.pattern = pattern;
        this.escape = escape.isEmpty() ? -1 : escape.codePointAt(0);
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
        boolean isEscaped = false;
        for (int at = 0; at < pattern.length(); ) {
            int c = pattern.codePointAt(at);
            at += Character.charCount(c);
            if (isEscaped && c == '"' && brackets == 0) {
                separate();
            } else if (isEscaped) {
                out.append('\\').appendCodePoint(c);
            } else if (c != escape && brackets > 0) {
                appendInBracket(c);
            } else if (c != escape) {
                append(c);
            }
            isEscaped = !isEscaped && c == escape;
        }
        return out.append(")$").toString();
    }

    /// What precedes the wanted part is as short as possible, and the wanted part as long.
    private void separate() {
        out.append(
                switch (separators++) {
                    case 0 -> "){1,1}?(";
                    case 1 -> "){1,1}(?:";
                    default ->
                            throw new QuorateException(
                                    ErrorCode.INVALID_USE_OF_ESCAPE_CHARACTER,
                                    "SQL regular expression may not contain more than two"
                                            + " escape-double-quote separators");
                });
    }

    private void appendInBracket(int c) {
        if (c == '[') {
            brackets++;
        } else if (c == ']' && out.length() > firstMember) {
            brackets--;
        } else if (c == '^' && out.length() == firstMember && out.charAt(firstMember - 1) == '[') {
            firstMember++;
        } else if (c == '\\') {
            out.append('\\');
        }
        out.appendCodePoint(c);
    }

    private void append(int c) {
        switch (c) {
            case '%' -> out.append(".*");
            case '_' -> out.append('.');
            case '(' -> out.append("(?:");
            case '[' -> {
                brackets = 1;
                firstMember = out.append('[').length();
            }
            case '\\', '.', '^', '$' -> out.append('\\').appendCodePoint(c);
            default -> out.appendCodePoint(c);
        }
    }
}
