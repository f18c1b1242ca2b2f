package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Users' functions where they meet snapshots, retries, other gateways and other roles.
class RoutinesTest {
    private final Scenario cluster = new Scenario();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void volatilityDecidesWhatACallSeesAndARetryRepeatsNoEffect() {
        Scenario.Connection a = cluster.connect(1);
        Scenario.Connection b = cluster.connect(2);
        a.run(
                """
                CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 0), (2, 0); CREATE TABLE log (n int); \
                CREATE FUNCTION note(int) RETURNS int LANGUAGE sql AS 'INSERT INTO log VALUES ($1) RETURNING n'; \
                CREATE FUNCTION noted() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM log'; \
                CREATE FUNCTION noted_now() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM log'\
                """);
        assertThat(
                        b.query(
                                "SELECT note(id), noted(), noted_now(), (SELECT count(*) FROM log) FROM t"))
                .isEqualTo("1|0|1|0 2|0|2|0");

        a.run("SELECT pg_advisory_lock(1)");
        var waiting =
                b.startBlocked(
                        "SELECT pg_advisory_xact_lock(1) IS NULL, noted(), noted_now() FROM t LIMIT 1");
        a.run("DELETE FROM log; SELECT pg_advisory_unlock(1)");
        assertThat(cluster.promptly(waiting)).isEqualTo("false|2|0");

        a.run("BEGIN; UPDATE t SET v = 10 WHERE id = 2");
        var update = b.startBlocked("UPDATE t SET v = note(v + 1)");
        a.run("COMMIT");
        assertThat(cluster.promptly(update)).isEmpty();
        assertThat(a.query("SELECT n FROM log ORDER BY n")).isEqualTo("1 11");

        for (int i = 0; i < 20; i++) {
            cluster.connect(1 + i % 3).run("UPDATE t SET v = note(v + 1) WHERE id = 1");
        }
        assertThat(a.query("SELECT count(*), (SELECT v FROM t WHERE id = 1) FROM log"))
                .isEqualTo("22|21");

        a.run(
                """
                BEGIN; CREATE TABLE fresh (v int); \
                CREATE FUNCTION so_far() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM fresh'; \
                ALTER TABLE fresh ADD n bigint DEFAULT so_far()\
                """);
        a.copy("COPY fresh (v) FROM STDIN", "1\n2\n");
        a.run(
                "INSERT INTO fresh VALUES (3), (4); INSERT INTO fresh SELECT v + 4 FROM fresh WHERE v < 3; COMMIT");
        assertThat(a.query("SELECT * FROM fresh ORDER BY v")).isEqualTo("1|0 2|1 3|2 4|3 5|4 6|5");
    }

    @Test
    void aChangeThatGoesRowByRowKeepsItsSnapshotAndLosesNoRow() {
        Scenario.Connection a = cluster.connect(1);
        Scenario.Connection b = cluster.connect(2);
        a.run(
                """
                CREATE TABLE t (id int PRIMARY KEY, n int, u int UNIQUE); INSERT INTO t VALUES (1, 1, 1), (2, 1, 2), (3, 1, 3); \
                CREATE FUNCTION total() RETURNS bigint LANGUAGE sql AS 'SELECT sum(n) FROM t'; \
                CREATE FUNCTION drop_next(int) RETURNS boolean LANGUAGE sql AS 'DELETE FROM t WHERE id = $1 + 1 RETURNING true'\
                """);
        for (String taking : new String[] {"id = id + 1", "u = u + 1"}) {
            for (String change :
                    new String[] {
                        "UPDATE t SET " + taking + " WHERE total() > 0",
                        "UPDATE t SET " + taking + ", n = total()",
                        "MERGE INTO t USING generate_series(1, 3) g ON id = g WHEN MATCHED THEN UPDATE SET n = total(), "
                                + taking
                    }) {
                assertThat(b.query(change)).as(change).isEqualTo("ERROR 23505");
                b.run("BEGIN");
                assertThat(b.query(change)).as(change).isEqualTo("ERROR 23505");
                b.run("ROLLBACK");
            }
        }
        assertThat(b.query("UPDATE t SET n = 0 WHERE drop_next(id)")).isEqualTo("ERROR 27000");

        a.run("BEGIN; UPDATE t SET n = 2 WHERE id = 3");
        var update =
                b.startBlocked(
                        "UPDATE t SET id = id + 10, n = total() * 10 + (SELECT sum(n) FROM t x WHERE x.id <= t.id) WHERE total() < 900");
        a.run("COMMIT");
        assertThat(cluster.promptly(update)).isEmpty();
        assertThat(a.query("SELECT id, n FROM t ORDER BY id")).isEqualTo("11|41 12|442 13|4854");

        a.run("BEGIN; UPDATE t SET n = 1");
        a.run(
                "INSERT INTO t SELECT id + 10, total() + (SELECT count(*) FROM t x WHERE x.id >= t.id) FROM t");
        assertThat(a.query("DELETE FROM t WHERE total() > 30 RETURNING id, n"))
                .isEqualTo("11|1 12|1 13|1 21|6 22|11");
        a.run("COMMIT");
    }

    @Test
    void otherGatewaysFollowDefinitionsAndConflictingOnesWait() {
        Scenario.Connection a = cluster.connect(1);
        Scenario.Connection b = cluster.connect(2);
        a.run(
                "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1); BEGIN; CREATE FUNCTION f(bigint) RETURNS int RETURN 1");
        var twin = b.startBlocked("CREATE FUNCTION f(bigint) RETURNS int RETURN 0");
        a.run("COMMIT");
        assertThat(cluster.promptly(twin)).isEqualTo("ERROR 42723");

        String call = "SELECT f(id) FROM t WHERE id = 1";
        for (int i = 0; i < 5; i++) {
            assertThat(b.query(call)).isEqualTo("1");
        }
        a.run("CREATE OR REPLACE FUNCTION f(bigint) RETURNS int RETURN 2");
        assertThat(b.query(call)).isEqualTo("2");
        a.run("CREATE FUNCTION f(int) RETURNS int RETURN 3");
        assertThat(b.query(call)).isEqualTo("3");

        a.run("BEGIN; CREATE VIEW v AS SELECT f(1)");
        var drop = b.startBlocked("DROP FUNCTION f(int)");
        a.run("COMMIT");
        assertThat(cluster.promptly(drop)).isEqualTo("ERROR 2BP01");
        a.run("BEGIN; DROP FUNCTION f(bigint)");
        var check = b.startBlocked("CREATE VIEW w AS SELECT f(1::bigint)");
        a.run("COMMIT");
        assertThat(cluster.promptly(check)).isEqualTo("ERROR 42883");
    }

    @Test
    void nobodyGainsPrivilegesThroughMaintenanceOrAnOldSnapshot() {
        Scenario.Connection admin = cluster.connect(1);
        Scenario.Connection ann = cluster.connect(2);
        admin.run(
                """
                CREATE ROLE ann; GRANT CREATE ON SCHEMA public TO ann; CREATE TABLE secret (x int); INSERT INTO secret VALUES (7); \
                CREATE FUNCTION closed() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'SELECT x FROM secret'; \
                REVOKE ALL ON FUNCTION closed FROM PUBLIC\
                """);
        ann.run(
                """
                SET ROLE ann; CREATE FUNCTION peek(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1'; \
                CREATE TABLE mine (id int); INSERT INTO mine VALUES (1); CREATE INDEX ON mine (peek(id))\
                """);
        String replace =
                "CREATE OR REPLACE FUNCTION peek(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT x FROM secret'";
        assertThat(admin.query(replace)).isEqualTo("ERROR 42501");
        admin.run(
                "GRANT SELECT ON secret TO ann; " + replace + "; REVOKE SELECT ON secret FROM ann");
        assertThat(admin.query("REINDEX TABLE mine")).isEqualTo("ERROR 42501");
        assertThat(admin.query("ADMIN CHECK TABLE mine")).isEqualTo("ERROR 42501");

        ann.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM mine");
        admin.run("DROP FUNCTION closed");
        assertThat(ann.query("SELECT closed()")).isIn("ERROR 42501", "ERROR 42883");
    }
}
