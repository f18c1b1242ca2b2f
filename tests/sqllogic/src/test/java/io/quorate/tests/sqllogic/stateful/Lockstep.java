package io.quorate.tests.sqllogic.stateful;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.tests.sqllogic.cluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Runs each statement in PostgreSQL and in Quorate, from empty schemas on, until they differ.
final class Lockstep implements AutoCloseable {
    private static final String SETUP =
            """
            DROP SCHEMA IF EXISTS one, two, audit CASCADE; DROP DOMAIN IF EXISTS small, present;
            DROP TYPE IF EXISTS mood; CREATE SCHEMA one; CREATE SCHEMA two;
            CREATE DOMAIN small AS int CHECK (VALUE < 8); CREATE DOMAIN present AS int NOT NULL;
            CREATE TYPE mood AS ENUM ('sad', 'ok', 'glad'); SET search_path = one, public;
            """
                    + RoutineStatements.SETUP;

    private static final String CALL = "(DO|CALL|SELECT one\\.f).*";

    private static final String CALLS =
            """
            SELECT CASE prokind WHEN 'p' THEN 'CALL one.' ELSE 'SELECT one.' END || proname
              || CASE pronargs WHEN 0 THEN '()' ELSE '(2)' END
            FROM pg_proc WHERE pronamespace = 'one'::regnamespace AND prorettype <> 'trigger'::regtype ORDER BY 1
            """;

    /// Errors that depend on the rows. If several rows are bad, storage order decides which is reported.
    private static final Set<String> DATA_ERRORS = Set.of("21", "22", "23", "44");

    /// The same errors, as PL/pgSQL names them.
    static final String DATA_CONDITIONS =
            "cardinality_violation OR data_exception OR integrity_constraint_violation OR with_check_option_violation";

    /// @param kind stays the same while the history is shrunk
    record Difference(String kind, String details) {}

    private final Database database;
    private final PostgresConnection postgres;
    private final PostgresConnection quorate;
    private final List<String> history = new ArrayList<>();
    private Optional<Difference> difference = Optional.empty();

    Lockstep(PostgresServer server, Database database) throws IOException {
        this.database = database;
        postgres = server.connect();
        quorate = database.connect();
        assertThat(List.of(postgres.ask(SETUP), quorate.ask(SETUP)))
                .hasOnlyElementsOfType(Answer.Rows.class);
    }

    /// Returns whether PostgreSQL accepted the statement. Does nothing after a difference.
    boolean run(String sql) {
        if (hasDiverged()) {
            return false;
        }
        history.add(sql);
        List<String> expected = postgres.transcribe(sql);
        String expectedState = sqlState(expected);
        if (isNotComparable(sql, expectedState) || isReferenceBug(expected)) {
            // Leaves Quorate's transaction in the same state.
            quorate.ask(sql.equals("COMMIT") ? "ROLLBACK" : "SELECT 1 / 0");
            return false;
        }
        List<String> actual = quorate.transcribe(sql);
        String actualState = sqlState(actual);
        if (actualState.equals("55006")) {
            // Every write under a deferred UNIQUE is pending here; in PostgreSQL only a duplicate
            // is.
            postgres.ask("SELECT 1 / 0");
            return false;
        }
        boolean same =
                expectedState.equals("ok")
                        ? results(expected).equals(results(actual))
                        : isSameError(sql, expectedState, actualState);
        if (!same) {
            difference =
                    Optional.of(
                            new Difference(
                                    actualState + " for " + expectedState + " in " + sql,
                                    "PostgreSQL: " + expected + "\nQuorate:    " + actual));
        }
        return expectedState.equals("ok");
    }

    /// PostgreSQL checks unique keys row by row, so that an UPDATE or MERGE may fail by the order of its rows;
    /// Quorate checks at the end of the statement. PostgreSQL also refuses more DDL for pending trigger events, and
    /// upserts that move a row to another partition.
    private static boolean isNotComparable(String sql, String state) {
        boolean isCall = sql.matches(CALL);
        return state.equals("55006")
                || state.equals("XX000")
                || (state.equals("0A000") && (isCall || sql.contains("DO UPDATE")))
                || (state.equals("23505")
                        && (isCall || sql.startsWith("UPDATE") || sql.startsWith("MERGE")));
    }

    /// PostgreSQL 15 confuses a generated column's domain with its base type in some partitioned tables.
    private static boolean isReferenceBug(List<String> lines) {
        return lines.stream()
                .anyMatch(line -> line.matches("ERROR 42804: attribute .* has wrong type"));
    }

    private static boolean isSameError(String sql, String expected, String actual) {
        if (sql.matches("(ALTER|CREATE UNIQUE INDEX) .*")
                && !actual.equals("ok")
                && !expected.equals(actual)) {
            // A change can be invalid for several reasons, which are checked in another order.
            return actual.matches("(0A|22|23|2B|42).*");
        }
        if (sql.matches(CALL) && expected.startsWith("42") && actual.matches("(2|44).*")) {
            // PostgreSQL 15 analyzes a whole SQL body first; Quorate each statement before it runs.
            return true;
        }
        if (expected.equals("428C9") && actual.startsWith("22")) {
            // Quorate coerces each constant as it binds it, so before it sees a later generated
            // column.
            return true;
        }
        return expected.equals(actual)
                || DATA_ERRORS.containsAll(
                        List.of(expected.substring(0, 2), actual.substring(0, 2)));
    }

    private static String sqlState(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("ERROR "))
                .map(line -> line.substring(6, 11))
                .findFirst()
                .orElse("ok");
    }

    /// Column names, rows and command tags.
    private static List<String> results(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.matches("(?s)(NOTICE|WARNING|DETAIL|HINT)\\b.*"))
                .sorted()
                .toList();
    }

    List<Table> tables() {
        return Table.readAll(postgres);
    }

    /// A statement that calls it, for each routine that is not a trigger function.
    List<String> calls() {
        return ((Answer.Rows) postgres.ask(CALLS)).rows();
    }

    boolean hasDiverged() {
        return difference.isPresent();
    }

    List<String> history() {
        return history;
    }

    /// The first difference, or else what ADMIN CHECK TABLE finds.
    Optional<Difference> finish() throws IOException {
        if (hasDiverged()) {
            return difference;
        }
        List<String> errors = database.inconsistencies();
        return errors.isEmpty()
                ? Optional.empty()
                : Optional.of(new Difference("ADMIN CHECK TABLE", String.join("\n", errors)));
    }

    @Override
    public void close() {
        for (PostgresConnection connection : List.of(postgres, quorate)) {
            connection.ask("ROLLBACK");
            connection.close();
        }
    }
}
