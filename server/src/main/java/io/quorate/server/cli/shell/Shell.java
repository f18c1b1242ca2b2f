package io.quorate.server.cli.shell;

import io.quorate.sql.internal.script.ScriptSplitter;
import io.quorate.sql.internal.script.ScriptSplitter.Part;
import io.quorate.tools.CommandSessions;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGNotification;
import org.postgresql.core.TransactionState;

/// Runs scripts and typed input in one session, and prints their results.
///
/// The first error ends a script, or all that was entered together. So the rest of a transaction
/// never runs without its beginning, also if the connection is lost. No statement is repeated.
public final class Shell implements AutoCloseable {
    private static final String HELP =
            """
            End a statement with a semicolon. Tab completes names, and Ctrl-C cancels.
            \\d [NAME]         list tables, views and sequences, or describe one
            \\dt \\di \\df       list tables, indexes or functions
            \\l \\dn \\du        list databases, schemas or roles
            \\h [WORD]         show the statements that Quorate adds to PostgreSQL's
            \\x [on|off]       print each value on its own line
            \\timing [on|off]  print the time of each statement
            \\q                quit\
            """;

    private final PrintStream out;
    private final PrintWriter err;
    private final ShellSession session;
    private final Descriptions descriptions;
    private final Map<String, Action> commands = new LinkedHashMap<>();
    private final List<String> help = new ArrayList<>(List.of(HELP));

    /// How often Ctrl-C was pressed since the current input began to run.
    private final AtomicInteger interrupts = new AtomicInteger();

    private boolean isInteractive;
    private boolean isExpanded;
    private boolean showsTime;
    private boolean hasQuit;

    /// Whether the user has been told that the connection is lost. No statement runs in a new session
    /// before that, since it may rely on the transaction or the settings of the old one.
    private boolean knowsOfLoss;

    /// A backslash command. It throws [IllegalArgumentException] for a wrong argument.
    public interface Action {
        void run(String argument) throws SQLException, IOException;
    }

    /// Connects.
    ///
    /// @param out takes the results, in UTF-8
    /// @param err takes errors and notices
    public Shell(CommandSessions.Opener opener, PrintStream out, PrintWriter err)
            throws SQLException {
        this.out = out;
        this.err = err;
        session = new ShellSession(opener, notice -> report(ServerMessages.format(notice, "")));
        descriptions = new Descriptions(session);
        Descriptions.LISTS
                .keySet()
                .forEach(name -> commands.put(name, argument -> describe(name, argument)));
        commands.put("\\?", _ -> print(help.stream()));
        commands.put("\\h", word -> print(Descriptions.help(word).stream()));
        commands.put("\\x", value -> isExpanded = toggle("Expanded display", value, isExpanded));
        commands.put("\\timing", value -> showsTime = toggle("Timing", value, showsTime));
        commands.put("\\q", _ -> hasQuit = true);
        // pg_dump guards its output with these against commands that reach files or programs.
        // This shell has none.
        commands.put("\\restrict", _ -> {});
        commands.put("\\unrestrict", _ -> {});
        commands.put(
                "\\set",
                setting -> {
                    if (!setting.matches("ON_ERROR_STOP(\\s+(?i:on|true|1))?")) {
                        throw new IllegalArgumentException(
                                "this shell has no variables, and always stops at an error; use psql");
                    }
                });
    }

    /// The standard output in UTF-8, whatever the locale. Unlike `System.out` it is buffered.
    public static PrintStream standardOutput() {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)),
                false,
                StandardCharsets.UTF_8);
    }

    /// Whether both the standard input and the standard output are a terminal.
    @SuppressWarnings("SystemConsoleNull") // Java 25 has no console when a stream is redirected.
    public static boolean isOnTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /// Adds a command that may end the shell's connection. The shell then connects again.
    ///
    /// @param usage its line in the help, which begins with its name
    public void addCommand(String usage, Action action) {
        help.add(usage);
        commands.put(
                usage.split(" ", 2)[0],
                argument -> {
                    action.run(argument);
                    boolean wasIdle = session.transaction() == TransactionState.IDLE;
                    session.probe();
                    knowsOfLoss |= wasIdle && session.isLost();
                    reconnectIfLost();
                });
    }

    /// Runs scripts up to the first error. Returns whether all succeeded and left no transaction open.
    public boolean runAll(List<Script> scripts) {
        if (!scripts.stream().allMatch(this::run)) {
            return false;
        }
        boolean isIdle = session.transaction() == TransactionState.IDLE;
        if (!isIdle) {
            report("ERROR:  the input ends inside a transaction, which is rolled back; add COMMIT");
        }
        return isIdle;
    }

    /// Reads from the terminal until the user quits.
    ///
    /// @param history the file that keeps the input; null for none
    public void interact(@Nullable Path history) throws IOException {
        isInteractive = true;
        showsTime = true;
        try (Prompt prompt = new Prompt(session, this::completions, history, this::interrupt)) {
            for (String input; !hasQuit && (input = prompt.read()) != null; ) {
                interrupts.set(0);
                run(
                        new Script(
                                "",
                                switch (input.strip()) {
                                    case "help" -> "\\?";
                                    case "quit", "exit" -> "\\q";
                                    default -> input;
                                },
                                null));
            }
        }
    }

    /// Cancels the running statement. A second call gives up the connection, for a server that does
    /// not answer. Any thread may call it.
    void interrupt() {
        if (interrupts.incrementAndGet() > 1) {
            session.abort();
            return;
        }
        try {
            session.cancel();
        } catch (SQLException failure) {
            err.println("cannot cancel the statement: " + failure.getMessage());
            err.flush();
        }
    }

    private boolean run(Script script) {
        // As in psql, `\q` ends only its own script.
        hasQuit = false;
        ScriptSplitter splitter = new ScriptSplitter(script.text());
        for (Part part; !hasQuit && (part = splitter.next(session.hasEscapes())) != null; ) {
            try {
                runPart(part, script, splitter);
            } catch (SQLException
                    | IOException
                    | IllegalArgumentException
                    | IllegalStateException failure) {
                String place =
                        script.name().isEmpty()
                                ? ""
                                : script.name() + ":" + splitter.lineOf(part.start()) + ": ";
                report(
                        place
                                + ServerMessages.format(
                                        failure,
                                        part instanceof ScriptSplitter.Sql sql ? sql.text() : ""));
                if (failure instanceof SQLException error) {
                    checkConnection(error);
                }
                return false;
            }
        }
        return true;
    }

    private void runPart(Part part, Script script, ScriptSplitter splitter)
            throws SQLException, IOException {
        if (interrupts.get() > 0) {
            throw new IllegalStateException("cancelled; the rest of the input was not run");
        }
        switch (part) {
            case ScriptSplitter.Sql sql -> runStatement(sql, script, splitter);
            case ScriptSplitter.Command command -> runCommand(command.text());
            case ScriptSplitter.StrayBackslash _ ->
                    throw new IllegalArgumentException(
                            "a backslash stands inside a statement; end the statement with a semicolon");
        }
        if (out.checkError()) {
            throw new IOException("cannot write the output");
        }
    }

    private void runStatement(ScriptSplitter.Sql sql, Script script, ScriptSplitter splitter)
            throws SQLException, IOException {
        reconnectIfLost();
        long beganNanos = System.nanoTime();
        ShellSession.Result result =
                switch (sql.copy()) {
                    case NONE -> session.execute(sql.text());
                    case IN -> session.copyIn(sql.text(), copyData(script, splitter));
                    case OUT -> {
                        session.copyOut(sql.text(), this::printCopied);
                        yield new ShellSession.Result(null, "");
                    }
                };
        double millis = (System.nanoTime() - beganNanos) / 1e6;
        ResultTable table = result.table();
        if (table != null) {
            print(table);
        }
        if (table == null
                ? !result.tag().isEmpty()
                : result.tag().matches("(INSERT|UPDATE|DELETE|MERGE) .*")) {
            out.println(result.tag());
        }
        for (PGNotification each : session.takeNotifications()) {
            print(
                    Stream.of(
                            ResultTable.printable(
                                    "Notification on \"%s\": %s"
                                            .formatted(each.getName(), each.getParameter()))));
        }
        if (showsTime) {
            out.printf(Locale.ROOT, "Time: %.1f ms%n", millis);
        }
    }

    private static InputStream copyData(Script script, ScriptSplitter splitter) {
        if (script.copyData() != null) {
            return script.copyData();
        }
        ScriptSplitter.Data data = splitter.data();
        if (!data.restOfLine().isEmpty() && !data.restOfLine().startsWith("--")) {
            throw new IllegalArgumentException(
                    "COPY FROM STDIN must end its line, and its rows follow on the next ones");
        }
        return new ByteArrayInputStream(data.text().getBytes(StandardCharsets.UTF_8));
    }

    private void printCopied(byte[] row) {
        if (isInteractive) {
            out.print(ResultTable.printable(new String(row, StandardCharsets.UTF_8)));
        } else {
            out.writeBytes(row);
        }
    }

    private void runCommand(String line) throws SQLException, IOException {
        String[] words = line.replaceFirst("\\s*;$", "").split("\\s+", 2);
        Action action = commands.get(words[0]);
        if (action == null) {
            throw new IllegalArgumentException(
                    "unknown command %s; \\? lists those of this shell, and psql has more"
                            .formatted(words[0]));
        }
        action.run(words.length == 1 ? "" : words[1]);
    }

    private void describe(String command, String argument) throws SQLException {
        reconnectIfLost();
        descriptions.of(command, argument).forEach(this::print);
    }

    private boolean toggle(String what, String value, boolean current) {
        boolean isOn =
                switch (value.toLowerCase(Locale.ROOT)) {
                    case "" -> !current;
                    case "on" -> true;
                    case "off" -> false;
                    default ->
                            throw new IllegalArgumentException("expected on or off, not " + value);
                };
        out.println(what + (isOn ? " is on." : " is off."));
        return isOn;
    }

    private void checkConnection(SQLException error) {
        if (ServerMessages.endsSession(error)) {
            session.abort();
        }
        if (session.isLost() && !knowsOfLoss) {
            knowsOfLoss = true;
            report(
                    "The connection is lost. A statement that was committing may have taken effect."
                            + (isInteractive
                                    ? "\nThe next statement runs in a new session, outside any transaction."
                                    : ""));
        }
    }

    private void reconnectIfLost() throws SQLException {
        if (session.isLost()) {
            if (!knowsOfLoss) {
                throw new SQLException("the session has ended, so nothing more was run");
            }
            session.reconnect();
            knowsOfLoss = false;
            report(
                    "Connected to %s in a new session. Earlier settings and temporary tables are gone."
                            .formatted(session.address()));
        }
    }

    private List<String> completions() {
        interrupts.set(0);
        return Stream.concat(commands.keySet().stream(), descriptions.names().stream()).toList();
    }

    private void print(ResultTable table) {
        print(isExpanded ? table.expanded() : table.aligned());
    }

    private void print(Stream<String> lines) {
        lines.takeWhile(_ -> interrupts.get() == 0).forEach(out::println);
    }

    private void report(String message) {
        out.flush();
        err.println(ResultTable.printable(message));
        err.flush();
    }

    @Override
    public void close() throws SQLException {
        session.close();
    }
}
