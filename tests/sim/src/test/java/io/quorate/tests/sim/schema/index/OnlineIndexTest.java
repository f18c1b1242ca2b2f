package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Concurrent index builds and drops beside chosen writers, cancels and failures.
class OnlineIndexTest {
    private static final Duration AT_ONCE = Duration.ofMillis(500);
    private static final String BATCHES = "quorate_sql_index_backfill_batches_total";
    private static final String VALIDITY = "SELECT indisvalid FROM pg_index WHERE NOT indisprimary";

    /// Five batches of the backfill.
    private static final String FILL = "INSERT INTO t SELECT i, i FROM generate_series(3, 5000) i";

    private final Scenario cluster = new Scenario();
    private final Scenario.Connection a = cluster.connect(1);
    private final Scenario.Connection b = cluster.connect(2);
    private final Scenario.Connection c = cluster.connect(3);

    OnlineIndexTest() {
        a.run("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 2)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aBuildWaitsForAnOlderWriterAndBlocksNoOther() {
        a.run("BEGIN; INSERT INTO t VALUES (3, 3)");
        var build = b.startBlocked("CREATE UNIQUE INDEX CONCURRENTLY i ON t ((v + 1)) WHERE v > 0");
        assertThat(
                        cluster.within(
                                AT_ONCE,
                                c.start("INSERT INTO t VALUES (4, 4); DELETE FROM t WHERE id = 1")))
                .isEmpty();
        assertThat(
                        c.query(
                                "SELECT relid::regclass::text, command, phase FROM pg_stat_progress_create_index"))
                .isEqualTo("t|CREATE INDEX CONCURRENTLY|waiting for writers before build");
        assertThat(c.query(VALIDITY)).isEqualTo("false");
        assertThat(c.query("SELECT id FROM t WHERE v + 1 = 3 AND v > 0")).isEqualTo("2");
        a.run("UPDATE t SET v = 5 WHERE id = 3; COMMIT");
        assertThat(cluster.promptly(build)).isEmpty();
        assertThat(c.query("ADMIN CHECK TABLE t; " + VALIDITY)).isEqualTo("true");
        assertThat(c.query("INSERT INTO t VALUES (6, 5)")).isEqualTo("ERROR 23505");
        assertThat(c.query("SELECT * FROM pg_stat_progress_create_index")).isEmpty();
    }

    @Test
    void aWriteThatWasRolledBackDoesNotFailItsTransaction() {
        a.run(
                "CREATE TABLE kept (n int); CREATE PROCEDURE undone() LANGUAGE plpgsql AS"
                        + " $$BEGIN INSERT INTO t VALUES (1, 1);EXCEPTION WHEN unique_violation THEN NULL;END$$");
        for (String undone :
                List.of(
                        "SAVEPOINT s; INSERT INTO t VALUES (3, 3); ROLLBACK TO s",
                        "CALL undone()")) {
            for (String change :
                    List.of("CREATE INDEX CONCURRENTLY ON t (v)", "CREATE INDEX ON t (v)")) {
                a.run("BEGIN; INSERT INTO kept VALUES (1); " + undone);
                assertThat(cluster.promptly(b.start(change))).isEmpty();
                a.run("UPDATE t SET v = v + 1; COMMIT; ADMIN CHECK TABLE t");
            }
        }

        assertThat(c.query("SELECT count(*) FROM kept")).isEqualTo("4");
    }

    @Test
    void deletingOneOfTwoDuplicatesKeepsTheEntryOfTheOther() {
        Promise<String> build = holdBeforeBackfill("CREATE UNIQUE INDEX CONCURRENTLY i ON t (v)");
        c.run("INSERT INTO t VALUES (3, 1); DELETE FROM t WHERE id = 1");
        assertThat(c.query("INSERT INTO t VALUES (4, 1)")).isEqualTo("ERROR 23505");
        c.run("INSERT INTO t VALUES (5, 2)");
        assertThat(c.query("UPDATE t SET id = 0 WHERE id = 2")).isEqualTo("ERROR 23505");
        a.run("COMMIT");
        assertThat(cluster.promptly(build)).isEqualTo("ERROR 23505");
        assertThat(b.lastError().detail()).isEqualTo("Key (v)=(2) is duplicated.");
        assertThat(c.query("INSERT INTO t VALUES (4, 1); " + VALIDITY)).isEmpty();
    }

    @Test
    void writersOnBothSidesOfAReindexCannotRepeatADeferrableKey() {
        a.run("ALTER TABLE t DROP CONSTRAINT t_pkey, ADD CONSTRAINT i PRIMARY KEY (id) DEFERRABLE");
        int id = 100;
        for (String level : List.of("READ COMMITTED", "REPEATABLE READ")) {
            for (String mode : List.of("IMMEDIATE", "DEFERRED")) {
                String insert =
                        "BEGIN ISOLATION LEVEL %s; SET CONSTRAINTS i %s; INSERT INTO t VALUES (%d, 0)"
                                .formatted(level, mode, id++);
                Promise<String> rebuild = holdBeforeBackfill("REINDEX INDEX CONCURRENTLY i");
                c.run(insert);
                a.run("ROLLBACK");
                cluster.world.runFor(Duration.ofSeconds(1));
                assertThat(a.query("SELECT phase FROM pg_stat_progress_create_index"))
                        .isEqualTo("waiting for readers before dropping");
                Promise<String> second = a.start(insert + "; COMMIT");
                cluster.world.runFor(Duration.ofSeconds(1));
                assertThat(List.of(c.query("COMMIT"), cluster.promptly(second)))
                        .as(insert)
                        .containsExactlyInAnyOrder("", "ERROR 23505");
                a.run("ROLLBACK");
                assertThat(cluster.promptly(rebuild)).isEmpty();
            }
        }
    }

    @Test
    void theBackfillYieldsToAWriterThatOutdatesAnEntry() {
        Promise<String> build = holdBeforeBackfill("CREATE INDEX CONCURRENTLY i ON t (v)");
        c.run("BEGIN; UPDATE t SET v = 9 WHERE id = 2");
        a.run("COMMIT");
        cluster.world.runFor(Duration.ofSeconds(1));
        assertThat(a.query("SELECT tuples_done, tuples_total FROM pg_stat_progress_create_index"))
                .isEqualTo("1|2");
        assertThat(cluster.within(AT_ONCE, a.start("UPDATE t SET v = 8 WHERE id = 1"))).isEmpty();
        c.run("COMMIT");
        assertThat(cluster.promptly(build)).isEmpty();
        a.run("ADMIN CHECK TABLE t");
    }

    @Test
    void theBackfillYieldsToAWriterThatKeepsSomeTermsOfARow() {
        a.run("ALTER TABLE t ADD a int[] DEFAULT '{1,2,3}'");
        Promise<String> build =
                holdBeforeBackfill("CREATE INDEX CONCURRENTLY i ON t USING gin (a)");
        c.run("BEGIN; UPDATE t SET a = '{3,4}' WHERE id = 2");
        a.run("COMMIT");
        cluster.world.runFor(Duration.ofSeconds(1));
        assertThat(build.isDone()).isFalse();
        assertThat(cluster.within(AT_ONCE, a.start("UPDATE t SET a = '{1,4}' WHERE id = 1")))
                .isEmpty();
        c.run("ROLLBACK");
        assertThat(cluster.promptly(build)).isEmpty();
        assertThat(a.query("ADMIN CHECK TABLE t; SELECT id FROM t WHERE a @> '{2}'"))
                .isEqualTo("2");
    }

    @Test
    void aRowBeyondTheLimitsFailsABuildUnlessItIsCorrectedInTime() {
        String create = "CREATE INDEX CONCURRENTLY i ON t USING gin (a)";
        a.run("ALTER TABLE t ADD a text[] DEFAULT ARRAY[repeat('x', 300000)]");
        assertThat(b.query(create)).isEqualTo("ERROR 54000");
        assertThat(b.query(VALIDITY)).isEmpty();

        Promise<String> build = holdBeforeBackfill(create);
        c.run("UPDATE t SET a = '{x}' WHERE id = 1; DELETE FROM t WHERE id = 2");
        assertThat(c.query("INSERT INTO t VALUES (3)")).isEqualTo("ERROR 54000");
        a.run("COMMIT");
        assertThat(cluster.promptly(build)).isEmpty();
        assertThat(c.query("ADMIN CHECK TABLE t; " + VALIDITY)).isEqualTo("true");
    }

    @Test
    void copyCascadesAndRewritesKeepAnInvertedIndex() {
        a.run(
                "BEGIN; CREATE TABLE d (k int REFERENCES t ON DELETE CASCADE ON UPDATE CASCADE, a int[])"
                        + "; CREATE INDEX ON d USING gin ((a || k))");
        a.copy("COPY d FROM STDIN", "1\t{5,6}\n2\t{6}\n");
        a.run("COMMIT; ADMIN CHECK TABLE d");
        b.copy("COPY d FROM STDIN", "2\t{5,7}\n");
        c.run("UPDATE t SET id = 9 WHERE id = 2; DELETE FROM t WHERE id = 1; ADMIN CHECK TABLE d");
        b.run("ALTER TABLE d ADD id serial PRIMARY KEY; ADMIN CHECK TABLE d");
        assertThat(a.query("SELECT a::text FROM d WHERE (a || k) @> '{5,9}'")).isEqualTo("{5,7}");
    }

    /// Starts a build on `b` that is left write-only, waiting for a transaction of `a`.
    private Promise<String> holdBeforeBackfill(String statement) {
        c.run("BEGIN; DELETE FROM t WHERE id = -1");
        Promise<String> build = b.startBlocked(statement);
        a.run("BEGIN; DELETE FROM t WHERE id = -1");
        c.run("COMMIT");
        cluster.world.runFor(AT_ONCE);
        assertThat(c.query("SELECT indisready, indisvalid FROM pg_index WHERE NOT indisprimary"))
                .isEqualTo("true|false");
        return build;
    }

    @Test
    void aCancelOrTimeoutRestoresTheIndexesAndSparesTheWriter() {
        a.run("BEGIN; INSERT INTO t VALUES (3, 3)");
        var build = b.startBlocked("CREATE INDEX CONCURRENTLY i ON t (v)");
        c.run("SELECT pg_cancel_backend(pid) FROM pg_stat_progress_create_index");
        assertThat(cluster.within(AT_ONCE, build)).isEqualTo("ERROR 57014");
        assertThat(c.query(VALIDITY)).isEmpty();
        a.run("COMMIT; CREATE INDEX CONCURRENTLY i ON t (v); BEGIN; INSERT INTO t VALUES (4, 4)");
        b.run("SET lock_timeout = '200ms'");
        assertThat(b.query("DROP INDEX CONCURRENTLY i")).isEqualTo("ERROR 55P03");
        assertThat(b.query("REINDEX INDEX CONCURRENTLY i")).isEqualTo("ERROR 55P03");
        assertThat(a.query("COMMIT; ADMIN CHECK TABLE t; " + VALIDITY)).isEqualTo("true");
    }

    @Test
    void aWriterThatGoesOnToAlterTheTableDeadlocksWithTheBuild() {
        a.run("BEGIN; INSERT INTO t VALUES (3, 3)");
        var build = b.startBlocked("CREATE INDEX CONCURRENTLY i ON t (v)");
        var alter = a.start("ALTER TABLE t ADD w int; COMMIT");
        assertThat(new String[] {cluster.promptly(build), cluster.promptly(alter)})
                .containsExactlyInAnyOrder("", "ERROR 40P01");
    }

    @Test
    void anotherNodeResumesFromTheCheckpoint() {
        a.run(FILL);
        c.start("CREATE UNIQUE INDEX CONCURRENTLY i ON t (v)");
        assertThat(
                        cluster.world.runUntil(
                                () -> cluster.metric(3, BATCHES) == 3, Duration.ofSeconds(5)))
                .isTrue();
        cluster.machine(3).kill();
        cluster.world.runFor(Duration.ofSeconds(10));
        assertThat(a.query("ADMIN CHECK TABLE t; " + VALIDITY)).isEqualTo("true");
        assertThat(cluster.metric(1, BATCHES) + cluster.metric(2, BATCHES)).isBetween(1L, 2L);
    }

    @Test
    void aFrozenBuilderReportsWhatAnotherNodeFinished() {
        a.run(FILL + "; CREATE INDEX i ON t (v)");
        var rebuild = c.start("REINDEX INDEX CONCURRENTLY i");
        assertThat(
                        cluster.world.runUntil(
                                () -> cluster.metric(3, BATCHES) == 1, Duration.ofSeconds(5)))
                .isTrue();
        cluster.machine(3).pause();
        cluster.world.runFor(Duration.ofSeconds(12));
        assertThat(a.query("UPDATE t SET v = -v WHERE id % 7 = 0; " + VALIDITY)).isEqualTo("true");
        cluster.machine(3).resume();
        assertThat(cluster.promptly(rebuild)).isEmpty();
        a.run("ADMIN CHECK TABLE t");
    }

    @Test
    void aFrozenWriterCannotCommitBehindTheBuild() {
        c.run("BEGIN; INSERT INTO t VALUES (3, 3); DELETE FROM t WHERE id = 1");
        cluster.machine(3).pause();
        a.run("CREATE INDEX CONCURRENTLY i ON t (v)");
        var commit = c.start("COMMIT");
        cluster.machine(3).resume();
        assertThat(cluster.promptly(commit)).isEqualTo("ERROR 40001");
        assertThat(c.query("ADMIN CHECK TABLE t; SELECT id FROM t WHERE v > 0")).isEqualTo("1 2");
    }
}
