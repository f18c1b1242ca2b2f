package io.quorate.sql.parse.lex;

import io.quorate.common.error.QuorateException;
import java.util.function.Consumer;

/// Translates between standard SQL text and that of a session with `standard_conforming_strings`
/// off, in which a backslash in an ordinary literal is an escape.
///
/// Such text is translated where it enters the session. The result means the same in both modes, so
/// the parser, caches, other nodes and stored definitions know only the standard one.
public final class BackslashStrings {
    public static final String SETTING = "standard_conforming_strings";

    private BackslashStrings() {}

    /// Writes each ordinary literal that has a backslash as `E'…'`. Text with a lexical error keeps
    /// that error for the parser.
    ///
    /// @param onLiteral takes the first escaped character of each such literal
    public static String toStandard(String sql, Consumer<Character> onLiteral) {
        StringBuilder standard = new StringBuilder();
        return rewrite(
                sql,
                true,
                standard,
                (start, literal) -> {
                    int escaped = literal.indexOf('\\') + 1;
                    onLiteral.accept(escaped < literal.length() ? literal.charAt(escaped) : '\0');
                    standard.append(prefixAt(sql, start)).append(literal);
                });
    }

    /// Doubles the backslashes in the ordinary literals of standard text.
    public static String fromStandard(String sql) {
        StringBuilder doubled = new StringBuilder();
        return rewrite(
                sql, false, doubled, (_, literal) -> doubled.append(literal.replace("\\", "\\\\")));
    }

    private interface LiteralWriter {
        void write(int start, String literal);
    }

    /// Copies the text to `out`, except that `writer` writes the ordinary literals with a backslash.
    private static String rewrite(
            String sql, boolean hasEscapes, StringBuilder out, LiteralWriter writer) {
        if (sql.indexOf('\\') < 0) {
            return sql;
        }
        Lexer lexer = new Lexer(sql, hasEscapes);
        int copied = 0;
        int end = 0;
        while (end < sql.length()) {
            end = endOfNext(lexer, sql);
            int start = lexer.tokenStart();
            if (sql.startsWith("'", start)) {
                String literal = sql.substring(start, end);
                if (literal.indexOf('\\') >= 0) {
                    out.append(sql, copied, start);
                    writer.write(start, literal);
                    copied = end;
                }
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /// Returns the end of the next token. A broken token reaches to the end of the text.
    private static int endOfNext(Lexer lexer, String sql) {
        try {
            return lexer.next().end();
        } catch (QuorateException brokenToken) {
            // The parser stops at this token with the same error.
            return sql.length();
        }
    }

    /// Returns what makes the literal at an index an escape string, without joining the word before.
    private static String prefixAt(String sql, int start) {
        if (start == 0 || !Lexer.isNamePart(sql.charAt(start - 1))) {
            return "E";
        }
        boolean isNational =
                Character.toLowerCase(sql.charAt(start - 1)) == 'n'
                        && (start == 1 || !Lexer.isNamePart(sql.charAt(start - 2)));
        return isNational ? "CHAR E" : " E";
    }
}
