package io.quorate.server.cli.shell;

import io.quorate.server.cli.admin.ClusterOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate sql`: the shell on a running cluster.
@Command(
        name = "sql",
        description = "Opens a SQL prompt, or runs the statements of -c, -f or the standard input.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            " 0:all statements succeeded, or the user left the prompt",
            " 1:a statement failed, a transaction was left open, or no node answered"
        })
public final class SqlCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-c", "--command"},
            paramLabel = "SQL",
            description = "run these statements; -c and -f may be repeated, and run in their order")
    private List<String> commands = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "run this script, or the standard input for -")
    private List<Path> files = new ArrayList<>();

    private final InputStream in;
    private final PrintStream out;

    /// Empty until the user has typed one.
    private String password = "";

    public SqlCommand() {
        this(System.in, Shell.standardOutput());
    }

    SqlCommand(InputStream in, PrintStream out) {
        this.in = in;
        this.out = out;
    }

    @Override
    public Integer call() throws SQLException, IOException {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        List<Script> scripts = scripts(line);
        try (Shell shell = new Shell(this::connect, out, line.getErr())) {
            if (scripts.isEmpty()) {
                out.println("Type \\? for help, and \\q to quit.");
                out.flush();
                shell.interact(Path.of(System.getProperty("user.home"), ".quorate_history"));
                return 0;
            }
            // A statement would otherwise go on after Ctrl-C has ended the process.
            AtomicBoolean isRunning = new AtomicBoolean(true);
            Runtime.getRuntime()
                    .addShutdownHook(
                            Thread.ofPlatform()
                                    .unstarted(() -> {
                                        if (isRunning.get()) {
                                            shell.interrupt();
                                        }
                                    }));
            boolean succeeded = shell.runAll(scripts);
            isRunning.set(false);
            return succeeded ? 0 : 1;
        }
    }

    /// Returns no script if the user is to type at a prompt.
    private List<Script> scripts(CommandLine line) throws IOException {
        List<Script> scripts = new ArrayList<>();
        Iterator<String> texts = commands.iterator();
        Iterator<Path> paths = files.iterator();
        for (OptionSpec option : line.getParseResult().matchedOptions()) {
            if (option.longestName().equals("--command")) {
                scripts.add(new Script("", decoded(texts.next()), in));
            } else if (option.longestName().equals("--file")) {
                Path file = paths.next();
                scripts.add(
                        file.toString().equals("-") ? Script.read("stdin", in) : Script.read(file));
            }
        }
        return scripts.isEmpty() && !Shell.isOnTerminal()
                ? List.of(Script.read("stdin", in))
                : scripts;
    }

    /// The JVM replaces the bytes of an argument that the locale cannot decode.
    private static String decoded(String argument) {
        if (argument.contains("\ufffd")) {
            throw new IllegalArgumentException(
                    "-c has characters that the locale cannot decode; set LC_ALL=C.UTF-8, or use -f");
        }
        return argument;
    }

    /// Asks at the terminal if the server wants a password and the driver has none.
    private Connection connect() throws SQLException {
        try {
            return ClusterOptions.connectForUser(cluster.url(), password);
        } catch (SQLException failure) {
            if (!"08004".equals(failure.getSQLState())
                    || !String.valueOf(failure.getMessage()).contains("password")
                    || !Shell.isOnTerminal()) {
                throw failure;
            }
            char[] typed = Objects.requireNonNull(System.console()).readPassword("Password: ");
            password = typed == null ? "" : new String(typed);
            return ClusterOptions.connectForUser(cluster.url(), password);
        }
    }
}
