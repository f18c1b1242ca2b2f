package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// No expression of a statement is evaluated for a row that row-level security hides, whatever the plan.
final class HiddenRowsTest {
    /// Each hides the rows 2 and 3: one as false, the other as NULL.
    private static final List<String> POLICIES =
            List.of(
                    "tenant + 0 + 0 + 0 = 1",
                    "tenant IN (SELECT id FROM mine WHERE id = 1)",
                    "is_mine(tenant)");

    /// `spy` and the division fail for a hidden row, and `alarm` whenever it is called.
    private static final List<String> STATEMENTS =
            List.of(
                    "SELECT id FROM t WHERE spy(secret)",
                    "SELECT id FROM t WHERE id = 3 AND spy(secret)",
                    "SELECT count(*) FROM t WHERE 1 / secret = 1",
                    "SELECT id FROM t WHERE secret = 0 AND alarm()",
                    "SELECT max(id) FROM t WHERE spy(secret)",
                    "SELECT * FROM (SELECT secret AS s FROM t ORDER BY id) x WHERE spy(s)",
                    "SELECT 1 FROM mine JOIN t ON t.id = mine.id AND spy(secret + mine.id - t.id)",
                    "SELECT 1 FROM mine LEFT JOIN t ON t.id = mine.id AND 1 / secret = 1",
                    "SELECT 1 FROM mine JOIN t ON mine.id = 1 / secret",
                    "SELECT 1 FROM mine WHERE EXISTS (SELECT FROM t WHERE id = mine.id AND spy(secret))",
                    "SELECT 1 FROM t WHERE EXISTS (SELECT FROM mine WHERE id = t.id AND spy(secret))",
                    "SELECT (SELECT count(*) FROM t WHERE id = mine.id AND spy(secret)) FROM mine",
                    "SELECT id FROM t WHERE spy(secret) FOR UPDATE",
                    "UPDATE t SET secret = 1 / secret WHERE id < 5 AND spy(secret)",
                    "DELETE FROM t USING mine WHERE t.id = mine.id AND NOT spy(secret)",
                    "MERGE INTO t USING mine ON t.id = mine.id AND spy(secret)"
                            + " WHEN MATCHED THEN UPDATE SET secret = 1");

    private final LoneNode node = new LoneNode();
    private final Session session =
            node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void define() {
        run(
                """
                CREATE ROLE ann;
                ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO ann;
                CREATE TABLE mine (id int PRIMARY KEY);
                INSERT INTO mine VALUES (1), (2), (3);
                CREATE FUNCTION is_mine(int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN $1 = 1; END';
                CREATE FUNCTION spy(int) RETURNS bool STABLE COST 0.001 LANGUAGE plpgsql
                    AS 'BEGIN ASSERT $1 <> 0; RETURN true; END';
                CREATE FUNCTION alarm() RETURNS bool STABLE LANGUAGE plpgsql AS 'BEGIN RAISE ''alarm''; END'
                """);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void conditionsDoNotSeeHiddenRows() {
        run("CREATE TABLE t (id int PRIMARY KEY, tenant int, secret int)");
        fill();
        assertNoLeak();
        run("ALTER POLICY p ON t USING (current_user <> 'ann'); SET ROLE ann");
        STATEMENTS.forEach(this::run);
    }

    @Test
    void conditionsDoNotSeeHiddenRowsOfPartitions() {
        run(
                """
                CREATE TABLE t (id int PRIMARY KEY, tenant int, secret int) PARTITION BY RANGE (id);
                CREATE TABLE low (secret int, tenant int, id int PRIMARY KEY);
                ALTER TABLE t ATTACH PARTITION low FOR VALUES FROM (0) TO (3);
                CREATE TABLE high PARTITION OF t FOR VALUES FROM (3) TO (MAXVALUE)
                """);
        fill();
        assertNoLeak();
        run("ALTER POLICY p ON t USING (id < 3); SET ROLE ann");
        assertThat(run("EXPLAIN SELECT * FROM t")).contains("low").doesNotContain("high");
    }

    @Test
    void anUpsertFailsBeforeItsConditionSeesTheRow() {
        run("CREATE TABLE t (id int PRIMARY KEY, tenant int, secret int)");
        fill();
        assertThat(
                        Statements.answer(
                                session,
                                "SET ROLE ann; INSERT INTO t VALUES (3, 1, 1) ON CONFLICT (id)"
                                        + " DO UPDATE SET secret = 1 WHERE spy(t.secret)"))
                .contains(
                        "ERROR 42501: new row violates row-level security policy (USING expression)"
                                + " for table \"t\"");
    }

    @Test
    void comparisonsAndPoliciesUseIndexes() {
        run("CREATE TABLE t (id int PRIMARY KEY, tenant int, secret int)");
        fill();
        run("CREATE INDEX by_next ON t ((secret + 1))");
        run("ANALYZE; SET ROLE ann");
        assertThat(run("EXPLAIN SELECT * FROM t WHERE id = 1 AND spy(secret)")).contains("t_pkey");
        assertThat(run("EXPLAIN SELECT * FROM t WHERE secret + 1 = 1")).contains("by_next");
        assertThat(run("EXPLAIN SELECT * FROM mine JOIN t USING (id) WHERE spy(secret)"))
                .contains("t_pkey");
        run("RESET ROLE; CREATE INDEX by_tenant ON t (tenant)");
        run("ALTER POLICY p ON t USING (tenant = current_setting('app.tenant')::int)");
        assertThat(run("SET ROLE ann; EXPLAIN SELECT * FROM t WHERE spy(secret)"))
                .contains("by_tenant");
    }

    @Test
    void regionBoundsAreRowsToo() {
        run("CREATE TABLE t (id int PRIMARY KEY, tenant int, secret int)");
        fill();
        assertThat(Statements.answer(session, "SET ROLE ann; SHOW REGIONS FROM TABLE t"))
                .contains("ERROR 42501: permission denied for table t");
    }

    @Test
    void temporaryObjectsAreRefused() {
        run("CREATE TEMPORARY TABLE scratch (id int)");
        for (String statement :
                List.of(
                        "ALTER TABLE scratch ENABLE ROW LEVEL SECURITY",
                        "CREATE POLICY p ON scratch USING (true)",
                        "CREATE POLICY p ON mine USING (id IN (TABLE scratch))")) {
            assertThat(Statements.answer(session, statement).getFirst()).startsWith("ERROR 0A000");
        }
    }

    @Test
    void aCopyOfTheDatabaseHasItsOwnPolicies() {
        run("CREATE TABLE t (id int PRIMARY KEY, tenant int, secret int)");
        fill();
        run("ALTER POLICY p ON t TO ann USING (is_mine(tenant) AND id IN (TABLE mine))");
        run("CREATE DATABASE copy TEMPLATE " + QuorateSql.DATABASE);
        run("DROP TABLE mine CASCADE; DROP FUNCTION is_mine");
        try (Session copy = node.engine().open(QuorateSql.SUPERUSER, "copy", Map.of())) {
            assertThat(Statements.answer(copy, "SET ROLE ann; SELECT id FROM t"))
                    .containsExactly("SET", "id", "1");
        }
    }

    /// With enough rows that joins look them up.
    private void fill() {
        run(
                """
                INSERT INTO t VALUES (1, 1, 1), (2, 2, 0), (3, NULL, 0);
                INSERT INTO t SELECT g, g, 1 FROM generate_series(10, 500) g;
                ANALYZE;
                ALTER TABLE t ENABLE ROW LEVEL SECURITY;
                CREATE POLICY p ON t USING (tenant = 1)
                """);
    }

    private void assertNoLeak() {
        for (String policy : POLICIES) {
            run("ALTER POLICY p ON t USING (" + policy + "); SET ROLE ann");
            STATEMENTS.forEach(this::run);
            assertThat(run("SELECT id FROM t; RESET ROLE")).isEqualTo("id\n1\nRESET");
        }
    }

    private String run(String sql) {
        String answer = String.join("\n", Statements.answer(session, sql));
        assertThat(answer).as(sql).doesNotContain("ERROR");
        return answer;
    }
}
