package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// `parse_ident` and `unistr`.
public final class Identifiers {
    private Identifiers() {}

    public static void register(Registry registry) {
        registry.function(
                "parse_ident",
                (c, a) ->
                        SqlArray.of(
                                SqlType.TEXT, new Parser(textAt(a, 0), booleanAt(a, 1)).parse()));
        registry.function("unistr", (c, a) -> unescape(textAt(a, 0)));
    }

    /// Takes `a."B c"` apart.
    private static final class Parser {
        private final String text;
        private final boolean strict;
        private int at;

        Parser(String text, boolean strict) {
            this.text = text;
            this.strict = strict;
        }

        List<String> parse() {
            List<String> parts = new ArrayList<>();
            boolean afterDot = false;
            skipBlanks();
            while (true) {
                parts.add(part(afterDot));
                skipBlanks();
                if (at < text.length() && text.charAt(at) == '.') {
                    afterDot = true;
                    at++;
                    skipBlanks();
                } else if (at == text.length() || !strict) {
                    return parts;
                } else {
                    throw invalid();
                }
            }
        }

        private String part(boolean afterDot) {
            if (at < text.length() && text.charAt(at) == '"') {
                return quoted();
            }
            int start = at;
            while (at < text.length() && isPart(text.charAt(at), at == start)) {
                at++;
            }
            if (at > start) {
                return text.substring(start, at).toLowerCase(Locale.ROOT);
            }
            if (at < text.length() && text.charAt(at) == '.') {
                throw invalid().withDetail("No valid identifier before \".\".");
            }
            throw afterDot ? invalid().withDetail("No valid identifier after \".\".") : invalid();
        }

        private String quoted() {
            StringBuilder name = new StringBuilder();
            at++;
            while (true) {
                int end = text.indexOf('"', at);
                if (end < 0) {
                    throw invalid().withDetail("String has unclosed double quotes.");
                }
                name.append(text, at, end);
                at = end + 1;
                if (at == text.length() || text.charAt(at) != '"') {
                    break;
                }
                name.append('"');
                at++;
            }
            if (name.isEmpty()) {
                throw invalid().withDetail("Quoted identifier must not be empty.");
            }
            return name.toString();
        }

        private static boolean isPart(char c, boolean first) {
            boolean letter = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' || c >= 0x80;
            return letter || !first && (c >= '0' && c <= '9' || c == '$');
        }

        private void skipBlanks() {
            while (at < text.length() && " \t\n\r\f".indexOf(text.charAt(at)) >= 0) {
                at++;
            }
        }

        private QuorateException invalid() {
            return FunctionErrors.invalidParameter(
                    "string is not a valid identifier: \"" + text + "\"");
        }
    }

    /// A backslash and four hexadecimal digits, or `+` and six, `u` and four, `U` and eight.
    private static String unescape(String text) {
        StringBuilder out = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            char next = at + 1 < text.length() ? text.charAt(at + 1) : 0;
            if (c != '\\' || next == '\\') {
                out.append(c);
                at += c == '\\' ? 2 : 1;
                continue;
            }
            int marked = next == '+' || next == 'u' || next == 'U' ? 2 : 1;
            int digits = next == '+' ? 6 : next == 'U' ? 8 : 4;
            int end = at + marked + digits;
            String hex = end <= text.length() ? text.substring(at + marked, end) : "";
            if (!hex.matches("[0-9a-fA-F]+")) {
                throw FunctionErrors.syntax("invalid Unicode escape")
                        .withHint(
                                "Unicode escapes must be \\XXXX, \\+XXXXXX, \\uXXXX, or"
                                        + " \\UXXXXXXXX.");
            }
            long code = Long.parseLong(hex, 16);
            if (code == 0 || code > Character.MAX_CODE_POINT) {
                throw FunctionErrors.invalidParameter(
                        "invalid Unicode code point: %04X".formatted(code));
            }
            out.appendCodePoint((int) code);
            at = end;
        }
        return checkPairs(out.toString());
    }

    private static String checkPairs(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                boolean pair =
                        i + 1 < text.length()
                                && Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1));
                if (!pair) {
                    throw FunctionErrors.syntax("invalid Unicode surrogate pair");
                }
                i++;
            }
        }
        return text;
    }
}
