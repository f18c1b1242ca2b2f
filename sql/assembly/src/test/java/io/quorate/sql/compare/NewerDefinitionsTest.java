package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.SessionScript;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Stores each query of a script as a view or routine. It must keep its answer, also when its definition, as shown, is
/// run again.
@DefaultTier
class NewerDefinitionsTest {
    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void sqlJsonKeepsItsMeaningInViews() throws IOException {
        try (Session other =
                new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            checkViews(sql -> Statements.answer(other, sql));
        }
    }

    @Test
    @LongTier
    void viewsMoveToPostgres18AndBack() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                PostgresConnection postgres = server.connect()) {
            checkViews(postgres::transcribe);
        }
    }

    private void checkViews(Function<String, List<String>> other) throws IOException {
        int checked = 0;
        for (String block : blocksBefore("# Definitions", "sql-json")) {
            String statement = block.split("\n----", 2)[0];
            if (!statement.startsWith("SELECT")) {
                assertThat(other.apply(statement)).isEqualTo(answer(statement));
                continue;
            }
            List<String> recorded = block.lines().skip(2).toList();
            List<String> names =
                    IntStream.range(0, recorded.getFirst().split("\\|").length)
                            .mapToObj(i -> "c" + i)
                            .toList();
            List<String> expected = new ArrayList<>(recorded);
            expected.set(0, String.join("|", names));
            String create = "CREATE VIEW v (" + String.join(", ", names) + ") AS ";
            String shown = checkView(create + statement, expected, this::answer);
            checkView(create + checkView(create + shown, expected, other), expected, this::answer);
            checked++;
        }
        assertThat(checked).isGreaterThan(20);
    }

    /// Returns the view's definition.
    private static String checkView(
            String create, List<String> expected, Function<String, List<String>> server) {
        assertThat(server.apply(create)).as(create).containsExactly("CREATE VIEW");
        assertThat(server.apply("TABLE v")).as(create).isEqualTo(expected);
        String shown = server.apply("SELECT pg_get_viewdef('v')").getLast();
        assertThat(server.apply("DROP VIEW v")).containsExactly("DROP VIEW");
        return shown;
    }

    @Test
    void changesKeepTheirMeaningInRoutines() throws IOException {
        int checked = 0;
        for (String block : blocksBefore("# Reading the old row", "old-and-new")) {
            String statement = block.split("\n----", 2)[0];
            if (!statement.contains(";")
                    && statement.contains("RETURNING")
                    && !statement.contains("ctid")) {
                List<String> stored =
                        answer(
                                "BEGIN; CREATE PROCEDURE f() BEGIN ATOMIC "
                                        + statement
                                        + "; END; SELECT pg_get_function_sqlbody('f'::regproc)");
                String shown = stored.getLast().replaceAll("^BEGIN ATOMIC|END$", "");
                assertThat(answer(shown))
                        .as("%s", stored)
                        .isEqualTo(block.lines().skip(2).toList());
                answer("ROLLBACK");
                checked++;
            }
            answer(statement);
        }
        assertThat(checked).isGreaterThan(5);
    }

    /// The statements that succeed, with their answers.
    private static List<String> blocksBefore(String remark, String script) throws IOException {
        return Stream.of(Files.readString(SessionScript.fileOf(script)).split("\n\n"))
                .takeWhile(block -> !block.startsWith(remark))
                .filter(block -> !block.startsWith("#") && !block.contains("\nERROR"))
                .toList();
    }

    private List<String> answer(String sql) {
        return Statements.answer(session, sql);
    }
}
