package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Runs every statement as every role, here and on PostgreSQL, and compares the answers and the rows that are left. One
/// session runs them all, so each role meets the cached plans of the others.
@Scaled
@DefaultTier
public final class RowSecurityMatrixTest {
    private static final List<String> ROLES =
            Tier.isLong()
                    ? List.of("exempt", "ann", "owner", "bob", "clerk", "aloof", "heir")
                    : List.of("ann", "clerk");

    private static final String CONTENTS =
            Stream.of("doc", "task", "shut", "event", "base", "stamped")
                    .map("(SELECT string_agg(t::text, ' ' ORDER BY id) FROM %s t)"::formatted)
                    .collect(Collectors.joining(", ", "SET LOCAL ROLE exempt; SELECT ", ""));

    @Test
    void rolesSeeAndChangeWhatTheyDoInPostgresql() throws IOException, InterruptedException {
        try (Session session =
                new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            compare(sql -> Statements.answer(session, sql));
        }
    }

    /// Runs the matrix in a superuser's session on an empty cluster.
    public static void compare(Function<String, List<String>> quorate)
            throws IOException, InterruptedException {
        List<String> lines = script().lines().filter(line -> !line.startsWith("#")).toList();
        int divider = lines.indexOf("----");
        List<String> differences = new ArrayList<>();
        try (PostgresServer server = PostgresServer.start();
                PostgresConnection postgres = server.connect()) {
            for (String setup : lines.subList(0, divider)) {
                assertThat(quorate.apply(setup))
                        .as(setup)
                        .isEqualTo(postgres.transcribe(setup))
                        .noneMatch(line -> line.startsWith("ERROR"));
            }
            for (String statement : lines.subList(divider + 1, lines.size())) {
                for (String role : ROLES) {
                    List<String> expected = attempt(postgres::transcribe, role, statement);
                    // Where it withholds a foreign key's values, Quorate gives no DETAIL at all.
                    expected.removeIf(line -> line.startsWith("DETAIL: Key is not present"));
                    List<String> actual = attempt(quorate, role, statement);
                    if (!actual.equals(expected)) {
                        differences.add(
                                "%s: %s: %s, not %s".formatted(role, statement, actual, expected));
                    }
                }
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private static List<String> attempt(
            Function<String, List<String>> server, String role, String statement) {
        assertThat(server.apply("BEGIN; SET LOCAL ROLE " + role)).containsExactly("BEGIN", "SET");
        List<String> answer = new ArrayList<>(server.apply(statement));
        if (!statement.startsWith("SELECT")
                && answer.stream().noneMatch(line -> line.startsWith("ERROR"))) {
            answer.addAll(server.apply(CONTENTS));
        }
        assertThat(server.apply("ROLLBACK")).containsExactly("ROLLBACK");
        return answer;
    }

    private static String script() throws IOException {
        try (InputStream in =
                RowSecurityMatrixTest.class.getResourceAsStream("/row-security-matrix.sql")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
