package io.quorate.sql.script;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Session;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The sisters of a statement differ from it in their literals only.
public final class Sisters {
    private static final Set<TokenKind> NUMBERS = EnumSet.of(TokenKind.INTEGER, TokenKind.DECIMAL);
    private static final Set<TokenKind> STRINGS = EnumSet.of(TokenKind.STRING);
    private static final Set<String> PLANNED =
            Set.of("select", "with", "values", "table", "insert", "update", "delete", "merge");

    private Sisters() {}

    /// Plans sisters often enough for a plan to be kept, without running any.
    public static void plan(Session session, String sql) {
        if (!isPlanned(sql)) {
            return;
        }
        Set<TokenKind> all = EnumSet.copyOf(NUMBERS);
        all.addAll(STRINGS);
        for (Set<TokenKind> changed : List.of(all, NUMBERS, STRINGS)) {
            for (int time = 0; time < 2; time++) {
                try {
                    session.parseScript(withOthers(sql, changed)).forEach(session::prepare);
                } catch (QuorateException refused) {
                    break; // Not every literal has a neighbour that means something.
                }
            }
        }
        session.takeNotices();
    }

    /// Returns whether the text begins with a query or a change of rows.
    public static boolean isPlanned(String sql) {
        try {
            return PLANNED.contains(new Lexer(sql).next().text());
        } catch (QuorateException refused) {
            return false;
        }
    }

    /// The text with each literal of some kinds replaced by another as long as it.
    static String withOthers(String sql, Set<TokenKind> kinds) {
        Lexer lexer = new Lexer(sql);
        StringBuilder text = new StringBuilder(sql);
        for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
            if (kinds.contains(token.kind())) {
                change(text, token);
            }
        }
        return text.toString();
    }

    private static void change(StringBuilder text, Token token) {
        for (int i = token.start(); i < token.end(); i++) {
            char c = text.charAt(i);
            if (Character.isDigit(c)) {
                text.setCharAt(i, c == '9' ? '1' : (char) (c + 1));
                return;
            }
        }
        for (int i = token.start() + 1; i < token.end() - 1; i++) {
            char c = text.charAt(i);
            if (c >= 'a' && c < 'z') {
                text.setCharAt(i, (char) (c + 1));
                return;
            }
        }
    }
}
