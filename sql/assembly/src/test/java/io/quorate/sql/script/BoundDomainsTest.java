package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The check of a parameter's domain at Bind, and the transaction of its statement.
final class BoundDomainsTest {
    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void theCheckBeginsNoTransaction() {
        Statements.answer(session, "CREATE DOMAIN d AS int CHECK (VALUE > 0)");
        assertThat(answer("SELECT $1", "2")).isEqualTo("[2]");
        assertThat(answer("SELECT $1", "0")).isEqualTo("23514");
        Prepared prepared = prepare("SELECT $1");
        session.attend(() -> bind(prepared, "1")).close();
        // Like AS OF SYSTEM TIME, this fails once there is a snapshot.
        assertThat(Statements.answer(session, "BEGIN ISOLATION LEVEL SERIALIZABLE"))
                .containsExactly("BEGIN");
    }

    @Test
    void whatTheCheckWritesEndsWithTheStatement() {
        Statements.answer(
                session,
                """
                CREATE TABLE seen (n int);
                CREATE FUNCTION note(n int) RETURNS bool LANGUAGE sql AS 'INSERT INTO seen VALUES (n) RETURNING true';
                CREATE DOMAIN d AS int CHECK (note(VALUE))
                """);
        assertThat(answer("SELECT 1 / $1", "1")).isEqualTo("[1]");
        assertThat(answer("SELECT 1 / $1", "0")).isEqualTo("22012");
        assertThat(Statements.answer(session, "TABLE seen")).containsExactly("n", "1");
    }

    /// The parameter has the domain `d`.
    private Prepared prepare(String sql) {
        String oid = Statements.answer(session, "SELECT 'd'::regtype::oid").getLast();
        return session.attend(() -> session.prepare(sql, new int[] {Integer.parseInt(oid)}));
    }

    private Portal bind(Prepared prepared, String value) {
        return session.bind(prepared, List.of(ByteSlice.utf8(value)), new boolean[1]);
    }

    /// The first column, or the SQLSTATE.
    private String answer(String sql, String value) {
        Prepared prepared = prepare(sql);
        return session.attend(() -> {
            List<String> rows = new ArrayList<>();
            try {
                try (Portal portal = bind(prepared, value)) {
                    session.expectSync();
                    portal.execute(0, values -> rows.add(String.valueOf(values[0])));
                }
                session.sync();
                return rows.toString();
            } catch (QuorateException error) {
                session.fail();
                return error.sqlState();
            }
        });
    }
}
