package io.quorate.server.cli.shell;

import io.quorate.sql.internal.script.ScriptSplitter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jline.reader.Candidate;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/// Reads whole statements from the terminal, with editing, history and completion. No other class
/// uses JLine, so scripts run without that library.
final class Prompt implements AutoCloseable {
    private final ShellSession session;
    private final Terminal terminal;
    private final LineReader reader;

    /// @param history the file that keeps the input; null for none
    /// @param onInterrupt runs on another thread for a Ctrl-C outside [#read]
    Prompt(
            ShellSession session,
            Supplier<List<String>> completions,
            @Nullable Path history,
            Runnable onInterrupt)
            throws IOException {
        this.session = session;
        terminal =
                TerminalBuilder.builder()
                        .system(true)
                        .encoding(StandardCharsets.UTF_8)
                        .graphemeCluster(false)
                        .build();
        terminal.handle(Terminal.Signal.INT, _ -> onInterrupt.run());
        reader =
                LineReaderBuilder.builder()
                        .terminal(terminal)
                        .parser(new StatementParser().quoteChars(new char[0]).escapeChars(null))
                        .completer(
                                (_, line, found) -> complete(line.word(), completions.get(), found))
                        .history(new HistoryWithoutSecrets())
                        .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P -> ")
                        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                        .option(LineReader.Option.CASE_INSENSITIVE, true)
                        .option(LineReader.Option.COMPLETE_MATCHER_TYPO, false)
                        .build();
        if (history != null) {
            keepHistoryIn(history);
        }
    }

    /// Returns null at the end of the input, and an empty string for input that Ctrl-C discards.
    @Nullable String read() {
        String state =
                switch (session.transaction()) {
                    case IDLE -> "";
                    case OPEN -> "*";
                    case FAILED -> "!";
                };
        String name =
                session.isLost() ? "(not connected)" : ResultTable.printable(session.database());
        try {
            // JLine expands a percent sign.
            return reader.readLine(name.replace("%", "%%") + "=" + state + "> ");
        } catch (UserInterruptException _) {
            return "";
        } catch (EndOfFileException _) {
            return null;
        }
    }

    /// Offers each name, also behind an alias and its dot.
    private static void complete(String word, List<String> names, List<Candidate> found) {
        String qualifier = word.substring(0, word.lastIndexOf('.') + 1);
        boolean isSchema = names.stream().anyMatch(name -> name.startsWith(qualifier));
        for (String name : names) {
            String whole = isSchema ? name : qualifier + name;
            if (whole.regionMatches(true, 0, word, 0, word.length())) {
                found.add(new Candidate(whole));
            }
        }
    }

    private void keepHistoryIn(Path file) {
        try {
            if (Files.notExists(file)) {
                Files.createFile(
                        file,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
            }
            reader.setVariable(LineReader.HISTORY_FILE, file);
        } catch (IOException failure) {
            terminal.writer()
                    .println("The history is not saved, because " + file + " cannot be created.");
        }
    }

    @Override
    public void close() throws IOException {
        terminal.close();
    }

    /// Makes Enter begin a new line until the statement ends, and finds the word that Tab completes.
    private final class StatementParser extends DefaultParser {
        @Override
        public ParsedLine parse(String line, int cursor, ParseContext context) {
            if (context == ParseContext.ACCEPT_LINE
                    && !line.strip().matches("help|quit|exit")
                    && !ScriptSplitter.isComplete(line, session.hasEscapes())) {
                throw new EOFError(-1, -1, "the statement goes on");
            }
            return super.parse(line, cursor, context);
        }

        @Override
        public boolean isDelimiterChar(CharSequence line, int index) {
            char c = line.charAt(index);
            return !Character.isLetterOrDigit(c) && "_$.\"\\".indexOf(c) < 0;
        }
    }

    /// Leaves out all input that may hold a password or a key.
    static final class HistoryWithoutSecrets extends DefaultHistory {
        private static final Pattern SECRET =
                Pattern.compile(
                        "(?i)password|secret|crypt|hmac|://[^/\\s]*:[^/\\s]*@|\\bconnection\\s+(?!limit)");

        @Override
        public void add(Instant time, String line) {
            if (!SECRET.matcher(line).find()) {
                super.add(time, line);
            }
        }
    }
}
