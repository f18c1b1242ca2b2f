package io.quorate.sql.script.plans;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Cached plans, prepared statements and the rows of pg_catalog outlive a schema change only if it cannot affect them.
final class PlansAcrossChangesTest {
    private static final String SCHEMA =
            """
            CREATE ROLE app; CREATE SCHEMA first; GRANT USAGE ON SCHEMA first TO app;
            CREATE TYPE mood AS ENUM ('sad', 'ok');
            CREATE TYPE pair AS (a int, b int);
            CREATE DOMAIN small AS int;
            CREATE TABLE t (id int PRIMARY KEY, n small, m mood, p pair);
            INSERT INTO t VALUES (1, 1, 'sad', (1, 2)), (2, 2, 'ok', (3, 4));
            CREATE TABLE child (id int PRIMARY KEY, t int);
            CREATE TABLE grandchild (child int);
            INSERT INTO child VALUES (1, 1); INSERT INTO grandchild VALUES (1);
            CREATE VIEW inside AS SELECT id FROM t; CREATE VIEW outside AS SELECT id FROM inside;
            CREATE TABLE parted (k int) PARTITION BY LIST (k);
            CREATE TABLE one PARTITION OF parted FOR VALUES IN (1);
            CREATE SEQUENCE s;
            GRANT ALL ON ALL TABLES IN SCHEMA public TO app; GRANT ALL ON s TO app\
            """;

    /// Each gives one text, so that its result type stays.
    private static final List<String> QUERIES =
            List.of(
                    "SELECT string_agg(t::text, ' ' ORDER BY id) FROM t",
                    "SELECT t::text FROM t WHERE id = 2",
                    "SELECT count(*)::text FROM outside",
                    "SELECT count(*)::text FROM t WHERE m > 'sad'",
                    "SELECT '{sad}'::mood[]::text",
                    "SELECT 7::small::text",
                    "SELECT '(1,2)'::pair::text",
                    "SELECT 't'::regclass::oid::text",
                    "SELECT 'app'::regrole::oid::text",
                    "SELECT start_value::text FROM pg_sequences, s",
                    "SELECT count(*)::text FROM one",
                    "SELECT length(uuid_nil()::text)::text FROM t WHERE id = 1",
                    "SELECT xmin::text FROM pg_class WHERE relname = 'pg_class'",
                    "INSERT INTO t (id, n) VALUES (9, 9) RETURNING t::text",
                    "INSERT INTO child VALUES (9, 9) RETURNING id::text",
                    "INSERT INTO parted VALUES (2) RETURNING tableoid::regclass::text",
                    "DELETE FROM t WHERE id = 1 RETURNING id::text");

    private static final List<String> CHANGES =
            List.of(
                    "CREATE EXTENSION \"uuid-ossp\"",
                    "ALTER TABLE t ADD extra int DEFAULT 5",
                    "ALTER TABLE t ALTER extra SET DEFAULT 6",
                    "CREATE OR REPLACE VIEW inside AS SELECT id FROM t WHERE id > 1",
                    "ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'",
                    "ALTER TYPE mood ADD VALUE 'sad'",
                    "ALTER TYPE pair ADD ATTRIBUTE c int",
                    "ALTER DOMAIN small ADD CONSTRAINT below CHECK (VALUE < 5)",
                    "ALTER DOMAIN small DROP CONSTRAINT below",
                    "ALTER TABLE child ADD FOREIGN KEY (t) REFERENCES t ON DELETE CASCADE",
                    "ALTER TABLE grandchild ADD FOREIGN KEY (child) REFERENCES child",
                    "DROP TABLE grandchild",
                    "CREATE TABLE two PARTITION OF parted FOR VALUES IN (2)",
                    "ALTER TABLE parted DETACH PARTITION one",
                    "REVOKE ALL ON t FROM app",
                    "GRANT SELECT (id) ON t TO app",
                    "ALTER TABLE t OWNER TO app",
                    "CREATE OR REPLACE VIEW inside WITH (security_invoker) AS SELECT id FROM t",
                    "CREATE SEQUENCE first.t",
                    "DROP SEQUENCE first.t",
                    "CREATE TABLE first.t (id int, n int, m text); GRANT ALL ON first.t TO app",
                    "CREATE DOMAIN first.small AS numeric(3, 1)",
                    "CREATE TABLE first.pair (a int, b numeric(3, 1))",
                    "REVOKE USAGE ON SCHEMA first FROM app",
                    "GRANT USAGE ON SCHEMA first TO app",
                    "ALTER SCHEMA first RENAME TO second",
                    "ALTER TABLE t RENAME TO u; ALTER TABLE second.t SET SCHEMA public",
                    "ALTER TABLE t RENAME TO v; ALTER TABLE u RENAME TO t; ALTER TABLE v RENAME TO u",
                    "TRUNCATE t CASCADE",
                    "ALTER SEQUENCE s RENAME TO r",
                    "ALTER ROLE app RENAME TO other; CREATE ROLE app",
                    "DROP EXTENSION \"uuid-ossp\"");

    private static final List<String> CATALOGS =
            List.of(
                    "pg_class WHERE oid > 16383",
                    "pg_attribute WHERE attrelid > 16383",
                    "pg_type WHERE oid > 16383",
                    "pg_index",
                    "pg_constraint",
                    "pg_attrdef");

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();
    private final Session admin = open(engine, QuorateSql.DATABASE);

    @Test
    void answersAreThoseOfANodeThatKeptNothing() {
        run(admin, SCHEMA);
        Session kept = open(engine, QuorateSql.DATABASE);
        String asApp = "SET search_path = first, public; SET ROLE app";
        run(admin, CHANGES.getFirst());
        run(kept, asApp);
        for (int i = 0; i < QUERIES.size(); i++) {
            run(kept, "PREPARE q" + i + " AS " + QUERIES.get(i));
        }
        for (String change : CHANGES) {
            if (!change.equals(CHANGES.getFirst())) {
                run(admin, change);
            }
            QuorateSql restarted = node.engine();
            Session fresh = open(restarted, QuorateSql.DATABASE);
            run(fresh, asApp);
            run(kept, asApp);
            for (int i = 0; i < QUERIES.size(); i++) {
                List<String> expected = undone(fresh, QUERIES.get(i));
                for (String sql : List.of(QUERIES.get(i), QUERIES.get(i), "EXECUTE q" + i)) {
                    assertThat(undone(kept, sql))
                            .as("%s after %s", sql, change)
                            .isEqualTo(expected);
                }
            }
            for (String catalog : CATALOGS) {
                assertThat(answer(kept, "SELECT * FROM " + catalog))
                        .as("%s after %s", catalog, change)
                        .isEqualTo(answer(fresh, "SELECT * FROM " + catalog));
            }
            fresh.close();
            restarted.close();
        }
    }

    @Test
    void aPreparedStatementFollowsTheSessionsOwnChanges() {
        run(admin, "CREATE TABLE t (a int); INSERT INTO t VALUES (1)");
        run(admin, "PREPARE q AS SELECT sum(a) FROM t");
        List<String> sums = new ArrayList<>();
        for (String change :
                List.of(
                        "CREATE TEMP TABLE t AS SELECT 2 AS a",
                        "DROP TABLE t",
                        "BEGIN; SAVEPOINT s; DROP TABLE t; CREATE TABLE t AS SELECT 3 AS a",
                        "ROLLBACK TO s; TRUNCATE t; INSERT INTO t VALUES (4)",
                        "ROLLBACK")) {
            run(admin, change);
            sums.add(answer(admin, "EXECUTE q").getLast());
        }
        assertThat(sums).containsExactly("2", "1", "3", "4", "1");
    }

    @Test
    void changesOfOtherObjectsKeepThePlans() {
        run(admin, SCHEMA);
        run(admin, "CREATE DATABASE elsewhere");
        Session elsewhere = open(engine, "elsewhere");
        String byText = "SELECT count(*) FROM outside, t WHERE m IS NOT NULL";
        String ofCatalog = "SELECT count(*) FROM pg_class";
        String byShape = "UPDATE t SET n = 1 WHERE id = ";
        for (int i = 0; i < 3; i++) {
            run(admin, byText);
            run(admin, ofCatalog);
            run(admin, byShape + i);
        }
        // Binding reads the literal by the session's time zone, so its value tells whether that was
        // repeated.
        run(admin, "SET timezone = 'UTC'");
        run(
                admin,
                "PREPARE q AS SELECT extract(epoch FROM timestamptz '1970-01-01')::int FROM t LIMIT 1");
        run(admin, "SET timezone = 'Asia/Tokyo'");

        for (int i = 0; i < 40; i++) {
            run(elsewhere, "CREATE TABLE t (a int); DROP TABLE t; CREATE TABLE u" + i + " ()");
        }
        run(admin, "CREATE TABLE u (id serial PRIMARY KEY); CREATE INDEX ON child (t)");
        run(admin, "CREATE SCHEMA tenant; CREATE TABLE tenant.t (a int); CREATE ROLE other");
        run(admin, "GRANT SELECT ON t TO other; COMMENT ON TABLE t IS 'kept'");

        assertThat(answer(admin, "EXPLAIN ANALYZE " + byText))
                .contains("Plan Source: known by its text");
        assertThat(answer(admin, "EXPLAIN ANALYZE " + ofCatalog))
                .contains("Plan Source: known by its text");
        assertThat(answer(admin, "EXPLAIN ANALYZE " + byShape + 7))
                .contains("Plan Source: known by its text without literals");
        assertThat(answer(admin, "EXECUTE q").getLast()).isEqualTo("0");

        run(admin, "CREATE INDEX ON t (m)");
        assertThat(answer(admin, "EXPLAIN ANALYZE " + byText)).contains("Plan Source: made anew");
        assertThat(answer(admin, "EXECUTE q").getLast()).isEqualTo("-32400");
    }

    @Test
    void sessionsShareThePlanThatReplacesAnOutdatedOne() {
        run(admin, SCHEMA);
        List<Supplier<List<String>>> queries = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            queries.add(preparedAs("app"));
        }
        Supplier<List<String>> ofOwner = preparedAs(QuorateSql.SUPERUSER);

        run(admin, "ALTER TABLE t ADD extra int DEFAULT 5");
        long before = node.plansMade();
        queries.forEach(query -> assertThat(query.get()).containsExactly("(2,2,ok,\"(3,4)\",5)"));
        assertThat(node.plansMade() - before).isEqualTo(1);

        run(admin, "ALTER TABLE t ENABLE ROW LEVEL SECURITY");
        assertThat(ofOwner.get()).hasSize(1);
        queries.forEach(query -> assertThat(query.get()).isEmpty());
    }

    /// Prepares a query of one row in a new session. The result runs it.
    private Supplier<List<String>> preparedAs(String role) {
        Session session = open(engine, QuorateSql.DATABASE);
        run(session, "SET ROLE " + role);
        Prepared query = session.prepare("q", "SELECT t::text FROM t WHERE id = $1", new int[0]);
        session.sync();
        return () -> {
            List<String> rows = new ArrayList<>();
            try (Portal portal =
                    session.bind(query, List.of(ByteSlice.utf8("2")), new boolean[1])) {
                portal.execute(0, row -> rows.add(String.valueOf(row[0])));
            }
            session.sync();
            return rows;
        };
    }

    private static List<String> undone(Session session, String sql) {
        run(session, "BEGIN");
        List<String> answer = answer(session, sql);
        run(session, "ROLLBACK");
        return answer;
    }

    private static Session open(QuorateSql engine, String database) {
        return engine.open(QuorateSql.SUPERUSER, database, Map.of());
    }
}
