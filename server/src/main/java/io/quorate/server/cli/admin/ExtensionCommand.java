package io.quorate.server.cli.admin;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate extension`: sends the files of an extension to the cluster, or removes them.
@Command(
        name = "extension",
        description = "Registers an extension that is written in SQL, or removes its registration.",
        mixinStandardHelpOptions = true)
public final class ExtensionCommand {
    private static final String CONTROL = ".control";

    @Spec private @Nullable CommandSpec spec;

    @Command(
            name = "register",
            description =
                    "Stores an extension's control file and scripts for all nodes and databases, in place of earlier ones.",
            mixinStandardHelpOptions = true)
    void register(
            @Mixin ClusterOptions cluster,
            @Parameters(
                            paramLabel = "FILE",
                            description = "NAME.control, with the scripts NAME--*.sql beside it")
                    Path control)
            throws IOException, SQLException {
        String file = String.valueOf(control.getFileName());
        if (!file.endsWith(CONTROL) || !Files.isRegularFile(control)) {
            throw new IllegalStateException(control + " is not an extension's file NAME.control");
        }
        String name = file.substring(0, file.length() - CONTROL.length());
        StringJoiner files = new StringJoiner(", ", " (", ")").add(assignment(control));
        List<Path> others;
        try (Stream<Path> beside = Files.list(control.toAbsolutePath().resolveSibling("."))) {
            others = beside.filter(each -> belongsTo(name, each)).sorted().toList();
        }
        for (Path other : others) {
            files.add(assignment(other));
        }

        execute(cluster, "ADMIN REGISTER EXTENSION " + identifier(name) + files);
        print("registered %s with %d files".formatted(name, others.size() + 1));
    }

    @Command(
            name = "unregister",
            description =
                    "Removes an extension's files. The databases that have installed it keep it.",
            mixinStandardHelpOptions = true)
    void unregister(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "the extension's name") String name)
            throws SQLException {
        execute(cluster, "ADMIN UNREGISTER EXTENSION " + identifier(name));
        print("unregistered " + name);
    }

    private static boolean belongsTo(String extension, Path file) {
        String name = String.valueOf(file.getFileName());
        return name.startsWith(extension + "--")
                && (name.endsWith(".sql") || name.endsWith(CONTROL));
    }

    private static String assignment(Path file) throws IOException {
        try {
            return literal(String.valueOf(file.getFileName()))
                    + " = "
                    + literal(Files.readString(file));
        } catch (CharacterCodingException invalid) {
            throw new IllegalStateException(
                    file + " is not in UTF-8; convert it with iconv", invalid);
        }
    }

    /// The session of a command has `standard_conforming_strings` on.
    private static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    private static void execute(ClusterOptions cluster, String sql) throws SQLException {
        try (Connection connection = cluster.connect();
                Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        }
    }

    private void print(String line) {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
