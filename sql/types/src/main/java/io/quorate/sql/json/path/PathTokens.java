package io.quorate.sql.json.path;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.HexFormat;
import java.util.Locale;

/// The words of a path text, one at a time.
final class PathTokens {
    enum Kind {
        /// A word without quotes: a keyword or, behind a dot, a key.
        WORD,
        STRING,
        NUMBER,
        /// `$name` or `$"name"`; the text is the name.
        VARIABLE,
        SYMBOL,
        END
    }

    private static final String[] SYMBOLS = {
        "&&", "||", "==", "!=", "<>", "<=", ">=", "**", "!", "<", ">", "$", "@", "?", "(", ")", "[",
        "]", "{", "}", ",", ".", "*", "/", "%", "+", "-", "="
    };

    /// With white space, these end a word.
    private static final String SPECIAL = "?%$.[]{}()|&!=<>@#,*:-+/\\\"";

    private final String source;
    private int at;
    private int start;
    private Kind kind = Kind.END;
    private String text = "";

    PathTokens(String source) {
        this.source = source;
        next();
    }

    Kind kind() {
        return kind;
    }

    /// A string without its quotes, a variable without its `$`.
    String text() {
        return text;
    }

    boolean isSymbol(String symbol) {
        return kind == Kind.SYMBOL && text.equals(symbol);
    }

    boolean isWord(String word) {
        return kind == Kind.WORD && text.toLowerCase(Locale.ROOT).equals(word);
    }

    boolean skipSymbol(String symbol) {
        boolean there = isSymbol(symbol);
        if (there) {
            next();
        }
        return there;
    }

    boolean skipWord(String word) {
        boolean there = isWord(word);
        if (there) {
            next();
        }
        return there;
    }

    void expectSymbol(String symbol) {
        if (!skipSymbol(symbol)) {
            throw error();
        }
    }

    QuorateException error() {
        return kind == Kind.END
                ? new QuorateException(
                        ErrorCode.SYNTAX_ERROR, "syntax error at end of jsonpath input")
                : syntaxError("syntax error at or near \"" + current());
    }

    void next() {
        skipSpaceAndComments();
        start = at;
        if (at == source.length()) {
            kind = Kind.END;
            text = "";
            return;
        }
        char c = source.charAt(at);
        if (c == '"') {
            kind = Kind.STRING;
            text = string();
        } else if (isDigit(at) || c == '.' && isDigit(at + 1)) {
            number();
        } else if (c == '$' && at + 1 < source.length() && source.charAt(at + 1) == '"') {
            at++;
            kind = Kind.VARIABLE;
            text = string();
        } else if (c == '$' && at + 1 < source.length() && isWordPart(source.charAt(at + 1))) {
            at++;
            kind = Kind.VARIABLE;
            text = word();
        } else if (isWordPart(c) || c == '\\') {
            kind = Kind.WORD;
            text = word();
        } else {
            symbol();
        }
    }

    private void skipSpaceAndComments() {
        while (at < source.length()) {
            if (isSpace(source.charAt(at))) {
                at++;
            } else if (source.startsWith("/*", at)) {
                int end = source.indexOf("*/", at + 2);
                if (end < 0) {
                    throw endedEarly("unexpected end of comment");
                }
                at = end + 2;
            } else {
                return;
            }
        }
    }

    private void symbol() {
        kind = Kind.SYMBOL;
        for (String symbol : SYMBOLS) {
            if (source.startsWith(symbol, at)) {
                at += symbol.length();
                text = symbol;
                return;
            }
        }
        at++;
        throw error();
    }

    private boolean isDigit(int index) {
        return index < source.length()
                && source.charAt(index) >= '0'
                && source.charAt(index) <= '9';
    }

    private static boolean isWordPart(char c) {
        return !isSpace(c) && SPECIAL.indexOf(c) < 0;
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }

    private String word() {
        StringBuilder word = new StringBuilder();
        while (at < source.length() && (isWordPart(source.charAt(at)) || sees("\\"))) {
            readCharacter(word);
        }
        return word.toString();
    }

    /// Digits behind a leading zero, or letters behind digits, belong to nothing.
    private void number() {
        kind = Kind.NUMBER;
        boolean leadingZero = source.charAt(at) == '0';
        if (leadingZero) {
            at++;
        } else {
            skipDigits();
        }
        StringBuilder asJson = new StringBuilder(at == start ? "0" : current());
        if (at < source.length() && source.charAt(at) == '.') {
            int point = at++;
            skipDigits();
            asJson.append(source, point, at == point + 1 ? point : at);
        }
        int exponent = at;
        if (at < source.length() && (source.charAt(at) | 0x20) == 'e') {
            int sign = at + 1 < source.length() && "+-".indexOf(source.charAt(at + 1)) >= 0 ? 2 : 1;
            if (isDigit(at + sign)) {
                at += sign;
                skipDigits();
            } else if (sign == 2) {
                at += sign;
                throw syntaxError("invalid numeric literal at or near \"" + current());
            }
        }
        if (at < source.length() && isWordPart(source.charAt(at))) {
            at++;
            throw syntaxError("trailing junk after numeric literal at or near \"" + current());
        }
        text = asJson.append(source, exponent, at).toString();
    }

    private String current() {
        return source.substring(start, at);
    }

    private static QuorateException syntaxError(String found) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, found + "\" of jsonpath input");
    }

    private void skipDigits() {
        while (isDigit(at)) {
            at++;
        }
    }

    private boolean sees(String prefix) {
        return source.startsWith(prefix, at);
    }

    private String string() {
        StringBuilder string = new StringBuilder();
        at++;
        while (!sees("\"")) {
            if (at == source.length()) {
                throw endedEarly("unexpected end of quoted string");
            }
            readCharacter(string);
        }
        at++;
        return string.toString();
    }

    /// Strings and words have the escapes of JavaScript.
    private void readCharacter(StringBuilder out) {
        char c = source.charAt(at++);
        if (c != '\\') {
            out.append(c);
            return;
        }
        start = at - 1;
        if (at == source.length()) {
            throw syntaxError("unexpected end after backslash at or near \"\\");
        }
        char escaped = source.charAt(at++);
        int code =
                switch (escaped) {
                    case 'b' -> '\b';
                    case 'f' -> '\f';
                    case 'n' -> '\n';
                    case 'r' -> '\r';
                    case 't' -> '\t';
                    case 'v' -> 0x0b;
                    case 'x' -> hex(2, 2, "invalid hex character sequence");
                    case 'u' -> unicodeCharacter();
                    default -> escaped;
                };
        if (code == 0) {
            throw new QuorateException(
                            ErrorCode.UNTRANSLATABLE_CHARACTER,
                            "unsupported Unicode escape sequence")
                    .withDetail("\\u0000 cannot be converted to text.");
        }
        out.appendCodePoint(code);
    }

    /// One escape, or two that form a surrogate pair.
    private int unicodeCharacter() {
        int code = unicodeEscape();
        if (code > Character.MAX_CODE_POINT) {
            throw new QuorateException(ErrorCode.SYNTAX_ERROR, "invalid Unicode code point");
        }
        if (code < Character.MIN_SURROGATE || code > Character.MAX_SURROGATE) {
            return code;
        }
        int low = 0;
        if (code <= Character.MAX_HIGH_SURROGATE && sees("\\u")) {
            at += 2;
            low = unicodeEscape();
        }
        if (low >= Character.MIN_LOW_SURROGATE && low <= Character.MAX_LOW_SURROGATE) {
            return Character.toCodePoint((char) code, (char) low);
        }
        throw new QuorateException(
                        ErrorCode.INVALID_TEXT_REPRESENTATION,
                        "invalid input syntax for type jsonpath")
                .withDetail(
                        low >= Character.MIN_HIGH_SURROGATE && low <= Character.MAX_HIGH_SURROGATE
                                ? "Unicode high surrogate must not follow a high surrogate."
                                : "Unicode low surrogate must follow a high surrogate.");
    }

    private int unicodeEscape() {
        String problem = "invalid unicode sequence";
        if (!sees("{")) {
            return hex(4, 4, problem);
        }
        at++;
        int code = hex(1, 6, problem);
        if (!sees("}")) {
            throw syntaxError(problem + " at or near \"" + current());
        }
        at++;
        return code;
    }

    private int hex(int digitsMin, int digitsMax, String problem) {
        int from = at;
        while (at < Math.min(source.length(), from + digitsMax)
                && HexFormat.isHexDigit(source.charAt(at))) {
            at++;
        }
        if (at - from < digitsMin) {
            throw syntaxError(problem + " at or near \"" + current());
        }
        return HexFormat.fromHexDigits(source, from, at);
    }

    private static QuorateException endedEarly(String problem) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, problem + " at end of jsonpath input");
    }
}
