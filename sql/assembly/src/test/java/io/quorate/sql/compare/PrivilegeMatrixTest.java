package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Runs every statement as every role, here and on PostgreSQL, and compares whether and how it is refused. Each runs in
/// a transaction that is rolled back.
@DefaultTier
public final class PrivilegeMatrixTest {
    private static final List<String> ROLES =
            List.of(
                    "stranger",
                    "visitor",
                    "reader",
                    "writer",
                    "narrow",
                    "granter",
                    "owner",
                    "heir",
                    "aloof",
                    "landlord",
                    "manager",
                    "auditor",
                    "admin");

    @Test
    void refusalsArePostgresqls() throws IOException, InterruptedException {
        try (Session session =
                new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            compare(sql -> Statements.answer(session, sql));
        }
    }

    /// Runs the matrix in a superuser's session on an empty cluster.
    public static void compare(Function<String, List<String>> quorate)
            throws IOException, InterruptedException {
        List<String> lines =
                script().lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
        int divider = lines.indexOf("----");
        List<String> differences = new ArrayList<>();
        Set<String> outcomes = new HashSet<>();
        try (PostgresServer server = PostgresServer.start();
                PostgresConnection postgres = server.connect()) {
            for (String setup : lines.subList(0, divider)) {
                assertThat(outcome(quorate.apply(setup)))
                        .as(setup)
                        .isEqualTo(outcome(postgres.transcribe(setup)))
                        .isEqualTo("done");
            }
            for (String statement : lines.subList(divider + 1, lines.size())) {
                for (String role : ROLES) {
                    String expected = attempt(postgres::transcribe, role, statement);
                    String actual = attempt(quorate, role, statement);
                    outcomes.add(expected);
                    if (!actual.equals(expected)) {
                        differences.add(
                                "%s: %s: %s, not %s".formatted(role, statement, actual, expected));
                    }
                }
            }
        }
        assertThat(outcomes).contains("done", "ERROR 42501", "WARNING 01007");
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static String attempt(
            Function<String, List<String>> server, String role, String statement) {
        assertThat(outcome(server.apply("BEGIN; SET LOCAL SESSION AUTHORIZATION " + role)))
                .isEqualTo("done");
        String outcome = outcome(server.apply(statement));
        assertThat(server.apply("ROLLBACK")).containsExactly("ROLLBACK");
        return outcome;
    }

    /// The SQLSTATE of the error, or else of the first warning.
    private static String outcome(List<String> answer) {
        return Stream.of("ERROR ", "WARNING ")
                .flatMap(severity -> answer.stream().filter(line -> line.startsWith(severity)))
                .map(line -> line.substring(0, line.indexOf(':')))
                .findFirst()
                .orElse("done");
    }

    private static String script() throws IOException {
        try (InputStream in =
                PrivilegeMatrixTest.class.getResourceAsStream("/privilege-matrix.sql")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
