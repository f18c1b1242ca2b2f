package io.quorate.sql.script.limits;

import static io.quorate.sql.script.Statements.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.MemoryDisk;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The values that open calls of routines hold count against the memory limit of a heap of 32 MiB.
class OpenCallsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT CASE WHEN n = 0 THEN 0 ELSE deep(n - 1, t || 'x') + 1 END",
                "SELECT deep(n - 1, '') + length(v) FROM (SELECT repeat('x', 200000 + n) v OFFSET 0) s WHERE n > 0",
                "SELECT length(greatest(repeat('x', 200000 + n), deep(n - 1, '')::text)) WHERE n > 0",
                "SELECT deep(n - 1, '') + length(v) FROM big WHERE n > 0 AND id = 1"
            })
    void suspendedStatementsAreCounted(String body) {
        assertLimited("sql", body);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXECUTE 'SELECT deep($1, '''')' USING n - 1, repeat('x', 200000 + n);",
                "FOREACH t IN ARRAY ARRAY['', repeat('x', 200000 + n)] LOOP RETURN deep(n - 1, ''); END LOOP;",
                "RAISE DEBUG '% %', repeat('x', 200000 + n), deep(n - 1, '');",
                "BEGIN RAISE 'x' USING DETAIL = repeat('x', 200000 + n); EXCEPTION WHEN raise_exception THEN RETURN deep(n - 1, ''); END;",
                "EXECUTE format('SELECT deep(%s, '''') -- %s', n - 1, repeat('x', 200000));"
            })
    void operandsOfCommandsAreCounted(String command) {
        assertLimited("plpgsql", block(command));
    }

    @Test
    void manySmallVariablesAreCounted() {
        String variables =
                IntStream.range(0, 30)
                        .mapToObj(i -> "v" + i + " text := repeat('x', 7000 + n);")
                        .collect(Collectors.joining());
        assertLimited("plpgsql", "DECLARE " + variables + block("RETURN deep(n - 1, '');"));
    }

    @Test
    void aBodyThatIsTooLongToCacheIsCounted() {
        assertLimited(
                "plpgsql", block("PERFORM deep(n - 1, /* " + "x".repeat(200_000) + " */ '');"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "greatest(%s, %s)",
                "nullif(%s, %s)",
                "CASE %s WHEN %s THEN '' END",
                "(%s IS DISTINCT FROM %s)::text",
                "(ARRAY[%s])[length(%s)]"
            })
    void operandsOfNestedExpressionsAreCounted(String form) {
        String nested = "t";
        for (int i = 0; i < 20; i++) {
            nested = form.formatted("repeat('x', 1000000 + g)", nested);
        }
        try (Session session =
                sessionWith("sql", "SELECT length(" + nested + ") FROM generate_series(1, n) g")) {
            assertThat(answer(session, "SELECT deep(1, '')").getFirst()).contains("client memory");
        }
    }

    @Test
    void anArgumentThatIsPassedOnIsCountedOnce() {
        try (Session session =
                sessionWith("sql", "SELECT CASE WHEN n = 0 THEN 0 ELSE deep(n - 1, t) + 1 END")) {
            assertThat(answer(session, "SELECT deep(100, repeat('x', 1000000))"))
                    .containsExactly("deep", "100");
        }
    }

    @Test
    void anArgumentIsCountedWithTwoBytesForEachCharacter() {
        try (Session session = sessionWith("sql", "SELECT deep(n - 1, reverse(t)) WHERE n > 0")) {
            assertThat(answer(session, "SELECT deep(100, repeat('ж', 100000))").getFirst())
                    .contains("client memory");
        }
    }

    @Test
    void finishedStatementsAreNotCounted() {
        try (Session session =
                sessionWith(
                        "plpgsql",
                        block(
                                "PERFORM v FROM big; ASSERT repeat('x', 200000 + n) <> ''; RETURN deep(n - 1, '') + 1;"))) {
            assertThat(answer(session, "SELECT deep(100, '')")).containsExactly("deep", "100");
        }
    }

    private static String block(String command) {
        return "BEGIN IF n = 0 THEN RETURN 0; END IF; " + command + " RETURN 0; END";
    }

    private static void assertLimited(String language, String body) {
        try (Session session = sessionWith(language, body)) {
            assertThat(answer(session, "SELECT deep(100, repeat('x', 200000))").getFirst())
                    .matches("ERROR (53200|54000): .*client memory.*");
            assertThat(
                            answer(
                                    session,
                                    "SELECT deep(2, repeat('x', 200000)) FROM generate_series(1, 20)"))
                    .as("calls that have returned hold nothing")
                    .hasSize(21);
        }
    }

    private static Session sessionWith(String language, String body) {
        Session session =
                new LoneNode(NodeMemory.ofHeap(1, new HeapBudget(32 << 20)), new MemoryDisk())
                        .engine()
                        .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
        assertThat(
                        answer(
                                session,
                                """
                                CREATE TABLE big (id int PRIMARY KEY, v text);
                                INSERT INTO big VALUES (1, repeat('x', 200000));
                                CREATE FUNCTION deep(n int, t text) RETURNS int LANGUAGE %s AS $$%s$$
                                """
                                        .formatted(language, body)))
                .endsWith("CREATE FUNCTION");
        return session;
    }
}
