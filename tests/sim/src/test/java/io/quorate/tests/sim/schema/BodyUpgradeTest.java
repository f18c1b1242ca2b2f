package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Bodies in standard SQL meet the routines and partitions that older cluster versions stored.
final class BodyUpgradeTest {
    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aTextBodyKeepsABuiltInTypeThatAUsersTypeHides() {
        scenario.startAs(new VersionRange(2, 3));
        Connection old = scenario.connect(1);
        old.run(
                """
                CREATE TABLE t AS SELECT 'b a' AS words; \
                CREATE FUNCTION inlined(words text) RETURNS text RETURN words::tsvector::text; \
                CREATE FUNCTION called() RETURNS text RETURN (SELECT words::tsvector::text FROM t); \
                CREATE DOMAIN tsvector AS text; \
                CREATE FUNCTION own() RETURNS text RETURN 'b a'::tsvector::text
                """);
        scenario.upgrade();
        Connection client = scenario.connect(2);
        String calls = "SELECT inlined('b a'), called(), own()";
        assertThat(client.query(calls)).isEqualTo("'a' 'b'|'a' 'b'|b a");
        assertThat(client.query("SELECT pg_get_functiondef('called'::regproc)"))
                .contains("pg_catalog.tsvector");
        client.run("ALTER TABLE t RENAME words TO renamed");
        assertThat(client.query(calls)).isEqualTo("'a' 'b'|'a' 'b'|b a");
    }

    @Test
    void aRestoredBodyIgnoresColumnsThatWereAddedMeanwhile() {
        scenario.startAs(new VersionRange(2, 3));
        scenario.followHistoryRetention();
        Connection old = scenario.connect(1);
        old.run("ALTER SYSTEM SET history_retention = '1h'");
        old.run("CREATE TABLE t (id int); INSERT INTO t VALUES (1), (2)");
        old.run(
                "CREATE FUNCTION f(wanted int) RETURNS int RETURN (SELECT id FROM t WHERE id = wanted)");
        old.run("CREATE TABLE w (a int DEFAULT f(2))");
        old.run("DROP TABLE w; DROP FUNCTION f; ALTER TABLE t ADD wanted int DEFAULT 1");
        String restore = "FLASHBACK TABLE w TO BEFORE DROP RENAME TO x";
        assertThat(old.query(restore)).contains("55000");
        scenario.upgrade();
        scenario.connect(2).run(restore);
        assertThat(scenario.connect(3).query("INSERT INTO x DEFAULT VALUES RETURNING a"))
                .isEqualTo("2");
    }

    @Test
    void aSchemaThatWasDroppedBeforeTheUpgradeReturnsAsACopy() {
        scenario.startAs(new VersionRange(2, 3));
        scenario.followHistoryRetention();
        Connection old = scenario.connect(1);
        old.run("ALTER SYSTEM SET history_retention = '1h'");
        old.run(
                "CREATE SCHEMA s; CREATE TABLE s.t AS SELECT 7 AS n; CREATE FUNCTION s.f() RETURNS int RETURN (SELECT n FROM s.t)");
        String copy =
                "FLASHBACK SCHEMA s AS OF SYSTEM TIME %s RENAME TO u"
                        .formatted(old.query("SELECT txid_current()"));
        old.run("DROP SCHEMA s CASCADE");
        assertThat(old.query(copy)).contains("0A000");
        assertThat(old.query("SELECT pg_logical_emit_message(false, 'a', 'b')")).contains("0A000");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        assertThat(client.query("FLASHBACK SCHEMA s TO BEFORE DROP")).contains("3F000");
        client.run(copy);
        assertThat(scenario.connect(3).query("SELECT u.f()")).isEqualTo("7");
    }

    @Test
    void aBodyFollowsAPartitionOutOfItsParentsStorage() {
        scenario.startAs(new VersionRange(2, 2));
        Connection old = scenario.connect(1);
        old.run(
                "CREATE TABLE p (unused int, k int, v int) PARTITION BY LIST (k); ALTER TABLE p DROP unused");
        old.run("CREATE TABLE p_0 PARTITION OF p FOR VALUES IN (0); INSERT INTO p VALUES (0, 5)");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        client.run(
                "CREATE FUNCTION bump() RETURNS int BEGIN ATOMIC UPDATE p_0 SET v = v + 1 RETURNING v;END");
        assertThat(client.query("SELECT bump()")).isEqualTo("6");
        client.run("ADMIN UPGRADE PARTITIONS");
        assertThat(client.query("SELECT bump()")).isEqualTo("7");
        assertThat(client.query("ALTER TABLE p DROP v")).contains("2BP01");
    }
}
