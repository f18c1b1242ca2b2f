package io.quorate.sql.type.textsearch;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// A cursor over the text of a `tsvector` or `tsquery`, with the quoting of lexemes that they share.
final class LexemeScanner {
    static final int END = -1;

    private final String text;
    private final String typeName;
    private int at;

    LexemeScanner(String text, String typeName) {
        this.text = text;
        this.typeName = typeName;
    }

    static void appendQuoted(String lexeme, StringBuilder out) {
        out.append('\'').append(lexeme.replace("\\", "\\\\").replace("'", "''")).append('\'');
    }

    /// The white space of Unicode, without the spaces that forbid a line break.
    static boolean isSpace(int c) {
        return c < 0x80 ? c == ' ' || (c >= '\t' && c <= '\r') : Character.isWhitespace(c);
    }

    int peek() {
        return at < text.length() ? text.charAt(at) : END;
    }

    void advance() {
        at++;
    }

    boolean take(char expected) {
        boolean found = peek() == expected;
        at += found ? 1 : 0;
        return found;
    }

    /// Skips white space, and says whether more follows.
    boolean hasToken() {
        Cancellation.step();
        while (isSpace(peek())) {
            at++;
        }
        return at < text.length();
    }

    boolean atDigit() {
        return peek() >= '0' && peek() <= '9';
    }

    /// Reads digits; a number that is too large gives the largest int.
    int number() {
        if (!atDigit()) {
            throw syntaxError();
        }
        long value = 0;
        for (; atDigit(); at++) {
            value = Math.min(10 * value + peek() - '0', Integer.MAX_VALUE);
        }
        return (int) value;
    }

    /// Reads a quoted lexeme, or a bare one. That ends at white space or, after its first character, at a delimiter.
    String lexeme(String delimiters) {
        StringBuilder lexeme = new StringBuilder();
        if (take('\'')) {
            while (!take('\'') || peek() == '\'') {
                lexeme.append(character());
            }
            if (lexeme.isEmpty()) {
                throw syntaxError();
            }
        } else {
            do {
                lexeme.append(character());
            } while (peek() != END && !isSpace(peek()) && delimiters.indexOf(peek()) < 0);
        }
        return lexeme.toString();
    }

    private char character() {
        if (take('\\') && peek() == END) {
            throw error("there is no escaped character");
        }
        if (peek() == END) {
            throw syntaxError();
        }
        return text.charAt(at++);
    }

    QuorateException syntaxError() {
        return error("syntax error in " + typeName);
    }

    QuorateException error(String problem) {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, problem + ": \"" + text + "\"");
    }
}
