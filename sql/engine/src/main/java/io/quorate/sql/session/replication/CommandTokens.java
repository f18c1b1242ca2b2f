package io.quorate.sql.session.replication;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.type.numeric.UnsignedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The words of a replication command. Its grammar is not SQL's: a position such as `16/B374D848` is one token.
final class CommandTokens {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "\\s*+(?:(?<position>\\p{XDigit}++/\\p{XDigit}++)|(?<word>[\\w$\\P{ASCII}]++)"
                            + "|\"(?<name>(?:[^\"]++|\"\")*+)\"|'(?<string>(?:[^']++|'')*+)'|(?<symbol>[(),;])|$)");

    private static final int LENGTH_MAX = 32 << 10;

    private final String text;
    private final Matcher token;

    /// Throws on a text that begins with no token.
    CommandTokens(String text) {
        if (text.length() > LENGTH_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "a replication command can have at most " + LENGTH_MAX + " characters");
        }
        this.text = text;
        token = TOKEN.matcher(text);
        match();
    }

    boolean accept(String wordOrSymbol) {
        boolean isThere =
                wordOrSymbol.equalsIgnoreCase(token.group("word"))
                        || wordOrSymbol.equals(token.group("symbol"));
        if (isThere) {
            advance();
        }
        return isThere;
    }

    void expect(String wordOrSymbol) {
        if (!accept(wordOrSymbol)) {
            throw syntaxError();
        }
    }

    /// In lower case.
    String word() {
        return take("word").toLowerCase(Locale.ROOT);
    }

    boolean atWord() {
        return token.group("word") != null;
    }

    String name() {
        return Lexer.truncated(atWord() ? word() : take("name").replace("\"\"", "\""));
    }

    long position() {
        return UnsignedText.parseLsn(take("position"));
    }

    /// `(name [value], …)`, or nothing.
    List<Option> options() {
        List<Option> options = new ArrayList<>();
        if (accept("(")) {
            do {
                String name = name();
                String value =
                        token.group("string") != null
                                ? take("string").replace("''", "'")
                                : token.group("symbol") == null ? name() : null;
                options.add(
                        new Option(name, value == null ? null : new Option.Value.Text(value), 0));
            } while (accept(","));
            expect(")");
        }
        return options;
    }

    void end() {
        accept(";");
        if (!token.group().isBlank()) {
            throw syntaxError();
        }
    }

    private String take(String kind) {
        String taken = token.group(kind);
        if (taken == null) {
            throw syntaxError();
        }
        advance();
        return taken;
    }

    private void advance() {
        token.region(token.end(), text.length());
        match();
    }

    private void match() {
        if (!token.lookingAt()) {
            throw syntaxError();
        }
    }

    static QuorateException syntaxError() {
        return new QuorateException(
                ErrorCode.SYNTAX_ERROR, "syntax error in a replication command");
    }
}
