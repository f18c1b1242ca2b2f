package io.quorate.sql.textsearch.token;

import io.quorate.common.env.Cancellation;
import java.util.function.IntPredicate;

/// A document, with the steps that the recognizers of tokens share. Offsets count UTF-16 units.
record Source(String text) {
    /// What [#at] returns past the end. No SQL string contains it.
    static final int END = 0;

    /// What a recognizer returns instead of an end offset if its token is not there.
    static final int NONE = -1;

    private static final int CANCEL_CHECK_MASK = 0xFF;

    /// The code point at an offset.
    int at(int offset) {
        if ((offset & CANCEL_CHECK_MASK) == CANCEL_CHECK_MASK) {
            Cancellation.step();
        }
        return offset < text.length() ? text.codePointAt(offset) : END;
    }

    /// The end of the longest run of a class of characters, which may be empty.
    int skip(int start, IntPredicate belongs) {
        int end = start;
        for (int c = at(end); c != END && belongs.test(c); c = at(end)) {
            end += Character.charCount(c);
        }
        return end;
    }

    int skipDigits(int start) {
        return skip(start, Characters::isDigit);
    }

    /// The end of a separator and the digits after it, or `start` unless both are there.
    int skipDigitsAfter(char separator, int start) {
        return at(start) == separator && Characters.isDigit(at(start + 1))
                ? skipDigits(start + 1)
                : start;
    }

    /// The end of an exponent such as `e-3`, or `start` if there is none.
    int skipExponent(int start) {
        if (!isOneOf("eE", start)) {
            return start;
        }
        int digits = isOneOf("+-", start + 1) ? start + 2 : start + 1;
        return Characters.isDigit(at(digits)) ? skipDigits(digits) : start;
    }

    boolean isOneOf(String characters, int offset) {
        return characters.indexOf(at(offset)) >= 0;
    }

    boolean has(String expected, int offset) {
        return text.startsWith(expected, offset);
    }
}
