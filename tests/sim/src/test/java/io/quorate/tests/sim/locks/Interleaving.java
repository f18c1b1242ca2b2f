package io.quorate.tests.sim.locks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A script of statements on several connections, with PostgreSQL's answers.
/// `docs/internals/testing.md` has the notation.
///
/// @param setup the lines before the first script of its file
public record Interleaving(String name, List<String> setup, List<String> lines) {
    static final Path FOLDER = Path.of("src/test/resources/interleavings");

    private static final String TITLE = "== ";
    private static final String ANSWER = " => ";
    private static final String OURS = "   ours";

    /// A database under test.
    public interface Database {
        boolean isQuorate();

        /// @param number connections with different numbers should use different nodes
        Connection connect(int number);
    }

    /// An answer is the rows of the last statement, or the SQLSTATE of the first that fails.
    public interface Connection {
        void send(String statements);

        /// Whether the answer has come, after letting a little time pass if not.
        boolean isDone();

        /// Whether the answer comes within that time, which is simulated for Quorate.
        boolean endsWithin(Duration time);

        /// Waits for the answer.
        String answer();

        /// Returns when the session has ended.
        void close();

        default String ask(String statements) {
            send(statements);
            return answer();
        }
    }

    /// A statement, and how it is sent.
    sealed interface Request {
        record Plain(String sql) implements Request {}

        /// `COPY t FROM STDIN < 1,2 3,4`.
        record Copy(String sql, String data) implements Request {}

        /// `SQL \describe`.
        record Describe(String sql) implements Request {}

        /// `SQL \bind value|value`.
        record Bind(String sql, List<String> values) implements Request {}

        static Request parse(String statement) {
            String[] parts = statement.split(" \\\\bind ", 2);
            if (parts.length == 2) {
                return new Bind(parts[0], List.of(parts[1].split("\\|", -1)));
            }
            parts = statement.split(" \\\\describe$", 2);
            if (parts.length == 2) {
                return new Describe(parts[0]);
            }
            parts = statement.split("(?<=FROM STDIN[^<]{0,80}) < ", 2);
            return parts.length == 2
                    ? new Copy(parts[0], parts[1].replace(',', '\t').replace(' ', '\n') + "\n")
                    : new Plain(statement);
        }
    }

    static List<Path> files() {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Interleaving> read(Path file) {
        try {
            List<String> setup = new ArrayList<>();
            List<Interleaving> scripts = new ArrayList<>();
            for (String line : Files.readAllLines(file)) {
                if (line.startsWith(TITLE)) {
                    scripts.add(
                            new Interleaving(
                                    line.substring(TITLE.length()), setup, new ArrayList<>()));
                } else {
                    (scripts.isEmpty() ? setup : scripts.getLast().lines()).add(line);
                }
            }
            return scripts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The script as it stands in its file.
    String text() {
        return TITLE + name + "\n" + String.join("\n", lines) + "\n";
    }

    /// Runs it, and returns it with the answers that the database gave. Quorate's answer replaces the `ours` line
    /// where there is one, and PostgreSQL's otherwise.
    Interleaving run(Database database) {
        Run run = new Run(database);
        List<String> answered = new ArrayList<>(lines);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (!line.isBlank() && !line.startsWith("#") && !line.startsWith(OURS)) {
                String step = line.split(ANSWER, -1)[0];
                String answer = run.step(step);
                String suffix = answer.isEmpty() ? "" : ANSWER + answer;
                if (database.isQuorate()
                        && i + 1 < lines.size()
                        && lines.get(i + 1).startsWith(OURS)) {
                    boolean differs = !line.equals(step + suffix);
                    answered.set(i + 1, OURS + (differs ? suffix : " no longer differs"));
                } else {
                    answered.set(i, step + suffix);
                }
            }
        }
        run.end();
        return new Interleaving(name, setup, answered);
    }

    private final class Run {
        private static final int LOOKS_MAX = 2_000;

        private final Database database;
        private final Connection observer;
        private final Map<Character, Connection> connections = new TreeMap<>();
        private final Map<Character, String> processIds = new TreeMap<>();

        Run(Database database) {
            this.database = database;
            observer = database.connect(1);
            require("CREATE SCHEMA script; SET search_path = script");
            for (String line : setup) {
                if (line.startsWith("setup: ")
                        || (line.startsWith("split: ") && database.isQuorate())) {
                    require(line.substring("setup: ".length()));
                }
            }
        }

        String step(String step) {
            char name = step.charAt(0);
            Connection connection = connections.computeIfAbsent(name, this::connect);
            String rest = step.substring(1);
            if (rest.equals(" ends")) {
                return connection.answer();
            }
            if (rest.equals(" disconnects")) {
                connections.remove(name).close();
                return "";
            }
            if (rest.startsWith("& ") || rest.startsWith(": ")) {
                String sql = rest.substring(2);
                for (Map.Entry<Character, String> each : processIds.entrySet()) {
                    sql = sql.replace("{" + each.getKey() + "}", each.getValue());
                }
                connection.send(sql);
            } else if (!rest.equals(" meanwhile")) {
                throw new IllegalArgumentException("no step: " + step);
            }
            return rest.startsWith("& ") ? "" : answerOrBlockers(name, connection);
        }

        private Connection connect(char name) {
            Connection connection = database.connect(name - 'a');
            processIds.put(
                    name, connection.ask("SET search_path = script; SELECT pg_backend_pid()"));
            return connection;
        }

        private String answerOrBlockers(char name, Connection connection) {
            for (int look = 0; look < LOOKS_MAX; look++) {
                if (connection.isDone()) {
                    return connection.answer();
                }
                String query = "SELECT unnest(pg_blocking_pids(" + processIds.get(name) + "))";
                List<String> blocking = List.of(require(query).split(", ", -1));
                String names =
                        processIds.entrySet().stream()
                                .filter(each -> blocking.contains(each.getValue()))
                                .map(each -> each.getKey().toString())
                                .collect(Collectors.joining(", "));
                if (!names.isEmpty()) {
                    return "waits for " + names;
                }
            }
            throw new AssertionError(name + " neither ends nor is blocked");
        }

        void end() {
            connections.values().forEach(Connection::close);
            require("DROP SCHEMA script CASCADE");
            observer.close();
        }

        private String require(String statements) {
            String answer = observer.ask(statements);
            if (answer.startsWith("ERROR")) {
                throw new AssertionError(statements + ": " + answer);
            }
            return answer;
        }
    }
}
