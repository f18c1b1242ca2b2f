package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What schema changes wait for, and for how long.
class DdlWaitsTest {
    private static final Duration AT_ONCE = Duration.ofMillis(500);

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);
    private final Scenario.Connection c = cluster.connect(3);

    DdlWaitsTest() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1)");
        a.run("CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void anIdleWriterHoldsUpOnlyChangesOfItsTableAndIsNeverKilled() {
        a.run("BEGIN; INSERT INTO t VALUES (2, 2)");
        var alter = b.startBlocked("ALTER TABLE t ADD w int DEFAULT 7");
        assertThat(cluster.within(AT_ONCE, c.start("CREATE TABLE other (id int)"))).isEmpty();
        assertThat(cluster.within(AT_ONCE, c.start("ALTER TABLE u ADD w int"))).isEmpty();
        assertThat(c.query("SELECT * FROM t")).isEqualTo("1|1");
        cluster.world.runFor(Duration.ofSeconds(45));
        assertThat(alter.isDone()).isFalse();
        a.run("COMMIT");
        assertThat(cluster.promptly(alter)).isEmpty();
        assertThat(c.query("SELECT * FROM t")).isEqualTo("1|1|7 2|2|7");
    }

    @Test
    void openSchemaChangesOfDifferentObjectsRunSideBySide() {
        a.run("BEGIN; ALTER TABLE t ADD w int; CREATE TABLE x (id serial)");
        var other =
                b.start(
                        "BEGIN ISOLATION LEVEL REPEATABLE READ; ALTER TABLE u ADD w int; CREATE TYPE e AS ENUM ()");
        assertThat(cluster.within(AT_ONCE, other)).isEmpty();
        c.run(
                "CREATE TABLE y (id int); INSERT INTO y VALUES (1); ALTER TABLE y ADD w int DEFAULT 3");
        assertThat(a.query("INSERT INTO y VALUES (2); SELECT * FROM y ORDER BY 1"))
                .isEqualTo("1|3 2|3");
        a.run("COMMIT");
        b.run("COMMIT");
        assertThat(c.query("SELECT t.w, u.w, NULL::e, (SELECT count(*) FROM x) FROM t, u"))
                .isEqualTo("null|null|null|0");
    }

    @Test
    void aWaitEndsByTimeoutOrCancelAndLeavesWritersAlone() {
        a.run("BEGIN; INSERT INTO t VALUES (2, 2)");
        String blocker = a.query("SELECT pg_backend_pid()");
        b.run("SET lock_timeout = '200ms'");
        assertThat(cluster.within(AT_ONCE, b.start("DROP TABLE t"))).isEqualTo("ERROR 55P03");
        assertThat(b.lastError().detail()).contains("process " + blocker);

        String waiter = b.query("RESET lock_timeout; SELECT pg_backend_pid()");
        var drop = b.startBlocked("DROP TABLE t");
        c.run("SELECT pg_cancel_backend(" + waiter + ")");
        assertThat(cluster.within(AT_ONCE, drop)).isEqualTo("ERROR 57014");
        assertThat(cluster.within(AT_ONCE, c.start("INSERT INTO t VALUES (3, 3)"))).isEmpty();
        assertThat(a.query("COMMIT; SELECT id FROM t")).isEqualTo("1 2 3");
    }

    @Test
    void aCycleOfASchemaChangeARowLockAndATableLockIsADeadlock() {
        a.run("BEGIN; CREATE TYPE e AS ENUM ()");
        b.run("BEGIN; UPDATE t SET v = 2");
        c.run("BEGIN; LOCK TABLE u");
        List<Promise<String>> waits =
                List.of(
                        a.startBlocked("UPDATE t SET v = 3; ROLLBACK"),
                        b.startBlocked("ALTER TABLE u ADD w int; ROLLBACK"),
                        c.start("CREATE TYPE e AS ENUM (); ROLLBACK"));
        assertThat(waits.stream().map(cluster::promptly))
                .containsExactlyInAnyOrder("", "", "ERROR 40P01");
    }

    @Test
    void aCreationThatWaitedForItsNameSeesTheOutcome() {
        a.run("BEGIN; CREATE TABLE x (id int); CREATE TABLE y (id int)");
        var same = b.startBlocked("CREATE VIEW x AS SELECT 1");
        var skipping = c.startBlocked("CREATE TABLE IF NOT EXISTS y (other int)");
        a.run("COMMIT");
        assertThat(cluster.promptly(same)).isEqualTo("ERROR 42P07");
        assertThat(cluster.promptly(skipping)).isEmpty();
        assertThat(c.query("SELECT count(id) FROM y")).isEqualTo("0");
    }

    /// Checks are the cheapest objects that would each need a lock.
    @Test
    void aChangeOfThousandsOfObjectsExcludesOtherChangesOfItsDatabase() {
        a.run("CREATE SCHEMA s; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC");
        String checks =
                IntStream.range(0, 500)
                        .mapToObj(i -> "CONSTRAINT c" + i + " CHECK (v)")
                        .collect(Collectors.joining(", "));
        for (int i = 0; i < 20; i++) {
            a.run("CREATE TABLE s.t" + i + " (v bool, " + checks + ")");
        }
        a.run("BEGIN; DROP SCHEMA s CASCADE");
        assertThat(c.query("SELECT count(*) < 100 FROM pg_locks")).isEqualTo("true");
        b.run("SET lock_timeout = '200ms'; INSERT INTO t VALUES (2, 2); CREATE ROLE r");
        assertThat(
                        List.of(
                                "CREATE TABLE s.late (id int)",
                                "CREATE TABLE unrelated (id int)",
                                "GRANT USAGE ON SCHEMA s TO r",
                                // These are stored with the database or the role.
                                "CREATE TEXT SEARCH CONFIGURATION s.words (COPY = simple)",
                                "CREATE EXTENSION btree_gin SCHEMA s",
                                "ALTER DEFAULT PRIVILEGES IN SCHEMA s GRANT SELECT ON TABLES TO r"))
                .allSatisfy(change -> assertThat(b.query(change)).isEqualTo("ERROR 55P03"));
        var late = c.startBlocked("CREATE TABLE s.late (id int)");
        a.run("COMMIT");
        assertThat(cluster.promptly(late)).isEqualTo("ERROR 3F000");
    }

    @Test
    void aRollbackToASavepointLetsWritersAndChangesIn() {
        a.run("BEGIN; CREATE TABLE x (id int); SAVEPOINT s; ALTER TABLE t DROP v");
        var insert = b.startBlocked("INSERT INTO t VALUES (2, 1)");
        assertThat(a.query("SELECT 1 / 0")).isEqualTo("ERROR 22012");
        assertThat(cluster.promptly(insert)).isEmpty();
        c.run("ALTER TABLE t ADD w int");
        assertThat(a.query("ROLLBACK TO s; CREATE UNIQUE INDEX ON t (v)")).isEqualTo("ERROR 23505");
        assertThat(a.query("ROLLBACK TO s; COMMIT; SELECT * FROM t, (SELECT count(*) FROM x) x"))
                .isEqualTo("1|1|null|0 2|1|null|0");
    }

    @Test
    void aSnapshotMayChangeTheTablesThatItIsCurrentFor() {
        a.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT * FROM t");
        b.run("INSERT INTO t VALUES (2, 1)");
        a.run("ALTER TABLE u ADD w int NOT NULL DEFAULT 1; SAVEPOINT s");
        assertThat(a.query("CREATE UNIQUE INDEX ON t (v)")).isEqualTo("ERROR 40001");
        assertThat(a.query("ROLLBACK TO s; COMMIT; SELECT * FROM u")).isEqualTo("1|1");
    }

    @Test
    void validationLetsWritersGoOn() {
        a.run("ALTER TABLE t ADD CONSTRAINT k FOREIGN KEY (v) REFERENCES u NOT VALID");
        b.run("BEGIN; INSERT INTO t VALUES (2, 1)");
        assertThat(cluster.within(AT_ONCE, a.start("BEGIN; ALTER TABLE t VALIDATE CONSTRAINT k")))
                .isEmpty();
        assertThat(cluster.within(AT_ONCE, c.start("INSERT INTO u VALUES (2); UPDATE t SET v = 2")))
                .isEmpty();
        a.run("COMMIT");
        b.run("INSERT INTO t VALUES (3, 2); COMMIT");
        assertThat(
                        c.query(
                                "ADMIN CHECK TABLE t; SELECT convalidated FROM pg_constraint WHERE conname = 'k'"))
                .isEqualTo("true");
    }

    /// One of the nodes leads the oracle and the catalog's region.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void schemaChangesGoOnWithinSixSecondsOfANodesDeath(int dead) {
        Scenario.Connection doomed = cluster.connect(dead);
        Scenario.Connection survivor = cluster.connect(dead % 3 + 1);
        doomed.run("BEGIN; ALTER TABLE u ADD w int; INSERT INTO t VALUES (2, 2)");
        cluster.machine(dead).kill();
        var changes =
                survivor.start(
                        "ALTER TABLE t ADD w int; CREATE TABLE x (id int); ALTER TABLE u ADD w text");
        assertThat(cluster.within(Duration.ofSeconds(6), changes)).isEmpty();
    }

    @Test
    void aChangeThatLostItsLocksCannotCommitOverAnother() {
        a.run("CREATE TYPE e AS ENUM ('x'); CREATE ROLE r; CREATE SCHEMA s; CREATE SEQUENCE q");
        List<List<String>> conflicts =
                List.of(
                        List.of("CREATE TABLE x (v e)", "DROP TYPE e"),
                        List.of("GRANT SELECT ON t TO r", "DROP ROLE r"),
                        List.of("DROP SCHEMA s", "CREATE VIEW s.v AS SELECT 1"),
                        List.of("ALTER SEQUENCE q RENAME TO p", "CREATE TABLE p ()"));
        List<Scenario.Connection> frozen = conflicts.stream().map(_ -> cluster.connect(3)).toList();
        for (int i = 0; i < conflicts.size(); i++) {
            frozen.get(i).run("BEGIN; " + conflicts.get(i).getFirst());
        }
        cluster.machine(3).pause();
        conflicts.forEach(pair -> a.run(pair.getLast()));
        cluster.machine(3).resume();
        assertThat(frozen.stream().map(each -> each.query("COMMIT"))).containsOnly("ERROR 40001");
    }
}
