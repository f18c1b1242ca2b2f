package io.quorate.sql.type;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The rules in which the string types differ. Lengths are counted in characters (code points).
public final class StringTypes {
    static final int NAME_BYTES_MAX = 63;

    private StringTypes() {}

    /// At most `n` characters; blanks beyond are dropped, anything else beyond is 22001 unless the
    /// cast is explicit.
    public static String fitVarchar(SqlType type, String value, boolean explicit) {
        if (type.typmod() < 0) {
            return value;
        }
        return cut(type, value, Typmods.length(type.typmod()), explicit);
    }

    /// Exactly `n` characters, padded with blanks.
    public static String fitBpchar(SqlType type, String value, boolean explicit) {
        if (type.typmod() < 0) {
            return value;
        }
        int length = Typmods.length(type.typmod());
        return padBpchar(type, cut(type, value, length, explicit));
    }

    /// Pads a value to the type's length. A longer one, which releases before 0.4.0 could store, stays whole.
    public static String padBpchar(SqlType type, String value) {
        int length = type.typmod() < 0 ? 0 : Typmods.length(type.typmod());
        return value + " ".repeat(Math.max(0, length - value.codePointCount(0, value.length())));
    }

    private static String cut(SqlType type, String value, int lengthMax, boolean explicit) {
        if (value.length() <= lengthMax || value.codePointCount(0, value.length()) <= lengthMax) {
            return value;
        }
        int end = value.offsetByCodePoints(0, lengthMax);
        if (!explicit) {
            for (int i = end; i < value.length(); i++) {
                if (value.charAt(i) != ' ') {
                    throw TypeErrors.tooLong(type);
                }
            }
        }
        return value.substring(0, end);
    }

    public static String trimBpchar(String value) {
        return value.substring(0, unpaddedLength(value));
    }

    private static int unpaddedLength(String value) {
        int end = value.length();
        while (end > 0 && value.charAt(end - 1) == ' ') {
            end--;
        }
        return end;
    }

    /// A name keeps its first 63 bytes, whole characters only.
    public static String fitName(String value) {
        if (value.length() * 3L <= NAME_BYTES_MAX) {
            return value;
        }
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length <= NAME_BYTES_MAX) {
            return value;
        }
        int end = NAME_BYTES_MAX;
        while ((utf8[end] & 0xc0) == 0x80) {
            end--;
        }
        return new String(utf8, 0, end, StandardCharsets.UTF_8);
    }

    /// `"char"` keeps the first byte in UTF-8, or the byte that three octal digits name.
    public static String fitChar(String value) {
        if (value.matches("\\\\[0-3][0-7][0-7]")) {
            char named = (char) Integer.parseInt(value.substring(1), 8);
            return named == 0 ? "" : String.valueOf(named);
        }
        if (value.isEmpty()) {
            return value;
        }
        byte[] first = Character.toString(value.codePointAt(0)).getBytes(StandardCharsets.UTF_8);
        return Character.toString(first[0] & 0xff);
    }

    /// A `"char"` above 127 prints as three octal digits. Earlier releases stored whole characters
    /// above U+00FF, which print as they are.
    public static String formatChar(String value) {
        return !value.isEmpty() && value.charAt(0) >= 0x80 && value.charAt(0) <= 0xff
                ? "\\" + Integer.toOctalString(value.charAt(0))
                : value;
    }

    /// By code point, the order of UTF-8 bytes; `String.compareTo` differs above U+FFFF.
    public static int compare(String left, String right) {
        return compare(left, left.length(), right, right.length());
    }

    /// As [#compare], without trailing spaces.
    public static int compareBpchar(String left, String right) {
        return compare(left, unpaddedLength(left), right, unpaddedLength(right));
    }

    /// As [#compare] of both in [#foldCase].
    public static int compareIgnoringCase(String left, String right) {
        int i = 0;
        int j = 0;
        while (i < left.length() && j < right.length()) {
            int a = left.codePointAt(i);
            int b = right.codePointAt(j);
            int order = a == b ? 0 : Character.toLowerCase(a) - Character.toLowerCase(b);
            if (order != 0) {
                return order;
            }
            i += Character.charCount(a);
            j += Character.charCount(b);
        }
        return Boolean.compare(i < left.length(), j < right.length());
    }

    /// Each character in lower case by itself. `toLowerCase` has two exceptions to that: a final `Σ`, and `İ`, which
    /// becomes two. Keys of `citext` are stored in this form.
    public static String foldCase(String text) {
        return text.replace('Σ', 'σ').replace('İ', 'i').toLowerCase(Locale.ROOT);
    }

    private static int compare(String left, int leftLength, String right, int rightLength) {
        int length = Math.min(leftLength, rightLength);
        // regionMatches is vectorized: it skips a long common prefix much faster than the loop
        // below.
        int block = 256;
        int start = 0;
        while (length - start > block && left.regionMatches(start, right, start, block)) {
            start += block;
        }
        for (int i = start; i < length; i++) {
            char a = left.charAt(i);
            char b = right.charAt(i);
            if (a != b) {
                boolean aSurrogate = Character.isSurrogate(a);
                boolean bSurrogate = Character.isSurrogate(b);
                return aSurrogate == bSurrogate ? Character.compare(a, b) : aSurrogate ? 1 : -1;
            }
        }
        return Integer.compare(leftLength, rightLength);
    }
}
