package io.quorate.common.internal;

import java.util.HexFormat;

/// A user's text as an argument of a log message. It prints in quotes, which it cannot leave.
public record LogText(String text) {
    @Override
    public String toString() {
        return '"' + oneLine(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    /// Escapes the characters that end a line, control a terminal or reorder text, as JSON would.
    public static String oneLine(String text) {
        StringBuilder line = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            switch (Character.getType(next)) {
                case Character.CONTROL,
                        Character.FORMAT,
                        Character.LINE_SEPARATOR,
                        Character.PARAGRAPH_SEPARATOR ->
                        line.append(
                                next == '\n' ? "\\n" : "\\u" + HexFormat.of().toHexDigits(next));
                default -> line.append(next);
            }
        }
        return line.toString();
    }
}
