package io.quorate.sql.type.collation;

import java.util.Locale;

/// Unicode's case mapping without a locale. A long text is mapped in chunks, so that the result is counted while it grows
/// and the work can be cancelled. The JDK copies its whole result for each character that expands, such as `ß`.
public final class CaseMapping {
    private static final int CHUNK_LENGTH = 512;

    /// How many characters beside a chunk decide whether a `Σ` ends its word.
    private static final int CONTEXT_LENGTH = 128;

    private CaseMapping() {}

    public static String upper(String text) {
        if (text.length() <= CHUNK_LENGTH || isAscii(text)) {
            return text.toUpperCase(Locale.ROOT);
        }
        ChunkedText out = new ChunkedText();
        for (int from = 0; from < text.length(); ) {
            int to = chunkEnd(text, from);
            out.add(text.substring(from, to).toUpperCase(Locale.ROOT));
            from = to;
        }
        return out.join();
    }

    /// Maps each character by itself, as the C library does, so `ß` stays.
    public static String simpleUpper(String text) {
        if (isAscii(text)) {
            return text.toUpperCase(Locale.ROOT);
        }
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().map(Character::toUpperCase).forEach(out::appendCodePoint);
        return out.toString();
    }

    public static String lower(String text) {
        if (text.length() <= CHUNK_LENGTH || isAscii(text)) {
            return text.toLowerCase(Locale.ROOT);
        }
        ChunkedText out = new ChunkedText();
        for (int from = 0; from < text.length(); ) {
            int to = chunkEnd(text, from);
            String chunk = text.substring(from, to);
            int context = chunk.indexOf('Σ') < 0 ? 0 : CONTEXT_LENGTH;
            String before = text.substring(Math.max(0, from - context), from);
            String after = text.substring(to, Math.min(text.length(), to + context));
            String mapped = (before + chunk + after).toLowerCase(Locale.ROOT);
            out.add(
                    mapped.substring(
                            before.toLowerCase(Locale.ROOT).length(),
                            mapped.length() - after.toLowerCase(Locale.ROOT).length()));
            from = to;
        }
        return out.join();
    }

    /// Maps only the letters of ASCII, as `"C"` does.
    public static String asciiUpper(String text) {
        return withOtherCase(text, 'a', 'z');
    }

    /// Maps only the letters of ASCII, as `"C"` does.
    public static String asciiLower(String text) {
        return withOtherCase(text, 'A', 'Z');
    }

    private static String withOtherCase(String text, char first, char last) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] >= first && chars[i] <= last) {
                chars[i] = (char) (chars[i] ^ ('a' - 'A'));
            }
        }
        return new String(chars);
    }

    static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    private static int chunkEnd(String text, int from) {
        int end = Math.min(text.length(), from + CHUNK_LENGTH);
        return end < text.length() && Character.isLowSurrogate(text.charAt(end)) ? end + 1 : end;
    }
}
