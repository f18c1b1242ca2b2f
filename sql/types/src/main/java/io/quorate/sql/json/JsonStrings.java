package io.quorate.sql.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// Reads the strings of a JSON text.
final class JsonStrings {
    private static final int NONE = -1;

    private final String text;
    private final boolean unescape;
    private final StringBuilder out = new StringBuilder();
    private int at;
    private int highSurrogate;

    JsonStrings(String text, boolean unescape) {
        this.text = text;
        this.unescape = unescape;
    }

    /// Behind the closing quote of the last string.
    int end() {
        return at;
    }

    /// @param from where the opening quote stands
    String read(int from) {
        at = plainEnd(text, from + 1);
        if (at < text.length() && text.charAt(at) == '"') {
            return text.substring(from + 1, at++);
        }
        out.setLength(0);
        if (unescape) {
            out.append(text, from + 1, at);
        }
        highSurrogate = NONE;
        while (true) {
            requireMore(from);
            char c = text.charAt(at);
            if (c == '"') {
                break;
            }
            if (c < ' ') {
                throw JsonReader.syntax(
                        "Character with value 0x%02x must be escaped.".formatted((int) c));
            }
            at++;
            if (c == '\\') {
                escape(from);
            } else {
                append(c);
            }
        }
        requireComplete();
        at++;
        return unescape ? out.toString() : text.substring(from + 1, at - 1);
    }

    /// The index of the next quote, backslash or control character, or the text's length.
    static int plainEnd(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                return i;
            }
        }
        return text.length();
    }

    private void escape(int from) {
        requireMore(from);
        char c = text.charAt(at);
        if (c == 'u') {
            unicode(from);
            return;
        }
        int meant = "\"\\/bfnrt".indexOf(c);
        if (meant < 0) {
            String shown = Character.toString(text.codePointAt(at));
            throw JsonReader.syntax("Escape sequence \"\\" + shown + "\" is invalid.");
        }
        at++;
        append("\"\\/\b\f\n\r\t".charAt(meant));
    }

    private void unicode(int from) {
        int code = 0;
        for (int i = 0; i < 4; i++) {
            at++;
            requireMore(from);
            char c = text.charAt(at);
            int digit = c < 0x80 ? Character.digit(c, 16) : -1;
            if (digit < 0) {
                throw JsonReader.syntax("\"\\u\" must be followed by four hexadecimal digits.");
            }
            code = code << 4 | digit;
        }
        at++;
        if (!unescape) {
            return;
        }
        if (Character.isHighSurrogate((char) code)) {
            if (highSurrogate != NONE) {
                throw JsonReader.syntax("Unicode high surrogate must not follow a high surrogate.");
            }
            highSurrogate = code;
        } else if (Character.isLowSurrogate((char) code)) {
            if (highSurrogate == NONE) {
                throw loneSurrogate();
            }
            out.append((char) highSurrogate).append((char) code);
            highSurrogate = NONE;
        } else if (code == 0) {
            requireComplete();
            throw new QuorateException(
                            ErrorCode.UNTRANSLATABLE_CHARACTER,
                            "unsupported Unicode escape sequence")
                    .withDetail("\\u0000 cannot be converted to text.");
        } else {
            append((char) code);
        }
    }

    private void append(char c) {
        if (unescape) {
            requireComplete();
            out.append(c);
        }
    }

    private void requireComplete() {
        if (highSurrogate != NONE) {
            throw loneSurrogate();
        }
    }

    private void requireMore(int from) {
        if (at >= text.length()) {
            throw JsonReader.invalidToken(text.substring(from));
        }
    }

    private static QuorateException loneSurrogate() {
        return JsonReader.syntax("Unicode low surrogate must follow a high surrogate.");
    }
}
