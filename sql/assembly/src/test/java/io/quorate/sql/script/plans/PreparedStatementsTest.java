package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Statements that a driver prepares, and what other sessions do to them. `sessions/plans/prepared.txt` has those of
/// PREPARE.
final class PreparedStatementsTest {
    private static final String COUNT = "select count(*) from job where state = $1";

    private final QuorateSql engine = new LoneNode().engine();

    @BeforeEach
    void fill() {
        try (Session session = open()) {
            answer(session, "create table job (id int primary key, state text)");
            answer(
                    session,
                    "insert into job select i, case when i % 100 = 0 then 'open' else 'done' end from generate_series(1, 3000) i");
        }
    }

    @Test
    void bothWaysToPrepareHaveOneSetOfNames() {
        try (Session session = open()) {
            session.prepare("S_1", COUNT, new int[0]);
            assertThat(answer(session, "execute \"S_1\"('open')")).containsExactly("count", "30");
            assertThat(
                            answer(
                                    session,
                                    "select name, statement, from_sql from pg_prepared_statements"))
                    .containsExactly("name|statement|from_sql", "S_1|" + COUNT + "|f");
            assertThatThrownBy(() -> session.prepare("S_1", COUNT, new int[0]))
                    .isInstanceOf(QuorateException.class)
                    .hasMessageContaining("already exists");
            answer(session, "discard all");
            assertThat(session.prepared("S_1")).isNull();
            answer(session, "prepare two as select 2");
            assertThat(session.prepared("two")).isNotNull();
        }
    }

    @Test
    void aRunHasThePlanForItsValues() {
        try (Session session = open()) {
            answer(session, "create index job_state on job (state); analyze job");
            Prepared prepared =
                    session.prepare("counting", COUNT, new int[] {SqlType.VARCHAR.oid()});
            for (int run = 0; run < 10; run++) {
                assertThat(count(session, prepared, "open")).isEqualTo(30);
                assertThat(count(session, prepared, "done")).isEqualTo(2970);
            }
            assertThat(plan(session, "execute counting('open')")).contains("Index Only Scan using");
            assertThat(plan(session, "execute counting('done')")).contains("Seq Scan");
        }
    }

    @Test
    void whatOtherSessionsChangeAtATableChangesThePlans() {
        try (Session session = open();
                Session other = open()) {
            answer(session, "set plan_cache_mode = force_generic_plan");
            session.prepare("p", "select id from job where state = $1", new int[0]);
            String literal = "select id from job where state = 'open'";
            assertPlans(session, literal, "Seq Scan");
            answer(other, "create index job_state on job (state)");
            assertPlans(session, literal, "Index Only Scan using job_state");
            answer(other, "drop index job_state");
            assertPlans(session, literal, "Seq Scan");
            answer(other, "create index job_state on job (state)");
            assertPlans(session, literal, "Index Only Scan using job_state");
            answer(other, "update job set state = 'open'");
            // One value in all rows: no index is worth its while.
            answer(other, "analyze job");
            assertPlans(session, literal, "Seq Scan");
        }
    }

    /// By a prepared statement, and by a text whose plan is known if it still is.
    private static void assertPlans(Session session, String literal, String expected) {
        assertThat(plan(session, "execute p('open')")).contains(expected);
        for (int run = 0; run < 3; run++) {
            answer(session, literal);
        }
        assertThat(plan(session, literal)).contains(expected);
        assertThat(String.join("\n", answer(session, "explain analyze " + literal)))
                .contains(expected)
                .contains("known by its text");
    }

    private static String plan(Session session, String statement) {
        return String.join("\n", answer(session, "explain " + statement));
    }

    private static long count(Session session, Prepared prepared, String state) {
        List<Object> counts = new ArrayList<>();
        try (Portal portal =
                session.bind(prepared, List.of(ByteSlice.utf8(state)), new boolean[1])) {
            portal.execute(0, row -> counts.add(String.valueOf(row[0])));
        }
        session.sync();
        return Long.parseLong(counts.getFirst().toString());
    }

    private Session open() {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static List<String> answer(Session session, String sql) {
        return Statements.answer(session, sql);
    }
}
