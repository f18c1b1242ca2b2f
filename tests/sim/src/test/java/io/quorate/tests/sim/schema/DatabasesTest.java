package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Databases are isolated from each other, and in use wherever a session is.
class DatabasesTest {
    private final Scenario cluster = new Scenario();
    private final Scenario.Connection admin = cluster.connect(1, "postgres");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void objectsPlansAndCatalogsAreOfOneDatabase() {
        admin.run("CREATE DATABASE a; CREATE DATABASE b; CREATE ROLE everywhere");
        Scenario.Connection a = cluster.connect(2, "a");
        Scenario.Connection b = cluster.connect(2, "b");
        a.run(
                "CREATE TABLE t (v text); INSERT INTO t VALUES ('a'); CREATE SEQUENCE s; COMMENT ON SCHEMA public IS 'of a'");
        assertThat(b.query("TABLE t")).isEqualTo("ERROR 42P01");
        b.run("CREATE TABLE t (v int); INSERT INTO t VALUES (2)");
        for (int run = 0; run < 4; run++) {
            assertThat(a.query("SELECT v FROM t")).isEqualTo("a");
            assertThat(b.query("SELECT v FROM t")).isEqualTo("2");
        }
        String sequence = a.query("SELECT 's'::regclass::oid");
        assertThat(b.query("SELECT nextval(" + sequence + ")")).startsWith("ERROR");
        String listing =
                "SELECT table_catalog, data_type, obj_description(2200, 'pg_namespace') FROM information_schema.columns WHERE table_name = 't'";
        assertThat(a.query(listing)).isEqualTo("a|text|of a");
        assertThat(b.query(listing)).isEqualTo("b|integer|standard public schema");
        assertThat(admin.query(listing)).isEmpty();
        b.run(
                "GRANT SELECT ON t TO everywhere; CREATE TEMP TABLE mine (i int); DROP SCHEMA public CASCADE");
        assertThat(a.query("SELECT v FROM t")).isEqualTo("a");
        assertThat(b.query("SELECT count(*) FROM mine")).isEqualTo("0");
    }

    @Test
    void aCopyIsRefusedIfAnOidColumnWouldStillReferToTheTemplate() {
        admin.run("CREATE DATABASE a; CREATE ROLE someone");
        Scenario.Connection a = cluster.connect(2, "a");
        a.run(
                """
                CREATE TABLE t (one oid, many oid[], named regclass, large oid, builtin oid, role oid); \
                INSERT INTO t VALUES ('t'::regclass, ARRAY['t'::regclass::oid], 't', lo_create(0), 'pg_class'::regclass, 'someone'::regrole)\
                """);
        for (String column : List.of("one", "many")) {
            a.disconnect();
            assertThat(admin.query("CREATE DATABASE b TEMPLATE a")).isEqualTo("ERROR 0A000");
            a = cluster.connect(2, "a");
            a.run("UPDATE t SET " + column + " = NULL");
        }
        // A large object may have the number of a table.
        a.run("UPDATE t SET one = lo_create('t'::regclass)");
        String before = a.query("SELECT one, large, builtin, role FROM t");
        a.disconnect();

        admin.run("CREATE DATABASE b TEMPLATE a");

        assertThat(
                        cluster.connect(2, "b")
                                .query("SELECT one, large, builtin, role, named::text FROM t"))
                .isEqualTo(before + "|t");
    }

    @Test
    void aSessionOnAnotherNodeKeepsADatabaseInUse() {
        admin.run("CREATE DATABASE a");
        Scenario.Connection a = cluster.connect(3, "a");
        a.run("CREATE TABLE t (i int)");
        assertThat(admin.query("DROP DATABASE a")).isEqualTo("ERROR 55006");
        assertThat(admin.query("ALTER DATABASE a RENAME TO b")).isEqualTo("ERROR 55006");
        assertThat(admin.query("CREATE DATABASE b TEMPLATE a")).isEqualTo("ERROR 55006");
        assertThat(a.query("DROP DATABASE a")).isEqualTo("ERROR 55006");
        Promise<String> drop = admin.startBlocked("DROP DATABASE a");
        a.disconnect();
        assertThat(cluster.promptly(drop)).isEmpty();
    }

    @Test
    void aSessionThatMissedTheDropCanWriteNothing() {
        admin.run("CREATE DATABASE a");
        Scenario.Connection a = cluster.connect(3, "a");
        a.run("CREATE TABLE t (i int)");
        cluster.machine(3).pause();
        admin.run("DROP DATABASE a; CREATE DATABASE a");
        cluster.machine(3).resume();
        cluster.world.runFor(Duration.ofSeconds(3));
        assertThat(a.query("INSERT INTO t VALUES (1)")).isEqualTo("ERROR 3D000");
        assertThat(a.query("CREATE TABLE u (i int)")).isEqualTo("ERROR 3D000");
        assertThat(
                        cluster.connect(3, "a")
                                .query(
                                        "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                .isEqualTo("0");
    }

    @Test
    void oneOfTwoConcurrentCreationsWins() {
        Scenario.Connection other = cluster.connect(2, "postgres");
        List<Promise<String>> results =
                List.of(admin.start("CREATE DATABASE a"), other.start("CREATE DATABASE a"));
        assertThat(results.stream().map(cluster::promptly))
                .containsExactlyInAnyOrder("", "ERROR 42P04");
    }

    @Test
    void aNewColumnOfARowTypeFollowsAConcurrentChangeOfItsTable() {
        Scenario.Connection other = cluster.connect(2, "postgres");
        admin.run("CREATE TABLE pair (x int, y int); BEGIN; CREATE TABLE holder (p pair)");
        Promise<String> change = other.startBlocked("ALTER TABLE pair ADD z int");
        admin.run("COMMIT");
        assertThat(cluster.promptly(change)).isEmpty();
        assertThat(admin.query("INSERT INTO holder VALUES ('(1,2,3)') RETURNING (p).z"))
                .isEqualTo("3");
    }

    @Test
    void aCopyGoesOnWithoutItsTemplate() {
        Scenario.Connection first = cluster.connect(2);
        first.run(
                "CREATE TABLE t (id serial PRIMARY KEY, v int UNIQUE); INSERT INTO t (v) SELECT generate_series(1, 300); ALTER TABLE t SPLIT AT (100), (200), (900)");
        first.disconnect();
        admin.run("CREATE DATABASE copy TEMPLATE quorate; DROP DATABASE quorate");
        // Long enough for the template's rows to be collected.
        cluster.world.runFor(Duration.ofSeconds(10));
        Scenario.Connection copy = cluster.connect(3, "copy");
        assertThat(copy.query("INSERT INTO t (v) VALUES (0) RETURNING id")).isEqualTo("301");
        assertThat(copy.query("INSERT INTO t (v) VALUES (7)")).isEqualTo("ERROR 23505");
        assertThat(copy.query("ADMIN CHECK TABLE t; SELECT count(*) FROM t")).isEqualTo("301");
    }
}
