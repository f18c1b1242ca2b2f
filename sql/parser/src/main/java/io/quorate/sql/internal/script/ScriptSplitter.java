package io.quorate.sql.internal.script;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits a script as psql does, one part at a time. It reports no syntax errors: a wrong statement
/// goes to the server as it is.
///
/// A semicolon ends a statement, except in parentheses or in the `BEGIN ATOMIC` body of a routine.
/// A backslash between statements begins a command, which ends with its line.
public final class ScriptSplitter {
    private static final Pattern LINE_END = Pattern.compile("\r\n?|\n|\\z");
    private static final Pattern DATA_END = Pattern.compile("(?<=[\r\n])\\\\\\.(?:\r\n?|\n|\\z)");

    private final String script;
    private Lexer lexer;
    private boolean hasEscapes;

    /// The index behind all that has been read.
    private int at;

    public sealed interface Part {
        /// The index in the script at which the part begins.
        int start();
    }

    /// @param isEnded false if the script ends before the statement's semicolon
    public record Sql(int start, String text, Copy copy, boolean isEnded) implements Part {}

    /// @param text the line from the backslash on
    public record Command(int start, String text) implements Part {}

    /// A backslash in the middle of a statement, which therefore must not run.
    public record StrayBackslash(int start) implements Part {}

    /// Whether a statement exchanges COPY data with the client.
    public enum Copy {
        NONE,
        IN,
        OUT
    }

    /// The inline data of a `COPY … FROM STDIN`.
    ///
    /// @param restOfLine what stands between the statement and the first line of data
    /// @param isEnded false if the script ends before a line with only `\.`
    public record Data(String restOfLine, String text, boolean isEnded) {}

    public ScriptSplitter(String script) {
        this.script = script;
        lexer = new Lexer(script);
    }

    /// Whether a prompt can run this text, or has to wait for more lines.
    public static boolean isComplete(String text, boolean hasEscapes) {
        ScriptSplitter splitter = new ScriptSplitter(text);
        for (Part part = splitter.next(hasEscapes);
                part != null;
                part = splitter.next(hasEscapes)) {
            if (part instanceof Sql sql
                    && (!sql.isEnded() || (sql.copy() == Copy.IN && !splitter.data().isEnded()))) {
                return false;
            }
        }
        return true;
    }

    /// Returns null at the end of the script.
    ///
    /// @param escapes whether `standard_conforming_strings` is off by now
    public @Nullable Part next(boolean escapes) {
        if (escapes != hasEscapes) {
            hasEscapes = escapes;
            lexer = new Lexer(script, escapes);
        }
        Progress statement = new Progress();
        while (true) {
            lexer.skipTo(at);
            Token token;
            try {
                token = lexer.next();
            } catch (QuorateException broken) {
                int start = lexer.tokenStart();
                if (script.startsWith("\\", start)) {
                    at = lineEnd(start);
                    return statement.start < 0
                            ? new Command(start, script.substring(start, at).strip())
                            : new StrayBackslash(start);
                }
                // An unterminated comment is no token.
                statement.begin(start == script.length() ? at : start);
                at =
                        broken.message().startsWith("unterminated")
                                ? script.length()
                                : start + (script.startsWith("\"\"", start) ? 2 : 1);
                continue;
            }
            at = token.end();
            boolean isEnded = token.is(";") && statement.parentheses + statement.blocks == 0;
            if (!isEnded && token.kind() != TokenKind.END) {
                statement.add(token);
            } else if (statement.start >= 0) {
                String text = script.substring(statement.start, token.start());
                return new Sql(statement.start, text, statement.copy, isEnded);
            } else if (!isEnded) {
                return null;
            }
        }
    }

    /// Reads the lines that follow a `COPY … FROM STDIN`.
    public Data data() {
        int start = lineEnd(at);
        String restOfLine = script.substring(at, start).strip();
        Matcher end = DATA_END.matcher(script);
        boolean isEnded = end.find(start);
        at = isEnded ? end.end() : script.length();
        return new Data(restOfLine, script.substring(start, isEnded ? end.start() : at), isEnded);
    }

    /// The number of the line that holds an index, from 1.
    public long lineOf(int index) {
        return (script.substring(0, index) + "?").lines().count();
    }

    private int lineEnd(int from) {
        Matcher end = LINE_END.matcher(script);
        return end.find(from) ? end.end() : script.length();
    }

    /// What the tokens so far say about a statement.
    private static final class Progress {
        private int start = -1;
        private int parentheses;

        /// The open `BEGIN ATOMIC`, and each open CASE inside it.
        private int blocks;

        private Copy copy = Copy.NONE;
        private String first = "";
        private String previous = "";

        void begin(int index) {
            start = start < 0 ? index : start;
        }

        void add(Token token) {
            String word =
                    token.kind() == TokenKind.KEYWORD || token.kind() == TokenKind.SYMBOL
                            ? token.text()
                            : "";
            first = start < 0 ? word : first;
            begin(token.start());
            if (word.equals("(")) {
                parentheses++;
            } else if (word.equals(")")) {
                parentheses = Math.max(0, parentheses - 1);
            } else if (parentheses == 0 && !previous.equals(".") && !previous.equals("as")) {
                addKeyword(word);
            }
            previous = word;
        }

        private void addKeyword(String word) {
            switch (word) {
                case "atomic" ->
                        blocks += first.equals("create") && previous.equals("begin") ? 1 : 0;
                case "case" -> blocks += blocks > 0 ? 1 : 0;
                case "end" -> blocks = Math.max(0, blocks - 1);
                // The grammar takes either word for the client.
                case "stdin", "stdout" -> {
                    if (first.equals("copy")
                            && (previous.equals("from") || previous.equals("to"))) {
                        copy = previous.equals("from") ? Copy.IN : Copy.OUT;
                    }
                }
                default -> {}
            }
        }
    }
}
