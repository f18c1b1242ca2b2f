package io.quorate.sql.type.hstore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.ValueSize;
import java.nio.charset.StandardCharsets;

/// The text form: `key=>value` pairs between commas. Either side may be quoted, and a backslash escapes any character.
final class HstoreText {
    private static final String SPACE = " \t\n\r\f";

    private final String text;
    private int at;

    private HstoreText(String text) {
        this.text = text;
    }

    static Hstore parse(String text) {
        return new HstoreText(text).pairs();
    }

    static String format(Hstore value) {
        StringBuilder out = new StringBuilder();
        for (Hstore.Pair pair : value.pairs()) {
            out.append(out.isEmpty() ? "" : ", ").append(quoted(pair.key())).append("=>");
            out.append(pair.value() == null ? "NULL" : quoted(pair.value()));
            ValueSize.check(out.length());
        }
        return out.toString();
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private Hstore pairs() {
        Hstore.Builder pairs = new Hstore.Builder();
        while (skipSpace()) {
            if (peek() == '=') {
                throw unexpected();
            }
            String key = token('=');
            skipSpace();
            expect('=');
            expect('>');
            skipSpace();
            boolean isQuoted = peek() == '"';
            String value = token(',');
            pairs.add(key, !isQuoted && value.equalsIgnoreCase("null") ? null : value);
            if (skipSpace()) {
                expect(',');
            }
        }
        return pairs.build();
    }

    /// A token without quotes has at least one character, and ends before white space or the delimiter.
    private String token(char delimiter) {
        StringBuilder token = new StringBuilder();
        if (peek() == '"') {
            at++;
            while (peek() != '"') {
                token.append(character());
            }
            at++;
        } else {
            do {
                token.append(character());
            } while (at < text.length() && peek() != delimiter && SPACE.indexOf(peek()) < 0);
        }
        return token.toString();
    }

    private char character() {
        if (peek() == '\\') {
            at++;
        }
        char character = peek();
        at++;
        return character;
    }

    /// Whether any text is left.
    private boolean skipSpace() {
        while (at < text.length() && SPACE.indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return at < text.length();
    }

    private void expect(char character) {
        if (peek() != character) {
            throw unexpected();
        }
        at++;
    }

    private char peek() {
        if (at == text.length()) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR, "syntax error in hstore: unexpected end of string");
        }
        return text.charAt(at);
    }

    private QuorateException unexpected() {
        int bytes = text.substring(0, at).getBytes(StandardCharsets.UTF_8).length;
        return new QuorateException(
                ErrorCode.SYNTAX_ERROR,
                "syntax error in hstore, near \"%c\" at position %d"
                        .formatted(text.codePointAt(at), bytes));
    }
}
