package io.quorate.sql.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.List;

/// Reads JSON as PostgreSQL does, and complains in its words: 22P02, with the token that does not
/// fit.
final class JsonReader<T> {
    /// Deeper texts are 54001, as PostgreSQL answers where its stack ends.
    static final int DEPTH_MAX = 2_000;

    /// A parsed value with its place in an array or an object.
    private static final int VALUE_BYTES = 96;

    enum Token {
        STRING,
        NUMBER,
        TRUE,
        FALSE,
        NULL,
        PUNCTUATION,
        END
    }

    private final String text;
    private final JsonBuilder<T> builder;
    private final JsonStrings strings;
    private Token token = Token.END;
    private int start;
    private int end;
    private String value = "";
    private int depth;
    private long heapBytes;

    JsonReader(String text, JsonBuilder<T> builder) {
        this.text = text;
        this.builder = builder;
        this.strings = new JsonStrings(text, builder.unescapes());
    }

    T read() {
        advance();
        T result = value();
        if (token != Token.END) {
            throw unexpected("Expected end of input, but found ");
        }
        return result;
    }

    private T value() {
        long before = heapBytes;
        heapBytes += VALUE_BYTES;
        T made = is('{') ? object() : is('[') ? array() : scalar();
        heapBytes = Math.max(heapBytes, before + builder.heapBytes(made));
        JsonMemory.count(heapBytes);
        return made;
    }

    private T scalar() {
        if (token == Token.PUNCTUATION || token == Token.END) {
            throw unexpected("Expected JSON value, but found ");
        }
        T scalar = builder.scalar(token, value, start, end);
        advance();
        return scalar;
    }

    private T array() {
        int from = enter();
        List<T> elements = new ArrayList<>();
        if (!is(']')) {
            elements.add(value());
            while (is(',')) {
                advance();
                elements.add(value());
            }
        }
        if (!is(']')) {
            throw unexpected("Expected \",\" or \"]\", but found ");
        }
        return builder.array(elements, from, leave());
    }

    private T object() {
        int from = enter();
        List<String> keys = new ArrayList<>();
        List<T> values = new ArrayList<>();
        if (token == Token.STRING) {
            member(keys, values);
            while (is(',')) {
                advance();
                if (token != Token.STRING) {
                    throw unexpected("Expected string, but found ");
                }
                member(keys, values);
            }
        } else if (!is('}')) {
            throw unexpected("Expected string or \"}\", but found ");
        }
        if (!is('}')) {
            throw unexpected("Expected \",\" or \"}\", but found ");
        }
        return builder.object(keys, values, from, leave());
    }

    private void member(List<String> keys, List<T> values) {
        keys.add(value);
        advance();
        if (!is(':')) {
            throw unexpected("Expected \":\", but found ");
        }
        advance();
        values.add(value());
    }

    /// Answers where the opening bracket stands.
    private int enter() {
        if (++depth > DEPTH_MAX) {
            throw tooDeep();
        }
        int from = start;
        advance();
        return from;
    }

    /// Answers the place behind the closing bracket.
    private int leave() {
        depth--;
        int behind = end;
        advance();
        return behind;
    }

    private boolean is(char punctuation) {
        return token == Token.PUNCTUATION && text.charAt(start) == punctuation;
    }

    private void advance() {
        start = end;
        while (start < text.length() && isBlank(text.charAt(start))) {
            start++;
        }
        end = start;
        if (start == text.length()) {
            token = Token.END;
            return;
        }
        char first = text.charAt(start);
        if (isPunctuation(first)) {
            token = Token.PUNCTUATION;
            end++;
        } else if (first == '"') {
            token = Token.STRING;
            value = strings.read(start);
            end = strings.end();
        } else if (first == '-' || isDigit(first)) {
            number(first == '-' ? start + 1 : start);
        } else {
            word();
        }
    }

    private void word() {
        end = behindWord(start);
        String word = text.substring(start, end);
        token =
                switch (word) {
                    case "true" -> Token.TRUE;
                    case "false" -> Token.FALSE;
                    case "null" -> Token.NULL;
                    default -> {
                        end += word.isEmpty() ? Character.charCount(text.codePointAt(start)) : 0;
                        throw invalidToken(text.substring(start, end));
                    }
                };
    }

    private void number(int from) {
        int at = from;
        boolean valid = at < text.length() && isDigit(text.charAt(at));
        at = valid && text.charAt(at) == '0' ? at + 1 : behindDigits(at);
        if (at < text.length() && text.charAt(at) == '.') {
            int fraction = at + 1;
            at = behindDigits(fraction);
            valid &= at > fraction;
        }
        if (at < text.length() && (text.charAt(at) | 0x20) == 'e') {
            int exponent = at + 1;
            if (exponent < text.length() && "+-".indexOf(text.charAt(exponent)) >= 0) {
                exponent++;
            }
            at = behindDigits(exponent);
            valid &= at > exponent;
        }
        end = behindWord(at);
        value = text.substring(start, end);
        if (!valid || end > at) {
            throw invalidToken(value);
        }
        token = Token.NUMBER;
    }

    private int behindDigits(int from) {
        int at = from;
        while (at < text.length() && isDigit(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private int behindWord(int from) {
        int at = from;
        while (at < text.length() && isWordPart(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\n' || c == '\t' || c == '\r';
    }

    private static boolean isPunctuation(char c) {
        return c == ',' || c == ':' || c == '{' || c == '}' || c == '[' || c == ']';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isWordPart(char c) {
        return isDigit(c) || c == '_' || c >= 0x80 || (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
    }

    private QuorateException unexpected(String expectation) {
        return token == Token.END
                ? syntax("The input string ended unexpectedly.")
                : syntax(expectation + '"' + text.substring(start, end) + "\".");
    }

    static QuorateException tooDeep() {
        return new QuorateException(ErrorCode.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded")
                .withDetail("JSON may be nested " + DEPTH_MAX + " levels deep.");
    }

    static QuorateException invalidToken(String token) {
        return syntax("Token \"" + token + "\" is invalid.");
    }

    static QuorateException syntax(String detail) {
        return new QuorateException(
                        ErrorCode.INVALID_TEXT_REPRESENTATION, "invalid input syntax for type json")
                .withDetail(detail);
    }
}
