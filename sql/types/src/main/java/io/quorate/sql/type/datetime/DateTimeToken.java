package io.quorate.sql.type.datetime;

import io.quorate.sql.type.numeric.NumberText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A piece of a date, a time or an interval as it was written, in lower case. What it is shows in its
/// characters alone; what it means depends on the others.
///
/// @param text of [Kind#DATE] and [Kind#TIME] with the characters between the numbers, of
///     [Kind#SIGNED] and [Kind#SIGNED_WORD] with the sign
record DateTimeToken(Kind kind, String text) {
    enum Kind {
        /// `12`, `12.5`, `.5`
        NUMBER,
        /// `1999-01-08`, `jan/8/99`, and `america/new_york`
        DATE,
        /// `04:05:06.7`
        TIME,
        /// `-08`, `+5:30`, `-1-2`
        SIGNED,
        WORD,
        /// `-infinity`
        SIGNED_WORD
    }

    private static final int COUNT_MAX = 25;

    boolean is(Kind wanted) {
        return kind == wanted;
    }

    boolean startsWithDigit() {
        return isDigit(text.charAt(0));
    }

    /// Null where a character fits nowhere.
    static @Nullable List<DateTimeToken> cut(String text) {
        Cutter cutter = new Cutter(text.toLowerCase(Locale.ROOT));
        List<DateTimeToken> tokens = new ArrayList<>();
        while (cutter.skipToNext()) {
            DateTimeToken token = cutter.next();
            if (token == null || tokens.size() == COUNT_MAX) {
                return null;
            }
            tokens.add(token);
        }
        return tokens;
    }

    private static final class Cutter {
        /// Behind a letter these make a date of a word, or the name of a time zone.
        private static final Set<Character> DATE_SIGNS = Set.of('-', '/', '.');

        private final String text;
        private int position;
        private int start;

        Cutter(String text) {
            this.text = text;
        }

        /// Blanks and punctuation only part tokens.
        boolean skipToNext() {
            while (position < text.length() && isFiller(text.charAt(position))) {
                position++;
            }
            start = position;
            return position < text.length();
        }

        private static boolean isFiller(char c) {
            boolean punctuation = c > ' ' && c < 127 && !isLetter(c) && !isDigit(c);
            return NumberText.isBlank(c) || punctuation && "+-.".indexOf(c) < 0;
        }

        private char peek() {
            return position < text.length() ? text.charAt(position) : 0;
        }

        private void skipDigits() {
            while (isDigit(peek())) {
                position++;
            }
        }

        private void skipAlso(String signs) {
            while (isDigit(peek()) || isLetter(peek()) || signs.indexOf(peek()) >= 0) {
                position++;
            }
        }

        private DateTimeToken token(Kind kind) {
            return new DateTimeToken(kind, text.substring(start, position));
        }

        @Nullable DateTimeToken next() {
            char first = text.charAt(position);
            if (isDigit(first)) {
                return startingWithDigit();
            }
            if (isLetter(first)) {
                return startingWithLetter();
            }
            if (first == '.') {
                position++;
                skipDigits();
                return token(Kind.NUMBER);
            }
            return first == '+' || first == '-' ? signed() : null;
        }

        private DateTimeToken startingWithDigit() {
            skipDigits();
            char sign = peek();
            if (sign == ':') {
                while (isDigit(peek()) || peek() == ':' || peek() == '.') {
                    position++;
                }
                return token(Kind.TIME);
            }
            if (!DATE_SIGNS.contains(sign)) {
                return token(Kind.NUMBER);
            }
            position++;
            if (!isDigit(peek())) {
                skipAlso(Character.toString(sign));
                return token(Kind.DATE);
            }
            skipDigits();
            if (peek() != sign) {
                return token(sign == '.' ? Kind.NUMBER : Kind.DATE);
            }
            while (isDigit(peek()) || peek() == sign) {
                position++;
            }
            return token(Kind.DATE);
        }

        private DateTimeToken startingWithLetter() {
            while (isLetter(peek())) {
                position++;
            }
            boolean joined = peek() == '+' || isDigit(peek());
            boolean isDate =
                    DATE_SIGNS.contains(peek())
                            || joined && !DateTimeWord.isKnown(text.substring(start, position));
            if (!isDate) {
                return token(Kind.WORD);
            }
            skipAlso("+-/_.:");
            return token(Kind.DATE);
        }

        private @Nullable DateTimeToken signed() {
            String sign = text.substring(position, ++position);
            while (NumberText.isBlank(peek())) {
                position++;
            }
            start = position;
            if (isDigit(peek())) {
                while (isDigit(peek()) || ":.-".indexOf(peek()) >= 0) {
                    position++;
                }
                return new DateTimeToken(Kind.SIGNED, sign + text.substring(start, position));
            }
            if (isLetter(peek())) {
                while (isLetter(peek())) {
                    position++;
                }
                return new DateTimeToken(Kind.SIGNED_WORD, sign + text.substring(start, position));
            }
            return null;
        }
    }

    static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return c >= 'a' && c <= 'z';
    }
}
