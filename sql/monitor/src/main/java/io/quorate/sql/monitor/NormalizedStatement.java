package io.quorate.sql.monitor;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.lex.Keyword;
import io.quorate.sql.parse.lex.KeywordClass;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import io.quorate.sql.parse.source.PasswordText;
import java.util.ArrayList;
import java.util.List;

/// A statement with `$n` in place of each literal, and without comments. Only its beginning counts, so that the cost
/// does not grow with the statement.
public final class NormalizedStatement {
    private static final int SOURCE_CHARS_MAX = 64 << 10;
    private static final int TOKENS_MAX = 1_000;
    private static final int TEXT_CHARS_MAX = 4 << 10;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final String source;

    /// A literal, with its sign, is one token of kind STRING and without a value.
    private final List<Token> tokens = new ArrayList<>();

    private final SetClauses clauses = new SetClauses();
    private boolean isCut;

    /// CREATE or ALTER, where a SET clause names a setting and no column.
    private boolean isDefinition;

    /// Whether the tokens are the value of a SET, which may be a bare word.
    private boolean inSettingValue;

    public NormalizedStatement(String sql) {
        isCut = sql.length() > SOURCE_CHARS_MAX;
        source = isCut ? sql.substring(0, SOURCE_CHARS_MAX) : sql;
        Lexer lexer = new Lexer(source);
        try {
            for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
                if (tokens.size() == TOKENS_MAX) {
                    isCut = true;
                    break;
                }
                add(token);
            }
        } catch (QuorateException cutInsideToken) {
            isCut = true;
        }
    }

    /// Equal for statements that differ only in literals, comments, spacing and the case of unquoted words. Never 0.
    public long queryId() {
        long hash = FNV_OFFSET;
        for (Token token : tokens) {
            String text = token.text();
            for (int i = 0; i < text.length(); i++) {
                hash = (hash ^ text.charAt(i)) * FNV_PRIME;
            }
            hash = (hash ^ (token.kind() == TokenKind.PARAMETER ? 1 : 0)) * FNV_PRIME;
        }
        return hash == 0 ? 1 : hash;
    }

    /// Literals are numbered after the statement's own parameters. Ends in `...` where it was cut.
    public String text() {
        long number = 0;
        for (Token token : tokens) {
            if (token.kind() == TokenKind.PARAMETER && Token.fitsInt(token.text())) {
                number = Math.max(number, Long.parseLong(token.text()));
            }
        }
        StringBuilder text = new StringBuilder();
        int end = 0;
        for (Token token : tokens) {
            String gap = source.substring(end, token.start());
            if (end > 0) {
                text.append(gap.isBlank() ? gap : " ");
            }
            if (token.kind() == TokenKind.STRING) {
                text.append('$').append(++number);
            } else {
                text.append(source, token.start(), token.end());
            }
            end = token.end();
        }
        return isCut || text.length() > TEXT_CHARS_MAX
                ? cut(text, TEXT_CHARS_MAX)
                : text.toString();
    }

    /// The part of a text that may be recorded although it could not be prepared. After a misplaced quote, values look like names, so
    /// of a syntax error only its statement up to the error remains, or up to an earlier name that touches a quote.
    static String safePartOf(String sql, QuorateException error) {
        String head = sql.substring(0, Math.min(sql.length(), SOURCE_CHARS_MAX));
        boolean isMalformed = error.code() == ErrorCode.SYNTAX_ERROR && error.position() > 0;
        int start = 0;
        int end = 0;
        Lexer lexer = new Lexer(head);
        try {
            boolean isFirst = false;
            for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
                if (isFirst && !token.is(";")) {
                    start = token.start();
                    end = start;
                }
                if (isMalformed
                        && (token.position() >= error.position() || touchesQuote(token, head))) {
                    break;
                }
                isFirst = token.is(";");
                end = token.end();
            }
        } catch (QuorateException cutInsideToken) {
            // The tokens before it remain.
        }
        return PasswordText.redacted(head.substring(start, end));
    }

    private static boolean touchesQuote(Token token, String sql) {
        return token.isLabel()
                && (sql.startsWith("'", token.start() - 1) || sql.startsWith("'", token.end()));
    }

    /// The text itself, or its beginning if it is longer.
    static String limit(String text, int charsMax) {
        return text.length() > charsMax ? cut(text, charsMax) : text;
    }

    /// At most so many characters, without half a surrogate pair, and `...`.
    static String cut(CharSequence text, int charsMax) {
        int end = Math.min(text.length(), charsMax);
        if (end > 0 && Character.isHighSurrogate(text.charAt(end - 1))) {
            end--;
        }
        return text.subSequence(0, end) + " ...";
    }

    private void add(Token token) {
        boolean isCustomWord =
                isDefinition
                        && clauses.isCustomValue(token)
                        && token.isLabel()
                        && !token.is("default");
        if (tokens.isEmpty()) {
            isDefinition = token.is("create") || token.is("alter");
        }
        if (isCustomWord || isLiteral(token)) {
            int start =
                    isNumber(token) && endsInSign() ? tokens.removeLast().start() : token.start();
            tokens.add(new Token(TokenKind.STRING, "", null, start, token.end(), token.position()));
        } else if (!token.is(";")) {
            tokens.add(token);
            inSettingValue |= (token.is("=") || token.is("to")) && setsSetting();
        }
    }

    private boolean isLiteral(Token token) {
        return switch (token.kind()) {
            case STRING, BINARY_STRING, HEX_STRING, INTEGER, DECIMAL -> true;
            case IDENTIFIER -> inSettingValue || namesSavepoint();
            case KEYWORD ->
                    inSettingValue
                            ? !token.is("default")
                            : (token.is("true") || token.is("false")) && !endsInIs();
            case PARAMETER, SYMBOL, OPERATOR, END -> false;
        };
    }

    private static boolean isNumber(Token token) {
        return token.kind() == TokenKind.INTEGER || token.kind() == TokenKind.DECIMAL;
    }

    /// SET, or ALTER ROLE, USER or DATABASE with SET.
    private boolean setsSetting() {
        return tokens.getFirst().is("set")
                || (tokens.size() > 2
                        && tokens.getFirst().is("alter")
                        && List.of("role", "user", "database").contains(tokens.get(1).text())
                        && tokens.stream().anyMatch(token -> token.is("set")));
    }

    /// Whether a name here is that of a savepoint. Some clients never use one twice.
    private boolean namesSavepoint() {
        return !tokens.isEmpty()
                && (tokens.getFirst().is("savepoint")
                        || tokens.getFirst().is("release")
                        || tokens.getFirst().is("rollback"));
    }

    private boolean endsInIs() {
        return isBack(1, "is") || (isBack(1, "not") && isBack(2, "is"));
    }

    /// Whether the last token is a minus that no operand precedes.
    private boolean endsInSign() {
        if (!isBack(1, "-") || tokens.size() < 2) {
            return false;
        }
        Token before = tokens.get(tokens.size() - 2);
        Keyword keyword = before.keyword();
        if (keyword != null) {
            return keyword.kind() == KeywordClass.RESERVED
                    && !before.is("end")
                    && !before.text().startsWith("current_");
        }
        return before.kind() == TokenKind.OPERATOR
                || (before.kind() == TokenKind.SYMBOL && !before.is(")") && !before.is("]"));
    }

    private boolean isBack(int distance, String text) {
        return tokens.size() >= distance && tokens.get(tokens.size() - distance).is(text);
    }
}
