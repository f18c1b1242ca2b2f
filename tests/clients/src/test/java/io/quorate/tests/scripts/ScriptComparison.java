package io.quorate.tests.scripts;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;

/// Runs scripts for `psql`, in the order given, against two servers, and says how many statements they
/// answer alike. Arguments: the JDBC URL of the server that is right, that of the other, a file for what
/// they answer differently, and the scripts. `docs/internals/testing.md` has an example.
final class ScriptComparison {
    private final Server right;
    private final Server other;
    private final PrintStream differences;

    private record Count(int equal, int asked) {
        Count plus(Count more) {
            return new Count(equal + more.equal, asked + more.asked);
        }

        @Override
        public String toString() {
            return "%d of %d, %.1f %%".formatted(equal, asked, 100.0 * equal / Math.max(1, asked));
        }
    }

    private ScriptComparison(Server right, Server other, PrintStream differences) {
        this.right = right;
        this.other = other;
        this.differences = differences;
    }

    public static void main(String[] arguments) throws IOException, SQLException {
        try (PrintStream differences =
                new PrintStream(
                        Files.newOutputStream(Path.of(arguments[2])),
                        false,
                        StandardCharsets.UTF_8)) {
            ScriptComparison comparison =
                    new ScriptComparison(
                            new Server(arguments[0]), new Server(arguments[1]), differences);
            Count all = new Count(0, 0);
            for (String file : Arrays.asList(arguments).subList(3, arguments.length)) {
                Count count = comparison.compare(Path.of(file));
                System.out.println(Path.of(file).getFileName() + ": " + count);
                all = all.plus(count);
            }
            System.out.println("all: " + all);
        }
    }

    private Count compare(Path file) throws IOException, SQLException {
        right.reconnect();
        other.reconnect();
        Count count = new Count(0, 0);
        String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        for (PsqlScript.Step step : PsqlScript.parse(text)) {
            switch (step) {
                case PsqlScript.Step.Reconnect _ -> {
                    right.reconnect();
                    other.reconnect();
                }
                case PsqlScript.Step.Statement(String sql, String copied) ->
                        count = count.plus(compare(file, sql, copied));
            }
        }
        return count;
    }

    private Count compare(Path file, String sql, String copied) throws SQLException {
        Answer expected = right.ask(sql, copied);
        Answer actual = other.ask(sql, copied);
        if (expected.sameAs(actual)) {
            return new Count(1, 1);
        }
        differences.printf(
                "%s: %s%n  right: %s%n  other: %s%n%n",
                file.getFileName(), sql.strip(), expected, actual);
        return new Count(0, 1);
    }
}
