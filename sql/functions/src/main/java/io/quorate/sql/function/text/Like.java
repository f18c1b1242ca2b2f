package io.quorate.sql.function.text;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.StringTypes;

/// `LIKE`: `%` for any characters, `_` for one, `\` before one that means itself.
public final class Like {
    /// Where so many characters are looked at again and again, a match may take long.
    private static final int RETRIED_MIN = 16;

    /// Bounds each search for one case of a letter, which may be absent while the other is frequent.
    private static final int WINDOW = 128;

    private Like() {}

    public static boolean matches(String text, String pattern) {
        return matches(text, pattern, false);
    }

    /// `ILIKE`: as [#matches] of both in [StringTypes#foldCase], without a copy of the text.
    public static boolean matchesIgnoringCase(String text, String pattern) {
        return matches(text, StringTypes.foldCase(pattern), true);
    }

    private static boolean matches(String text, String pattern, boolean folds) {
        int textAt = 0;
        int patternAt = 0;
        // Where to go on when the text after the last % does not match here.
        int retryPattern = -1;
        int retryText = -1;
        String literal = "";
        while (textAt < text.length() || patternAt < pattern.length()) {
            if (patternAt < pattern.length() && pattern.charAt(patternAt) == '%') {
                retryPattern = patternAt + 1;
                if (retryPattern == pattern.length()) {
                    return true;
                }
                literal = literalAt(pattern, retryPattern);
                retryText = textAt;
            } else {
                if (patternAt < pattern.length() && textAt < text.length()) {
                    char p = pattern.charAt(patternAt);
                    int wantedAt = p == '\\' ? patternAt + 1 : patternAt;
                    if (wantedAt >= pattern.length()) {
                        throw endsInEscape();
                    }
                    int wanted = pattern.codePointAt(wantedAt);
                    int found = text.codePointAt(textAt);
                    if (p == '_' || wanted == (folds ? Character.toLowerCase(found) : found)) {
                        textAt += Character.charCount(found);
                        patternAt = wantedAt + Character.charCount(wanted);
                        continue;
                    }
                }
                if (retryPattern < 0 || retryText >= text.length()) {
                    return false;
                }
                retryText += Character.charCount(text.codePointAt(retryText));
                if (textAt - retryText > RETRIED_MIN) {
                    Cancellation.step();
                }
            }
            retryText =
                    folds
                            ? nextCandidate(text, literal, retryText)
                            : TextSearch.indexOf(text, literal, retryText);
            if (retryText < 0) {
                return false;
            }
            textAt = retryText;
            patternAt = retryPattern;
        }
        return true;
    }

    /// The characters up to the next wildcard or escape.
    private static String literalAt(String pattern, int from) {
        for (int i = from; i < pattern.length(); i++) {
            char c = pattern.charAt(i);
            if (c == '%' || c == '_' || c == '\\') {
                return pattern.substring(from, i);
            }
        }
        return pattern.substring(from);
    }

    /// The next index at which a folded literal may begin, judged by one of its characters; -1 if there is none.
    private static int nextCandidate(String text, String literal, int from) {
        for (int i = 0; i < Math.min(literal.length(), RETRIED_MIN); i++) {
            char c = literal.charAt(i);
            // `İ` and the Kelvin sign are the only other characters that fold into ASCII.
            if (c < 0x80 && c != 'i' && c != 'k') {
                int at = indexOfEither(text, c, Character.toUpperCase(c), from + i);
                return at < 0 ? -1 : at - i;
            }
        }
        return from;
    }

    private static int indexOfEither(String text, char one, char other, int from) {
        for (int start = from; start < text.length(); start += WINDOW) {
            int end = Math.min(text.length(), start + WINDOW);
            int first = text.indexOf(one, start, end);
            int earlier = text.indexOf(other, start, first < 0 ? end : first);
            if (first >= 0 || earlier >= 0) {
                return earlier >= 0 ? earlier : first;
            }
        }
        return -1;
    }

    /// The pattern with `\` in the place of another escape character; an empty one means that
    /// nothing is escaped.
    public static String withEscape(String pattern, String escape) {
        if (escape.equals("\\")) {
            return pattern;
        }
        if (escape.isEmpty()) {
            return pattern.replace("\\", "\\\\");
        }
        if (TextFunctions.length(escape) != 1) {
            throw new QuorateException(ErrorCode.INVALID_ESCAPE_SEQUENCE, "invalid escape string")
                    .withHint("Escape string must be empty or one character.");
        }
        int character = escape.codePointAt(0);
        StringBuilder out = new StringBuilder();
        boolean escaped = false;
        for (int i = 0; i < pattern.length(); ) {
            int c = pattern.codePointAt(i);
            i += Character.charCount(c);
            if (c == character && !escaped) {
                out.append('\\');
                escaped = true;
            } else if (c == '\\') {
                out.append(escaped ? "\\" : "\\\\");
                escaped = false;
            } else {
                out.appendCodePoint(c);
                escaped = false;
            }
        }
        return out.toString();
    }

    private static QuorateException endsInEscape() {
        return new QuorateException(
                ErrorCode.INVALID_ESCAPE_SEQUENCE,
                "LIKE pattern must not end with escape character");
    }
}
