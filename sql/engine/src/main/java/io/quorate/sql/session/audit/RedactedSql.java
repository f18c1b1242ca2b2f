package io.quorate.sql.session.audit;

import io.quorate.sql.monitor.SetClauses;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.function.Consumer;

/// Renders a statement without comments, and with `?` for whatever may be a secret: literals, and the values of custom settings.
/// Nothing is cut off, so padding cannot hide a part of the statement.
final class RedactedSql {
    static final int PART_CHARS_MAX = 4 << 10;

    /// The literals that are logged as they were written.
    enum Kept {
        NO_LITERALS,
        NUMBERS,

        /// For a statement that cannot have a secret.
        ALL_LITERALS
    }

    private RedactedSql() {}

    /// Passes the text on in parts of at most [#PART_CHARS_MAX] characters.
    ///
    /// @param hasSettings false where SET can only be a name, as in `GRANT … ON set.t TO ann`
    static void render(String sql, Kept kept, boolean hasSettings, Consumer<String> parts) {
        SetClauses clauses = new SetClauses();
        StringBuilder part = new StringBuilder();
        Lexer lexer = new Lexer(sql);
        int end = 0;
        for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
            if (end > 0 && token.start() > end) {
                part.append(' ');
            }
            end = token.end();
            if ((hasSettings && clauses.isCustomValue(token)) || isHidden(token, kept)) {
                part.append('?');
            } else {
                part.append(sql, token.start(), end);
            }
            int from = 0;
            while (part.length() - from > PART_CHARS_MAX) {
                int to = from + PART_CHARS_MAX;
                to -= Character.isLowSurrogate(part.charAt(to)) ? 1 : 0;
                parts.accept(part.substring(from, to));
                from = to;
            }
            part.delete(0, from);
        }
        parts.accept(part.toString());
    }

    private static boolean isHidden(Token token, Kept kept) {
        return switch (token.kind()) {
            case STRING, BINARY_STRING, HEX_STRING -> kept != Kept.ALL_LITERALS;
            case INTEGER, DECIMAL -> kept == Kept.NO_LITERALS;
            case IDENTIFIER, KEYWORD, PARAMETER, SYMBOL, OPERATOR, END -> false;
        };
    }
}
