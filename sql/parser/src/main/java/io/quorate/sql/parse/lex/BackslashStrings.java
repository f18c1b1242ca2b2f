package io.quorate.sql.parse.lex;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
                    if (literal.startsWith("$")) {
                        standard.append(literal);
                        return;
                    }
                    int escaped = literal.indexOf('\\') + 1;
                    onLiteral.accept(escaped < literal.length() ? literal.charAt(escaped) : '\0');
                    standard.append(prefixAt(sql, start)).append(literal);
                });
    }

    /// Returns a standard definition as it has to be written with the setting off: with the backslashes
    /// of its ordinary literals doubled, and a dollar-quoted routine body [in both modes][#forBothModes].
    public static String fromStandard(String sql) {
        StringBuilder shown = new StringBuilder();
        return rewrite(
                sql,
                false,
                shown,
                (_, literal) ->
                        shown.append(
                                literal.startsWith("$")
                                        ? bodyForBothModes(literal)
                                        : literal.replace("\\", "\\\\")));
    }

    /// Returns standard text in a form that means the same in both modes.
    public static String forBothModes(String sql) {
        StringBuilder shown = new StringBuilder();
        return rewrite(
                sql,
                false,
                shown,
                (start, literal) ->
                        shown.append(
                                literal.startsWith("$")
                                        ? literal
                                        : prefixAt(sql, start) + literal.replace("\\", "\\\\")));
    }

    /// Throws 22P06 if standard text has `\'` in an escape string. In an encoding whose characters
    /// may end in the byte of a backslash, a client that escapes so is open to SQL injection.
    public static void refuseEscapedQuotes(String sql) {
        if (!sql.contains("\\'")) {
            return;
        }
        Lexer lexer = new Lexer(sql, false);
        for (int end = 0; end < sql.length(); ) {
            Token token = nextOrNull(lexer);
            if (token == null) {
                return;
            }
            end = token.end();
            String text = sql.substring(lexer.tokenStart(), end);
            if (text.regionMatches(true, 0, "E'", 0, 2)
                    && text.replace("\\\\", "").contains("\\'")) {
                throw new QuorateException(
                                ErrorCode.NONSTANDARD_USE_OF_ESCAPE_CHARACTER,
                                "unsafe use of \\' in a string literal")
                        .withHint("Write a quote as '' in this client encoding.");
            }
        }
    }

    private static String bodyForBothModes(String quoted) {
        String tag = quoted.substring(0, quoted.indexOf('$', 1) + 1);
        return tag
                + forBothModes(quoted.substring(tag.length(), quoted.length() - tag.length()))
                + tag;
    }

    private interface LiteralWriter {
        void write(int start, String literal);
    }

    /// Copies the text to `out`, except that `writer` writes the ordinary and dollar-quoted
    /// literals that have a backslash.
    private static String rewrite(
            String sql, boolean hasEscapes, StringBuilder out, LiteralWriter writer) {
        if (sql.indexOf('\\') < 0) {
            return sql;
        }
        Lexer lexer = new Lexer(sql, hasEscapes);
        int copied = 0;
        int end = 0;
        while (end < sql.length()) {
            Token token = nextOrNull(lexer);
            boolean isBroken = token == null;
            end = token == null ? sql.length() : token.end();
            int start = lexer.tokenStart();
            if (sql.startsWith("'", start) || (sql.startsWith("$", start) && !isBroken)) {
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

    /// Returns null for a broken token. The parser stops there with the same error.
    private static @Nullable Token nextOrNull(Lexer lexer) {
        try {
            return lexer.next();
        } catch (QuorateException brokenToken) {
            return null;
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
