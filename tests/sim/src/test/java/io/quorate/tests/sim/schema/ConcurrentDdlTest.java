package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Interleavings of schema changes with transactions on other gateways.
class ConcurrentDdlTest {
    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);
    private final Scenario.Connection c = cluster.connect(3);

    ConcurrentDdlTest() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1)");
        a.run("CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aRewriteKeepsTheRowOfATransactionThatAlsoChangesTheSchema() {
        a.run("BEGIN; INSERT INTO t VALUES (5, 10)");
        var alter = b.startBlocked("ALTER TABLE t ALTER v TYPE text");
        a.run("TRUNCATE u; COMMIT");
        assertThat(cluster.promptly(alter)).isEmpty();
        assertThat(c.query("SELECT * FROM t")).isEqualTo("1|1 5|10");
    }

    @Test
    void aUniqueIndexSeesTheRowOfATransactionThatAlsoChangesTheSchema() {
        a.run("BEGIN; INSERT INTO t VALUES (5, 1)");
        var index = b.startBlocked("CREATE UNIQUE INDEX ON t (v)");
        a.run("TRUNCATE u; COMMIT");
        assertThat(cluster.promptly(index)).isEqualTo("ERROR 23505");
    }

    @Test
    void aSavepointDoesNotReviveWritesToARewrittenTable() {
        a.run("BEGIN; INSERT INTO t VALUES (5, 10); SAVEPOINT s");
        cluster.machine(1).pause();
        b.run("ALTER TABLE t ALTER v TYPE text");
        cluster.machine(1).resume();
        assertThat(a.query("TRUNCATE u")).isEqualTo("ERROR 40001");
        assertThat(a.query("ROLLBACK TO s; SELECT * FROM t")).isEqualTo("ERROR 40001");
        assertThat(a.query("ROLLBACK TO s; COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void repeatableReadCannotWriteToTheOldFormOfATable() {
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO u VALUES (2)");
        b.run("ALTER TABLE t ALTER v TYPE text");
        assertThat(a.query("INSERT INTO t VALUES (5, 10); COMMIT")).isEqualTo("ERROR 40001");
    }

    @Test
    void aNewForeignKeySeesAPendingDeleteOfItsParent() {
        a.run("BEGIN; DELETE FROM u");
        var alter = b.startBlocked("ALTER TABLE t ADD FOREIGN KEY (v) REFERENCES u");
        a.run("ALTER TABLE u ADD w int; COMMIT");
        assertThat(cluster.promptly(alter)).isEqualTo("ERROR 23503");
    }

    @Test
    void aGatewayThatMissedSchemaChangesCatchesUpBeforeItAnswers() {
        var writer = cluster.connect(3);
        var newcomer = cluster.connect(3);
        for (int i = 0; i < 4; i++) {
            c.run("SELECT * FROM u");
        }
        writer.run("BEGIN");
        cluster.machine(3).pause();
        cluster.world.runFor(Duration.ofSeconds(5));
        a.run("TRUNCATE u; INSERT INTO u VALUES (7); CREATE TABLE w (id int)");
        var read = c.start("SELECT * FROM u");
        var update = writer.start("UPDATE u SET id = 8 WHERE id = 7 RETURNING id");
        var created = newcomer.start("SELECT count(*) FROM w");
        cluster.machine(3).resume();
        assertThat(cluster.promptly(read)).isEqualTo("7");
        assertThat(cluster.promptly(update)).isEqualTo("8");
        assertThat(cluster.promptly(created)).isEqualTo("0");
    }

    @Test
    void aRepeatableReadSnapshotComesWithItsOwnSchema() {
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SAVEPOINT s");
        b.run("BEGIN; TRUNCATE u; INSERT INTO u VALUES (2); UPDATE t SET v = 2; COMMIT");
        assertThat(a.query("SELECT v, (SELECT id FROM u) FROM t")).isEqualTo("2|2");
    }

    @Test
    void aWriterThatASchemaChangeWaitsForGoesOnWriting() {
        a.run("BEGIN; INSERT INTO t VALUES (5, 10)");
        var alter = b.startBlocked("ALTER TABLE t ALTER v TYPE text");
        assertThat(cluster.promptly(a.start("INSERT INTO t VALUES (6, 12); COMMIT"))).isEmpty();
        assertThat(cluster.promptly(alter)).isEmpty();
        assertThat(c.query("SELECT * FROM t")).isEqualTo("1|1 5|10 6|12");
    }

    @Test
    void aSchemaChangeWritesToATableThatAnotherOneBlocked() {
        c.run("BEGIN; INSERT INTO t VALUES (5, 10)");
        var alter = b.startBlocked("ALTER TABLE t ALTER v TYPE text");
        var write =
                a.startBlocked(
                        "BEGIN; CREATE TABLE w (id int); INSERT INTO t VALUES (6, 12); COMMIT");
        c.run("COMMIT");
        assertThat(cluster.promptly(write)).isEmpty();
        assertThat(cluster.promptly(alter)).isEmpty();
        assertThat(c.query("SELECT * FROM t")).isEqualTo("1|1 5|10 6|12");
    }

    @Test
    void aDeadlockOfARowLockAndASchemaChangeIsDetected() {
        a.run("BEGIN; TRUNCATE u");
        b.run("BEGIN; UPDATE t SET v = 2");
        var insert = b.startBlocked("INSERT INTO u VALUES (2)");
        var update = a.start("UPDATE t SET v = 3");
        assertThat(List.of(cluster.promptly(insert), cluster.promptly(update)))
                .containsExactlyInAnyOrder("", "ERROR 40P01");
    }

    @Test
    void aSchemaChangeThatWaitedSeesWhatItWaitedFor() {
        a.run("BEGIN; ALTER TABLE t ADD FOREIGN KEY (v) REFERENCES u; CREATE INDEX i ON t (v)");
        var truncate = b.startBlocked("TRUNCATE u");
        var index = c.startBlocked("CREATE INDEX i ON t (v)");
        a.run("COMMIT");
        assertThat(cluster.promptly(truncate)).isEqualTo("ERROR 0A000");
        assertThat(cluster.promptly(index)).isEqualTo("ERROR 42P07");
    }

    @Test
    void aWriteWaitsForTheTableThatReplacesADroppedOne() {
        a.run("BEGIN; DROP TABLE u; CREATE TABLE u (id int PRIMARY KEY)");
        var insert = b.startBlocked("INSERT INTO u VALUES (2)");
        a.run("COMMIT");
        assertThat(cluster.promptly(insert)).isEmpty();
        assertThat(c.query("SELECT * FROM u")).isEqualTo("2");
    }

    @Test
    void lockTimeoutBoundsWaitsBetweenWritersAndSchemaChanges() {
        b.run("SET lock_timeout = '200ms'");
        a.run("BEGIN; TRUNCATE u");
        assertThat(cluster.promptly(b.start("INSERT INTO u VALUES (2)"))).isEqualTo("ERROR 55P03");
        assertThat(cluster.promptly(b.start("TRUNCATE u"))).isEqualTo("ERROR 55P03");
        a.run("COMMIT; BEGIN; INSERT INTO t VALUES (5, 10)");
        assertThat(cluster.promptly(b.start("TRUNCATE t"))).isEqualTo("ERROR 55P03");
        a.run("COMMIT; INSERT INTO t VALUES (6, 12)");
    }
}
