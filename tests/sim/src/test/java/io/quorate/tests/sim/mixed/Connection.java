package io.quorate.tests.sim.mixed;

import io.quorate.common.env.Env;
import io.quorate.sim.SimRandom;
import io.quorate.tests.sim.SqlConversation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A client's session, used on a thread of its gateway. Statements throw the errors that they get.
final class Connection {
    final Env env;
    final SimRandom random;
    private final SqlConversation sql;
    private final List<String> transcript = new ArrayList<>();

    Connection(Env env, SqlConversation sql, SimRandom random) {
        this.env = env;
        this.sql = sql;
        this.random = random;
    }

    /// Runs statements that are separated by semicolons. Returns the rows of the last, as COPY would take them.
    List<String> run(String statements) {
        List<String> rows = List.of();
        for (String statement : statements.split("; ", -1)) {
            transcript.add(statement);
            rows = sql.execute(statement).stream().map(Connection::text).toList();
        }
        return rows;
    }

    /// Sends statements up to one Sync, and returns the rows of each.
    List<List<String>> pipeline(List<String> statements) {
        transcript.add("pipeline " + statements);
        return sql.pipeline(statements).stream()
                .map(rows -> rows.stream().map(Connection::text).toList())
                .toList();
    }

    long number(String query) {
        return Long.parseLong(run(query).getFirst());
    }

    void copy(String table, List<String> rows) {
        transcript.add("COPY %s (%d rows)".formatted(table, rows.size()));
        sql.copyIn(
                "COPY " + table + " FROM STDIN",
                rows.stream().map(row -> row + "\n").collect(Collectors.joining()));
    }

    void pause(long millisMax) {
        long millis = random.between(1, millisMax);
        transcript.add("(" + millis + " ms)");
        env.tasks().sleepNanos(millis * 1_000_000);
    }

    String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String text(Object[] row) {
        return Stream.of(row).map(String::valueOf).collect(Collectors.joining("\t"));
    }

    /// What it has sent, for the message of a failed check.
    @Override
    public String toString() {
        return String.join("; ", transcript);
    }
}
