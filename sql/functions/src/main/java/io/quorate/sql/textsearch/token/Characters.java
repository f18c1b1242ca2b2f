package io.quorate.sql.textsearch.token;

/// The character classes of text search. They follow Unicode, as PostgreSQL's do in a UTF-8 locale.
public final class Characters {
    private Characters() {}

    /// Maps each character by itself, so a final sigma gets no special form.
    public static String toLowerCase(String text) {
        int unchanged = 0;
        while (unchanged < text.length() && isLowerAscii(text.charAt(unchanged))) {
            unchanged++;
        }
        StringBuilder lower = null;
        for (int i = unchanged; i < text.length(); ) {
            int c = text.codePointAt(i);
            int mapped = Character.toLowerCase(c);
            if (lower == null && mapped != c) {
                lower = new StringBuilder(text.length()).append(text, 0, i);
            }
            if (lower != null) {
                lower.appendCodePoint(mapped);
            }
            i += Character.charCount(c);
        }
        return lower == null ? text : lower.toString();
    }

    private static boolean isLowerAscii(char c) {
        return c < 0x80 && (c < 'A' || c > 'Z');
    }

    /// Returns whether a text has at most this many bytes in UTF-8.
    public static boolean fitsInBytes(String text, int bytesMax) {
        // No UTF-16 unit takes more than three bytes.
        return text.length() <= bytesMax / 3 || byteLength(text) <= bytesMax;
    }

    /// The length in UTF-8.
    public static int byteLength(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return bytes;
    }

    public static boolean isSpace(int c) {
        return c < 0x80 ? c == ' ' || (c >= '\t' && c <= '\r') : Character.isWhitespace(c);
    }

    public static boolean isLetterOrDigit(int c) {
        return isDigit(c) || isLetter(c);
    }

    /// The digits of other scripts count as letters.
    static boolean isLetter(int c) {
        return c < 0x80 ? isAsciiLetter(c) : Character.isAlphabetic(c) || Character.isDigit(c);
    }

    static boolean isAsciiLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    static boolean isAsciiLetterOrDigit(int c) {
        return isAsciiLetter(c) || isDigit(c);
    }

    /// A letter, a digit, or a combining mark. A mark continues a word but begins none.
    static boolean continuesWord(int c) {
        return isLetterOrDigit(c) || (c >= 0x80 && isMark(c));
    }

    private static boolean isMark(int c) {
        return switch (Character.getType(c)) {
            case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK -> true;
            // The spacing marks that are not alphabetic, and that PostgreSQL keeps in a word.
            default -> c == 0x0F3E || c == 0x0F3F || c == 0x1B44 || c == 0x1BAA || c == 0xA953;
        };
    }
}
