package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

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
        b.run("ALTER TABLE t ALTER v TYPE text");
        assertThat(a.query("TRUNCATE u")).isEqualTo("ERROR 40001");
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
}
