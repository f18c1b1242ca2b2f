package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A gateway that has not been told of a committed migration does not combine its rows with the older schema.
final class UnannouncedChangesTest {
    private final Scenario scenario = new Scenario();
    private final Scenario.Connection admin = scenario.connect(2);
    private final Scenario.Connection behind = scenario.connect(3);

    UnannouncedChangesTest() {
        scenario.moveLeaderTo(1);
        admin.run("CREATE TABLE p (id int PRIMARY KEY); INSERT INTO p VALUES (1)");
    }

    @AfterEach
    void close() {
        scenario.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "REPEATABLE READ; SELECT 1"})
    void aQueryUsesTheViewOfItsSnapshot(String level) {
        admin.run("CREATE TABLE q (id int); CREATE VIEW v AS TABLE p");
        behind.run("TABLE v");
        commitUnannounced(
                "CREATE OR REPLACE VIEW v AS TABLE q; INSERT INTO q VALUES (2); DELETE FROM p");
        assertThat(behind.query("BEGIN ISOLATION LEVEL " + level + "; TABLE v")).isEqualTo("2");
    }

    @Test
    void aDeleteFindsTheReferringRowInANewPartition() {
        admin.run(
                "CREATE TABLE e (p int REFERENCES p) PARTITION BY LIST (p); CREATE TABLE e1 (p int)");
        commitUnannounced("ALTER TABLE e ATTACH PARTITION e1 DEFAULT; INSERT INTO e VALUES (1)");
        assertThat(behind.query("DELETE FROM p WHERE id = 1")).isEqualTo("ERROR 23503");
    }

    @Test
    void anInsertFindsTheReferencedRowInANewPartition() {
        admin.run(
                "CREATE TABLE e (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE e1 (LIKE e)");
        admin.run(
                "CREATE TABLE c (e int REFERENCES e) PARTITION BY LIST (e); CREATE TABLE c1 PARTITION OF c DEFAULT");
        commitUnannounced("ALTER TABLE e ATTACH PARTITION e1 DEFAULT; INSERT INTO e VALUES (1)");
        assertThat(behind.query("INSERT INTO c1 VALUES (1) RETURNING e")).isEqualTo("1");
    }

    @Test
    void aStatementThatRunsAgainCallsTheRoutineOfItsNewSnapshot() {
        String define =
                "CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN %d;END'";
        admin.run("ALTER TABLE p ADD n int DEFAULT 0; " + define.formatted(1));
        admin.run("BEGIN; UPDATE p SET n = 10; " + define.formatted(2));
        behind.run("SET statement_forwarding = off; BEGIN");
        var update = behind.start("UPDATE p SET n = n + f()");
        scenario.world.runFor(Duration.ofMillis(80));
        commitOverCutLink();
        assertThat(update.isDone()).isTrue();
        assertThat(behind.query("SELECT n FROM p")).isEqualTo("12");
    }

    private void commitUnannounced(String migration) {
        admin.run("BEGIN; " + migration);
        assertThat(commitOverCutLink().isDone()).as("the announcement has ended").isFalse();
    }

    /// The commit returns once the gateway behind the link has read the catalog by itself.
    private Promise<String> commitOverCutLink() {
        scenario.world.network().cut(new NodeId(2), new NodeId(3));
        var commit = admin.start("COMMIT");
        scenario.world.runFor(Duration.ofMillis(80));
        return commit;
    }
}
