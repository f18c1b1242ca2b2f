package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Deferrable primary keys, NOT ENFORCED and NOT NULL … NOT VALID across nodes and an upgrade.
final class ConstraintStatesTest {
    private static final String AS_18 = "ALTER DATABASE quorate POSTGRES_VERSION 18";
    private static final String SWAP =
            "BEGIN; SET CONSTRAINTS ALL DEFERRED; UPDATE t SET id = 'b' WHERE n = 1; UPDATE t SET id = 'a' WHERE n = 2; COMMIT";

    @AutoClose private final Scenario scenario = new Scenario();

    @Test
    void aKeyOfVersionFiveKeepsWorkingAndReindexConvertsIt() {
        scenario.startWith("deferrable-key");
        scenario.upgrade();
        Connection after = scenario.connect(2);
        after.run(
                "CREATE TABLE made PARTITION OF t FOR VALUES IN ('c'); CREATE TABLE attached (LIKE t INCLUDING ALL)");
        after.run(
                "ALTER TABLE t ATTACH PARTITION attached DEFAULT; INSERT INTO t VALUES ('c', 3), ('D', 4)");
        assertThat(after.query("SELECT n FROM t ORDER BY id")).isEqualTo("1 2 3 4");
        assertThat(after.query(SWAP)).isEqualTo("ERROR 23505");
        assertThat(after.lastError().hint()).contains("REINDEX INDEX");
        after.run("ROLLBACK");

        after.run("REINDEX INDEX t_pkey");
        after.run("ALTER TABLE t SPLIT AT ('b')");
        scenario.connect(3).run(SWAP.replace("ALL", "t_pkey"));
        assertThat(after.query("SELECT n FROM v ORDER BY id")).isEqualTo("2 1 3 4");
        assertThat(after.query("INSERT INTO t VALUES ('a', 5)")).isEqualTo("ERROR 23505");
        after.run("ADMIN CHECK TABLE t");
    }

    @Test
    void writersGoOnWhileANotNullIsValidated() {
        scenario.startAs(VersionRange.SUPPORTED);
        Connection owner = scenario.connect(1);
        owner.run(AS_18);
        owner.run(
                "CREATE TABLE t (id int PRIMARY KEY, a int); CREATE TABLE c (id int REFERENCES t)");
        Connection writer = scenario.connect(2);
        writer.run("INSERT INTO t VALUES (1, NULL)");
        owner.run("ALTER TABLE t ADD CONSTRAINT has_a NOT NULL a NOT VALID");
        assertThat(writer.query("INSERT INTO t VALUES (2, NULL)")).isEqualTo("ERROR 23502");

        Connection reader = scenario.connect(3);
        reader.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1 FROM c");
        owner.run("UPDATE t SET a = 1");
        writer.run("BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO t VALUES (2, 2)");
        owner.run("ALTER TABLE t VALIDATE CONSTRAINT has_a");
        writer.run("INSERT INTO t VALUES (3, 3); INSERT INTO c SELECT id FROM t; COMMIT");
        assertThat(reader.query("SELECT id FROM t WHERE a IS NULL")).isEqualTo("1");
        assertThat(owner.query("SELECT count(a) FROM t")).isEqualTo("3");
    }

    @Test
    void cachedPlansOnOtherNodesFollowTheEnforcementOfAKey() {
        scenario.startAs(VersionRange.SUPPORTED);
        Connection owner = scenario.connect(1);
        Connection writer = scenario.connect(2);
        owner.run(
                "CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE c (id int CONSTRAINT up REFERENCES p NOT ENFORCED); INSERT INTO c VALUES (1)");
        writer.run("DELETE FROM p");
        owner.run("INSERT INTO p VALUES (1)");
        owner.run("ALTER TABLE c ALTER CONSTRAINT up ENFORCED");
        assertThat(writer.query("DELETE FROM p")).isEqualTo("ERROR 23503");
        owner.run("ALTER TABLE c ALTER CONSTRAINT up NOT ENFORCED");
        assertThat(writer.query("DELETE FROM p RETURNING id")).isEqualTo("1");
    }
}
