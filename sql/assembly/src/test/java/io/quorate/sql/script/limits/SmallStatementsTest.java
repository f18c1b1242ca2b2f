package io.quorate.sql.script.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A message of many statements, each too small to look for a cancel in its own work.
class SmallStatementsTest {
    @ParameterizedTest
    @ValueSource(strings = {"SAVEPOINT s", "SET work_mem = '8MB'", "SELECT 1"})
    void aCancelEndsTheNextOne(String statement) {
        try (Session session =
                new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.answer(session, "BEGIN");
            for (int i = 0; i < 3; i++) {
                Statements.answer(session, statement);
            }
            assertThatThrownBy(() ->
                            session.attend(() -> {
                                session.cancel();
                                Statements.run(session, statement, _ -> {});
                                return statement;
                            }))
                    .hasMessage("canceling statement due to user request");
            session.fail();
            assertThat(Statements.answer(session, "ROLLBACK")).containsExactly("ROLLBACK");
        }
    }
}
