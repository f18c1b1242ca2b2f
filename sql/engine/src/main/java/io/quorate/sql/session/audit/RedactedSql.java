package io.quorate.sql.session.audit;

import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.function.Consumer;

/// Renders a statement without comments, and with `?` for whatever may be a secret: strings, and the values of custom settings.
/// Nothing is cut off, so padding cannot hide a part of the statement.
final class RedactedSql {
    static final int PART_CHARS_MAX = 4 << 10;

    /// The position in a clause `SET name = value, …`.
    private enum Clause {
        OUTSIDE,
        BEFORE_NAME,
        AFTER_NAME,
        BEFORE_VALUE,
        AFTER_VALUE
    }

    private Clause clause = Clause.OUTSIDE;
    private boolean isCustomSetting;

    private RedactedSql() {}

    /// Passes the text on in parts of at most [#PART_CHARS_MAX] characters.
    ///
    /// @param keepsStrings for a statement that cannot have a secret
    /// @param hasSettings false where SET can only be a name, as in `GRANT … ON set.t TO ann`
    static void render(
            String sql, boolean keepsStrings, boolean hasSettings, Consumer<String> parts) {
        RedactedSql redaction = new RedactedSql();
        StringBuilder part = new StringBuilder();
        Lexer lexer = new Lexer(sql);
        int end = 0;
        for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
            if (end > 0 && token.start() > end) {
                part.append(' ');
            }
            end = token.end();
            if ((hasSettings && redaction.isCustomValue(token))
                    || (isString(token) && !keepsStrings)) {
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

    private static boolean isString(Token token) {
        return switch (token.kind()) {
            case STRING, BINARY_STRING, HEX_STRING -> true;
            case IDENTIFIER, KEYWORD, INTEGER, DECIMAL, PARAMETER, SYMBOL, OPERATOR, END -> false;
        };
    }

    /// Advances by one token. A setting's value needs no quotes.
    private boolean isCustomValue(Token token) {
        if (clause == Clause.BEFORE_VALUE) {
            clause = token.is("-") || token.is("+") ? Clause.BEFORE_VALUE : Clause.AFTER_VALUE;
            return isCustomSetting;
        }
        if (token.is("set") && !(clause == Clause.BEFORE_NAME && isCustomSetting)) {
            clause = Clause.BEFORE_NAME;
            isCustomSetting = false;
        } else if (clause == Clause.BEFORE_NAME && token.isLabel()) {
            clause = Clause.AFTER_NAME;
            isCustomSetting |= token.text().contains(".");
        } else if (clause == Clause.AFTER_NAME && token.is(".")) {
            clause = Clause.BEFORE_NAME;
            isCustomSetting = true;
        } else if ((clause == Clause.AFTER_NAME && (token.is("=") || token.is("to")))
                || (clause == Clause.AFTER_VALUE && token.is(","))) {
            clause = Clause.BEFORE_VALUE;
        } else {
            clause = Clause.OUTSIDE;
        }
        return false;
    }
}
